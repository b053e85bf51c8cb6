// src/main.rs
use sim_runner::prelude::*;
use sim_runner::workloads::register::{self, Reply, Request};

const WRITER: NodeId = NodeId(0);

/// A register that is stored on a majority of the nodes.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Subject)]
#[subject(workload = register, guarantees = [linearizable], messages = Message, explore)]
struct Abd {
    majority: usize,
    latest: Option<Write>,
    /// The writes that this node has stored. A request may arrive more than once.
    stored: BTreeSet<RequestId>,
    /// The requests that this node is serving, and the nodes that have answered.
    rounds: BTreeMap<RequestId, (Round, NodeSet)>,
}

/// Writes are ordered by their versions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct Write {
    version: u64,
    value: u64,
    id: RequestId,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Round {
    /// Asks a majority for their latest writes.
    Query,
    /// Stores a write on a majority, and then sends the reply.
    Store(Option<Write>, Reply),
}

#[derive(Clone, Hash, Debug, Named)]
enum Message {
    Ask(RequestId, Round),
    Answer(RequestId, Round, Option<Write>),
}

impl Protocol for Abd {
    type Config = ();
    type Message = Message;
    type Timer = Never;
    type Request = Request;
    type Reply = Reply;
    type Record = Write;

    fn new(_: NodeId, cluster: &Cluster<()>) -> Self {
        Self { majority: cluster.len() / 2 + 1, ..Self::default() }
    }

    fn restore(&mut self, disk: RecoveredRecords<Write>) {
        for write in disk.records() {
            self.latest = Some(write);
            self.stored.insert(write.id);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        if let Some((round, _)) = self.rounds.get(&id) {
            // The client has retried, so some of our messages may have been lost.
            return cx.broadcast(Message::Ask(id, *round));
        }
        match request {
            Request::Read => self.start(cx, id, Round::Query),
            Request::Write(_) if cx.me() != WRITER => cx.redirect(id, Some(WRITER)),
            Request::Write(value) => {
                if !self.stored.contains(&id) {
                    let version = self.latest.map_or(1, |write| write.version + 1);
                    self.adopt(cx, Some(Write { version, value, id }));
                }
                self.start(cx, id, Round::Store(self.latest, Reply::Done));
            }
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Ask(id, round) => {
                if let Round::Store(write, _) = round {
                    self.adopt(cx, write);
                }
                cx.send(from, Message::Answer(id, round, self.latest));
            }
            Message::Answer(id, round, write) => {
                self.adopt(cx, write);
                self.count(cx, id, round, from);
            }
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}

impl Abd {
    /// Stores a write if it is newer than the latest one.
    fn adopt(&mut self, cx: &mut Context<Self>, write: Option<Write>) {
        if let Some(write) = write.filter(|_| write > self.latest) {
            cx.persist(write);
            self.latest = Some(write);
            self.stored.insert(write.id);
        }
    }

    fn start(&mut self, cx: &mut Context<Self>, id: RequestId, round: Round) {
        self.rounds.insert(id, (round, NodeSet::new()));
        cx.broadcast(Message::Ask(id, round));
        self.count(cx, id, round, cx.me());
    }

    /// Counts an answer, and finishes the round once a majority has answered.
    fn count(&mut self, cx: &mut Context<Self>, id: RequestId, round: Round, from: NodeId) {
        let Some((_, answered)) = self.rounds.get_mut(&id).filter(|it| it.0 == round) else {
            return;
        };
        answered.insert(from);
        if answered.len() < self.majority {
            return;
        }
        self.rounds.remove(&id);
        match round {
            Round::Query => {
                let reply = Reply::Value(self.latest.map(|write| write.value));
                self.start(cx, id, Round::Store(self.latest, reply));
            }
            Round::Store(_, reply) => cx.reply(id, reply),
        }
    }
}

fn catalogue() -> sim_runner::Catalogue {
    sim_runner::Catalogue::empty().with::<Abd>()
}

fn main() -> std::process::ExitCode {
    sim_runner::main(catalogue())
}

#[test]
fn a_read_does_not_go_back_to_an_older_value() {
    Test::of::<Abd>().file("stale_read").run();
}

#[test]
fn the_register_is_linearizable_under_random_faults() {
    Test::of::<Abd>().file("swarm").seeds(100).run();
}
