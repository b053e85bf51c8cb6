//! Models the Paxos scenario `scenarios/paxos/all_interleavings.yaml` with stateright's actors, and explores its state space
//! breadth first. There are three acceptors and two proposers, and each proposer starts one ballot. Messages may be
//! reordered or lost.
//!
//! The program prints the number of states and the states per second. `sim-core/benches/explore.sh` compares these
//! figures with those of `sim explore`.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use stateright::actor::{Actor, ActorModel, Envelope, Id, Network, Out};
use stateright::{Checker, Expectation, Model};

type Ballot = (u32, usize);
type Proposal = (Ballot, u32);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum Message {
    Prepare(Ballot),
    Promise(Ballot, Option<Proposal>),
    Accept(Proposal),
    Accepted(Proposal),
    Refused(Ballot),
    Chosen(u32),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum NodeState {
    Acceptor {
        promised: Option<Ballot>,
        accepted: Option<Proposal>,
        chosen: Option<u32>,
    },
    Proposer {
        ballot: Ballot,
        promises: BTreeSet<usize>,
        highest: Option<Proposal>,
        accepted: BTreeSet<usize>,
        proposed: Option<u32>,
        chosen: Option<u32>,
    },
}

const ACCEPTORS: usize = 3;
const MAJORITY: usize = 2;

#[derive(Clone)]
struct PaxosActor;

impl Actor for PaxosActor {
    type Msg = Message;
    type State = NodeState;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> NodeState {
        let me = usize::from(id);
        if me < ACCEPTORS {
            return NodeState::Acceptor { promised: None, accepted: None, chosen: None };
        }
        let ballot = (1, me);
        (0..ACCEPTORS).for_each(|to| out.send(Id::from(to), Message::Prepare(ballot)));
        let (promises, accepted) = (BTreeSet::new(), BTreeSet::new());
        NodeState::Proposer {
            ballot,
            promises,
            highest: None,
            accepted,
            proposed: None,
            chosen: None,
        }
    }

    fn on_msg(
        &self,
        id: Id,
        node: &mut Cow<'_, NodeState>,
        from: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        match (&**node, message) {
            (NodeState::Acceptor { promised, accepted, .. }, Message::Prepare(ballot)) => {
                if *promised > Some(ballot) {
                    return out.send(from, Message::Refused(ballot));
                }
                out.send(from, Message::Promise(ballot, *accepted));
                if let NodeState::Acceptor { promised, .. } = node.to_mut() {
                    *promised = Some(ballot);
                }
            }
            (NodeState::Acceptor { promised, .. }, Message::Accept(proposal)) => {
                if *promised > Some(proposal.0) {
                    return out.send(from, Message::Refused(proposal.0));
                }
                out.send(from, Message::Accepted(proposal));
                if let NodeState::Acceptor { promised, accepted, .. } = node.to_mut() {
                    (*promised, *accepted) = (Some(proposal.0), Some(proposal));
                }
            }
            (NodeState::Proposer { ballot, proposed: None, .. }, Message::Promise(to, last))
                if *ballot == to =>
            {
                let NodeState::Proposer { promises, highest, proposed, .. } = node.to_mut() else {
                    return;
                };
                promises.insert(from.into());
                *highest = last.max(*highest);
                if promises.len() == MAJORITY {
                    let own = usize::from(id) as u32;
                    let value = highest.map_or(own, |(_, value)| value);
                    *proposed = Some(value);
                    (0..ACCEPTORS)
                        .for_each(|at| out.send(Id::from(at), Message::Accept((to, value))));
                }
            }
            (NodeState::Proposer { ballot, chosen: None, .. }, Message::Accepted((to, value)))
                if *ballot == to =>
            {
                let NodeState::Proposer { accepted, chosen, .. } = node.to_mut() else { return };
                accepted.insert(from.into());
                if accepted.len() == MAJORITY {
                    *chosen = Some(value);
                    let others = (0..ACCEPTORS + 2).map(Id::from).filter(|other| *other != id);
                    others.for_each(|other| out.send(other, Message::Chosen(value)));
                }
            }
            (_, Message::Chosen(value)) => match node.to_mut() {
                NodeState::Acceptor { chosen, .. } | NodeState::Proposer { chosen, .. } => {
                    *chosen = Some(value)
                }
            },
            _ => {}
        }
    }
}

/// For each proposal, the nodes that have ever accepted it. The invariants in `sim explore` store this history too, so
/// including it here keeps the benchmark fair.
type Accepted = BTreeMap<Proposal, BTreeSet<usize>>;

fn record_acceptance(_: &(), history: &Accepted, sent: Envelope<&Message>) -> Option<Accepted> {
    let Message::Accepted(proposal) = sent.msg else { return None };
    let mut history = history.clone();
    history.entry(*proposal).or_default().insert(sent.src.into());
    Some(history)
}

fn main() {
    let threads = std::env::args().nth(1).and_then(|text| text.parse().ok()).unwrap_or(1);
    #[expect(clippy::disallowed_methods, reason = "this benchmark measures real time")]
    let began = Instant::now();
    let checker = ActorModel::new((), Accepted::new())
        .actors(vec![PaxosActor; ACCEPTORS + 2])
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_out(record_acceptance)
        .property(Expectation::Always, "agreement", |_, state| {
            let chosen = state.history.iter().filter(|(_, by)| by.len() >= MAJORITY);
            chosen.map(|((_, value), _)| value).collect::<BTreeSet<_>>().len() < 2
        })
        .checker()
        .threads(threads)
        .spawn_bfs()
        .join();
    checker.assert_properties();
    let (states, seconds) = (checker.unique_state_count(), began.elapsed().as_secs_f64());
    println!(
        "{states} states in {seconds:.2}s, {:.0} a second, {threads} threads",
        states as f64 / seconds
    );
}
