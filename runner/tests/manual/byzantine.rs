//! The example of `docs/guides/byzantine.md`.

mod clients;

use sim_runner::prelude::*;
use sim_runner::workloads::appends::{self, Reply, Request, StateMachine};

/// A replicated log, for which a leader collects two rounds of signed votes.
#[derive(Default, Debug, Subject)]
#[subject(workload = appends, guarantees = [linearizable], always = [agreement])]
#[subject(fault_model = FaultModel::BYZANTINE, client = VotingClient<Self>, forgeries = [repeat])]
struct Node {
    f: usize,
    quorum: usize,
    view: usize,
    /// The latest view that each node has asked for.
    wishes: Vec<usize>,
    #[durable]
    voted: Rank,
    #[durable]
    lock: Certificate,
    votes: BTreeMap<(NodeId, bool), Signed<Vote>>,
    pending: Vec<SignedRequest>,
    /// The request that was first in `pending` at the last tick in this view.
    overdue: Option<SignedRequest>,
    decided: Log,
    state: StateMachine,
    replies: BTreeMap<RequestId, Reply>,
}

/// A request with its client's signature. Only `on_request` may create one.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct SignedRequest(RequestId, Request);

type Log = std::rc::Rc<Vec<SignedRequest>>;
/// A view, the length of a log, and whether a vote commits that log or only prepares it.
type Rank = (usize, usize, bool);
type Vote = (Rank, Log);
/// A vote, and the signatures of a quorum.
type Certificate = (Vote, Vec<Signed<Vote>>);

#[derive(Clone, Hash, Debug)]
enum Message {
    Propose(usize, Log, Certificate),
    Vote(Signed<Vote>),
    Wish(usize, Certificate),
}

impl Protocol for Node {
    type Config = ();
    type Message = Message;
    type Timer = ();
    type Request = Request;
    type Reply = Reply;
    type Record = (Rank, Certificate);

    fn new(_: NodeId, cluster: &Cluster<()>) -> Self {
        let (n, f) = (cluster.len(), (cluster.len() - 1) / 3);
        Self { f, quorum: (n + f) / 2 + 1, wishes: vec![0; n], ..Self::default() }
    }

    fn restore(&mut self, disk: RecoveredRecords<Self::Record>) {
        disk.records().for_each(|record| (self.voted, self.lock) = record);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.wishes[cx.me().index()] = self.voted.0;
        self.on_timer(cx, ());
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        let is_stuck = self.overdue.is_some_and(|request| self.pending.contains(&request));
        self.overdue = self.pending.first().copied();
        self.wish(cx, self.view + usize::from(is_stuck));
        cx.set_timer((), Duration::from_millis(400));
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        if let Some(reply) = self.replies.get(&id) {
            return cx.reply(id, reply.clone());
        }
        if self.pending.iter().all(|known| known.0 != id) {
            self.pending.push(SignedRequest(id, request));
        }
        self.propose(cx);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Propose(view, log, certificate) => {
                self.learn(cx, certificate);
                let is_leader = from.index() == view % self.wishes.len();
                // A quorum locked each decided log, so no log that conflicts with it is prepared.
                let is_safe = log.starts_with(&self.lock.0.1);
                if is_leader && is_safe && view <= self.wishes[cx.me().index()] {
                    self.vote(cx, ((view, log.len(), false), log));
                }
            }
            Message::Vote(vote) => self.count(cx, &vote),
            Message::Wish(view, certificate) => {
                self.learn(cx, certificate);
                self.wishes[from.index()] = view.max(self.wishes[from.index()]);
                // One of f + 1 nodes is honest, so it is safe to join them.
                if self.wanted_by(self.f + 1) > self.wishes[cx.me().index()] {
                    self.wish(cx, self.wanted_by(self.f + 1));
                }
                if self.wanted_by(self.quorum) > self.view {
                    (self.view, self.overdue) = (self.wanted_by(self.quorum), None);
                }
            }
        }
        self.propose(cx);
    }
}

