//! Defines the properties of the protocol, and declares the names that scenarios can use.

use std::collections::BTreeSet;

use sim_core::check::{Invariant, LivenessChecker, Step};
use sim_core::client::SingleReplyClient;
use sim_core::subject::{
    self, CoveragePoint, FaultClass, FaultModel, OperationTable, OperationsOf, Property, Subject,
};
use sim_core::{RequestId, Time};

use super::bank::{Bank, Flaw, Message, RECEIVER, SENDER, ledger};

/// Describes the protocol to `sim`.
pub(crate) struct PaymentsSubject;

impl Subject for PaymentsSubject {
    type Protocol = Bank;
    type Client = SingleReplyClient<Bank>;

    const NAME: &'static str = "payments";
    const PROMISE: &'static str = "each accepted payment is credited exactly once";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["pay"],
        draw: |_, _, _, draw| 1 + draw.below(100),
        // Accept a bare amount (`7`) as well as `pay 7`, because `sim shrink` writes requests in their `Debug` form.
        parse: |text, _| {
            let amount = text.strip_prefix("pay ").unwrap_or(text);
            amount.parse().map_err(|_| "write `pay 7`".into())
        },
        ..OperationTable::NONE
    };
    const POINTS: &'static [CoveragePoint] =
        &[CoveragePoint { name: "sent_again", about: "a payment was not confirmed in time" }];
    const PROPERTIES: &'static [Property<Self>] = &[
        Property::always::<NoDuplicateCredits>("credited_once", "no payment is credited twice"),
        Property::eventually::<NoLostPayments>(
            "all_credited",
            "every accepted payment is credited",
        ),
    ];
    // The faults that the protocol must tolerate. A scenario with `swarm: all` injects them at random.
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .cluster_sizes(&[2])
        .varies(&[("retry", &["20ms", "500ms"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
}

/// An invariant, checked after every step: the receiver never credits a payment twice.
#[derive(Clone, Default, Hash)]
struct NoDuplicateCredits {
    /// The receiver's restart count. `seen` is cleared when this changes, because a restarted receiver reloads its
    /// payments from disk.
    incarnation: u32,
    seen: BTreeSet<RequestId>,
}

impl Invariant<Bank> for NoDuplicateCredits {
    fn observe(&mut self, step: &Step<'_, Bank>) -> Result<(), String> {
        let Some(bank) = step.state.filter(|_| step.node == RECEIVER) else { return Ok(()) };
        if self.incarnation != step.incarnation {
            *self = Self { incarnation: step.incarnation, seen: BTreeSet::new() };
        }
        match ledger(bank)[self.seen.len()..].iter().find(|id| !self.seen.insert(**id)) {
            Some(id) => Err(format!("{} credited {id} twice", step.node)),
            None => Ok(()),
        }
    }
}

/// A liveness property, which must hold once the faults have ended: the receiver has credited every
/// payment that the sender accepted.
#[derive(Default)]
struct NoLostPayments {
    accepted: usize,
    credited: usize,
    since: Option<Time>,
}

impl LivenessChecker<Bank> for NoLostPayments {
    fn observe(&mut self, step: &Step<'_, Bank>) {
        let Some(bank) = step.state else { return };
        let count = if step.node == SENDER { &mut self.accepted } else { &mut self.credited };
        *count = ledger(bank).len();
        let is_met = self.accepted == self.credited;
        self.since = is_met.then(|| self.since.unwrap_or(step.time));
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        format!("{} of {} accepted payments are credited", self.credited, self.accepted)
    }
}
