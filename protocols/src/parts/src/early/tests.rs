//! Tests that each generic invariant detects the bug that it is designed for, even when no faults are injected. Also
//! tests that the invariants accept a correct protocol.

use sim_core::client::NoClient;
use sim_core::internal::check::builtin::EARLY_WARNINGS;
use sim_core::internal::plan::Plan;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{SyncOutcome, Tag};

use super::*;
use crate::prelude::*;

/// A bug to inject into the test node.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Bug {
    None,
    NoWrite,
    NoSync,
    AsksBeforeWriting,
    AcksBeforeWriting,
    /// Not a bug: the node sends something unrelated before a write.
    GreetsFirst,
    /// Not a bug: the node sends around a record that changes nothing, and never syncs it.
    WritesNotes,
    BadRecovery,
    TrustsItsDisk,
    CountsAnyReply,
    WrongLabel,
    NoTimer,
}

#[derive(Clone, Hash, Debug)]
enum Message {
    Ask(u32),
    Ack(u32),
    Hello,
}

/// A test node that starts a new round every 10 ms. A round trip takes 14 ms, so every reply arrives after its round
/// has ended.
#[derive(Debug)]
struct PollingNode {
    bug: Bug,
    round: u32,
    synced: u32,
    acks: usize,
}

impl Protocol for PollingNode {
    type Config = Bug;
    type Message = Message;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = u32;

    fn new(me: NodeId, cluster: &Cluster<Bug>) -> Self {
        Self { bug: *cluster.config(me), round: 0, synced: 0, acks: 0 }
    }

    fn restore(&mut self, found: RecoveredRecords<u32>) {
        if self.bug != Bug::BadRecovery {
            self.round = found.records().last().unwrap_or(self.round);
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), Duration::from_millis(10));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        (self.round, self.acks) = (self.round + 1, 0);
        match self.bug {
            Bug::AsksBeforeWriting => cx.broadcast(Message::Ask(self.round)),
            Bug::GreetsFirst => cx.broadcast(Message::Hello),
            _ => {}
        }
        if self.bug != Bug::NoWrite {
            cx.write(self.round);
        }
        match self.bug {
            Bug::NoSync => cx.broadcast(Message::Ask(self.round)),
            Bug::GreetsFirst => {
                cx.flush();
                cx.broadcast(Message::Ask(self.round));
            }
            Bug::TrustsItsDisk => self.synced = self.round,
            _ => cx.sync(Tag(self.round.into())),
        }
        if self.bug != Bug::NoTimer {
            self.on_start(cx);
        }
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, _: SyncOutcome) {
        self.synced = self.round;
        cx.broadcast(Message::Ask(self.round));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Ask(round) => {
                cx.send(from, Message::Ack(round + u32::from(self.bug == Bug::WrongLabel)));
                if self.bug == Bug::AcksBeforeWriting {
                    self.round += 1;
                    cx.persist(self.round);
                    cx.broadcast(Message::Hello);
                } else if self.bug == Bug::WritesNotes {
                    cx.write(self.round);
                    cx.broadcast(Message::Hello);
                }
            }
            Message::Hello => {}
            Message::Ack(round) => {
                self.acks += usize::from(round == self.round || self.bug == Bug::CountsAnyReply);
            }
        }
    }
}

impl DurableProtocol for PollingNode {
    const WRITES_FIRST: bool = true;

    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("round", &self.round);
    }

    fn considers_synced(&self, round: &u32) -> bool {
        // A note repeats a round that is already synced.
        *round <= self.synced && self.bug != Bug::WritesNotes
    }
}

impl QuorumProtocol for PollingNode {
    type Round = u32;

    fn exchange(message: &Message) -> Option<RoundMessageKind<u32>> {
        match *message {
            Message::Ask(round) => Some(RoundMessageKind::Request(round)),
            Message::Ack(_) => Some(RoundMessageKind::Reply),
            Message::Hello => None,
        }
    }

    fn tally(&self, _: NodeId, _: &Message) -> Option<ReplyTally<u32>> {
        Some(ReplyTally::new(self.round, self.acks))
    }
}

impl TimerRequirements for PollingNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(())) {
        needs(());
    }
}

fn violation(bug: Bug) -> Option<String> {
    let mut plan = Plan::calm(2, Time::ZERO + Duration::from_millis(100));
    plan.network.link.latency = Duration::from_millis(7).into();
    let mut setup =
        SimulationSetup::<PollingNode, NoClient>::new(1, plan, Cluster::new(vec![bug; 2]));
    setup.invariants = vec![
        (DurabilityChecker::<PollingNode>::NAME, Box::new(DurabilityChecker::default())),
        (NoStaleQuorumReplies::<PollingNode>::NAME, Box::new(NoStaleQuorumReplies::default())),
        (NoMissingTimers::<PollingNode>::NAME, Box::new(NoMissingTimers::default())),
    ];
    assert!(setup.invariants.iter().map(|(name, _)| *name).eq(EARLY_WARNINGS));
    let mut run = Simulation::new(setup);
    run.run();
    run.violation().map(|violation| format!("{}: {}", violation.property, violation.message))
}

#[test]
fn a_correct_protocol_passes() {
    for variant in [Bug::None, Bug::GreetsFirst, Bug::WritesNotes] {
        assert_eq!(violation(variant), None, "{variant:?}");
    }
}

#[test]
fn each_bug_is_reported_at_its_first_step() {
    let lost = "state_is_durable: n0 would not recover its round after a crash: it has 1, but would restart with 0";
    let stale = |reply| {
        format!(
            "replies_are_fresh: n1 counted {reply} from n0 towards round 2, but it is the reply to a request of round 1"
        )
    };
    for (bug, expected) in [
        (Bug::NoWrite, lost),
        (Bug::BadRecovery, lost),
        (Bug::NoSync, "state_is_durable: n0 sent `-> * Ask(1)` before 1 was synced"),
        (
            Bug::AsksBeforeWriting,
            "state_is_durable: n0 sent `-> * Ask(1)` and only then wrote 1, which changes its round; write the record first",
        ),
        (
            Bug::AcksBeforeWriting,
            "state_is_durable: n1 sent `-> n0 Ack(1)` and only then wrote 2, which changes its round; write the record first",
        ),
        (Bug::TrustsItsDisk, "state_is_durable: n0 takes 1 for synced, but it is not"),
        (Bug::NoTimer, "timers_are_set: n0 relies on the timer (), but that timer is not set"),
    ] {
        assert_eq!(violation(bug).as_deref(), Some(expected), "{bug:?}");
    }
    for (bug, reply) in [(Bug::CountsAnyReply, "Ack(1)"), (Bug::WrongLabel, "Ack(2)")] {
        let swapped =
            stale(reply).replace("n1 counted", "n0 counted").replace("from n0", "from n1");
        assert!(
            [stale(reply), swapped].contains(&violation(bug).expect("an invariant is violated")),
            "{bug:?}"
        );
    }
}