impl Node {
    fn wish(&mut self, cx: &mut Context<Self>, view: usize) {
        let wish = &mut self.wishes[cx.me().index()];
        *wish = view.max(*wish);
        cx.broadcast(Message::Wish(*wish, self.lock.clone()));
    }

    /// Returns the highest view that this many nodes have asked for.
    fn wanted_by(&self, count: usize) -> usize {
        *self.wishes.clone().select_nth_unstable(self.wishes.len() - count).1
    }

    fn propose(&mut self, cx: &mut Context<Self>) {
        let is_idle = self.voted < (self.view, self.decided.len() + 1, false);
        if is_idle && !self.pending.is_empty() && cx.me().index() == self.view % self.wishes.len() {
            let log = Log::new([&self.lock.0.1[..], &self.pending].concat());
            self.vote(cx, ((self.view, log.len(), false), log.clone()));
            cx.broadcast(Message::Propose(self.view, log, self.lock.clone()));
        }
    }

    fn vote(&mut self, cx: &mut Context<Self>, vote: Vote) {
        if vote.0 > self.voted {
            self.voted = vote.0;
            cx.persist((self.voted, self.lock.clone()));
            let vote = cx.sign(vote);
            cx.broadcast(Message::Vote(vote.clone()));
            self.count(cx, &vote);
        }
    }

    fn count(&mut self, cx: &mut Context<Self>, vote: &Signed<Vote>) {
        let key = (vote.by(), vote.0.2);
        if self.votes.get(&key).is_none_or(|latest| latest.0 < vote.0) {
            self.votes.insert(key, vote.clone());
        }
        self.learn(cx, ((**vote).clone(), self.votes.values().cloned().collect()));
    }

    fn learn(&mut self, cx: &mut Context<Self>, (vote, mut signed): Certificate) {
        signed.retain(|other| **other == vote);
        if signed.iter().map(Signed::by).collect::<NodeSet>().len() < self.quorum {
            return;
        }
        let (rank @ (view, length, is_commit), log) = vote.clone();
        if rank > self.lock.0.0 {
            self.lock = (vote, signed);
            cx.persist((self.voted, self.lock.clone()));
        }
        if !is_commit {
            self.vote(cx, ((view, length, true), log));
        } else if log.len() > self.decided.len() {
            for &SignedRequest(id, request) in &log[self.decided.len()..] {
                self.replies.entry(id).or_insert_with(|| self.state.apply(id, &request));
            }
            for request in self.pending.extract_if(.., |it| self.replies.contains_key(&it.0)) {
                cx.reply(request.0, self.replies[&request.0].clone());
            }
            self.decided = log;
        }
    }
}

fn agreement(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    let mut logs = nodes.iter().map(|(id, node)| (id, &node.decided));
    let Some((one, longest)) = logs.clone().max_by_key(|(_, log)| log.len()) else { return Ok(()) };
    match logs.find(|(_, log)| *log != longest && !longest.starts_with(log)) {
        Some((other, _)) => Err(format!("{one} and {other} have decided conflicting logs")),
        None => Ok(()),
    }
}

/// Proposes and votes for a log that has its first request in place of its last.
fn repeat(cx: &mut Context<Node>, message: &Message) -> Option<Message> {
    let forge = |log: &Log| Some(Log::new([log.split_last()?.1, &log[..1]].concat()));
    Some(match message {
        Message::Propose(view, log, lock) => Message::Propose(*view, forge(log)?, lock.clone()),
        Message::Vote(vote) => Message::Vote(cx.sign((vote.0, forge(&vote.1)?))),
        Message::Wish(..) => return None,
    })
}

#[test]
fn tolerates_byzantine_nodes() {
    Test::of::<Node>().scenario("swarm: all").seeds(CI_SEEDS).run();
}

/// Keeps this test quick. The manual shows it with the default number of seeds.
const CI_SEEDS: u64 = 32;
