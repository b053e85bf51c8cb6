//! The excerpts of Paxos and Raft in `docs/guides/own-protocol.md` and `docs/reference/highlights.md`, in a node that has
//! only the fields that they use.

use sim_core::subject::StateSummaryWriter;
use sim_runner::parts::early::{DurabilityChecker, DurableProtocol, DurableStateCollector};
use sim_runner::prelude::*;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Term(u64);

/// A node that makes a promise, and forgets to store it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Subject)]
#[subject(properties = [Property::invariant::<DurabilityChecker<Paxos>>()])]
struct Paxos {
    promised: u64,
    accepted: Option<u64>,
    term: Term,
    vote: Option<NodeId>,
}

impl Protocol for Paxos {
    type Config = ();
    type Message = u64;
    type Timer = Never;
    type Request = Never;
    type Reply = Never;
    type Record = u64;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self::default()
    }

    fn restore(&mut self, disk: RecoveredRecords<u64>) {
        self.promised = disk.records().last().unwrap_or(self.promised);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.broadcast(1);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, ballot: u64) {
        if ballot > self.promised {
            self.promised = ballot;
            cx.send(from, ballot);
        }
    }
}

impl DurableProtocol for Paxos {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("promise", &self.promised);
        state.part("accepted proposal", &self.accepted);
    }
}

impl Paxos {
    #[expect(dead_code, reason = "the excerpt only has to compile")]
    fn highlight(&self, highlights: &mut dyn StateSummaryWriter) {
        highlights.number("term", self.term.0);
        highlights.field("voted for", &self.vote);
    }
}

#[test]
fn a_promise_that_is_not_stored_is_found() {
    let scenario = "
        nodes: [A, B]
        run: { for: 1s }
        expect: { always: [state_is_durable] }
    ";
    Test::of::<Paxos>().scenario(scenario).assert_violates("state_is_durable");
}
