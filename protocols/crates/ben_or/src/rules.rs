//! The rules on which the consensus rests. Each begins with its reason and the correct line; the flaws that break it
//! follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::rounds::{Received, count};
use super::wire::{Phase, Value};
use super::{BenOr, Escape, quorum};

impl BenOr {
    /// A node has no value, and says nothing, until a client or another node proposes one.
    #[track_caller]
    pub(super) fn start(&mut self, cx: &mut Context<Self>) {
        if self.config.escape == Escape::Detector {
            self.watch(cx);
        }
        if self.flaw == Some(Flaw::SpeaksUnasked) {
            self.begin(cx, Value::One);
        }
    }

    /// n − f, the number of nodes whose messages it waits for: the others may have crashed.
    pub(super) fn awaited(&self) -> usize {
        if self.flaw == Some(Flaw::WaitsForAll) { self.nodes } else { quorum(self.nodes) }
    }

    /// The phase for which a message counts: its own, unless that is over.
    pub(super) fn counts_for(&self, phase: (u32, Phase)) -> Option<(u32, Phase)> {
        let present = (self.round, self.phase);
        let counts_late = self.flaw == Some(Flaw::LateOnesCounted);
        if phase < present && counts_late {
            Some(present)
        } else {
            (phase >= present).then_some(phase)
        }
    }

    /// The value that more than half of all nodes reported, and so no other value. The reports that this node has received
    /// may be fewer.
    pub(super) fn majority(&self, reports: &Received) -> Option<Value> {
        let of = match self.flaw {
            Some(Flaw::MostOfThoseHeard) => reports.len(),
            Some(Flaw::HalfQuorumOfEven) => self.nodes - 1,
            _ => self.nodes,
        };
        Value::BOTH.into_iter().find(|value| 2 * count(reports, *value) > of)
    }

    /// A majority of reports decides nothing yet, because other nodes may not receive it: the node votes for its value.
    #[track_caller]
    pub(super) fn cast_vote(&mut self, cx: &mut Context<Self>, most: Option<Value>) {
        match most {
            Some(value) if self.flaw == Some(Flaw::BelievesThePoll) => self.decide(cx, value),
            _ => self.enter_phase(cx, Phase::Vote, most),
        }
    }

    /// f + 1 votes decide: any n − f nodes include one of them, so every other node adopts the value.
    pub(super) fn enough_votes(&self) -> usize {
        let enough = self.nodes - quorum(self.nodes) + 1;
        if self.flaw == Some(Flaw::DecidesByOneVote) { 1 } else { enough }
    }

    /// A coin, whose result no scheduler foresees.
    #[track_caller]
    pub(super) fn toss(&self, cx: &mut Context<Self>) -> Value {
        let toss = Value::BOTH[usize::from(cx.choose(2) == 1)];
        if self.flaw == Some(Flaw::CoinIgnored) { Value::One } else { toss }
    }
}

/// Counts each node once, however often its message arrives. Returns whether it is new.
pub(super) fn receive(
    received: &mut Received,
    from: NodeId,
    value: Option<Value>,
    nodes: usize,
    flaw: Option<Flaw>,
) -> bool {
    let is_new = !received.contains_key(&from);
    if is_new {
        received.insert(from, value);
    } else if flaw == Some(Flaw::CopiesCounted) {
        let silent = (0..).map(NodeId).take(nodes).find(|node| !received.contains_key(node));
        silent.map(|silent| received.insert(silent, value));
    }
    is_new
}
