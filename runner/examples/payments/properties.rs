//! Defines the protocol's requests, the faults that it tolerates, and its properties.

use sim_runner::prelude::*;

use super::bank::{Accepted, Bank, RECEIVER, SENDER, ledger};

pub(crate) const OPERATIONS: OperationTable<u64, u64, Accepted> = OperationTable {
    names: &["pay"],
    draw: |_, _, _, draw| 1 + draw.below(100),
    // Accept a bare amount (`7`) as well as `pay 7`, because `sim shrink` writes requests in their `Debug` form.
    parse: |text, _| {
        let amount = text.strip_prefix("pay ").unwrap_or(text);
        amount.parse().map_err(|_| "write `pay 7`".into())
    },
    ..OperationTable::NONE
};

/// The faults that the protocol must tolerate. A scenario with `swarm: all` injects them at random.
pub(crate) const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
    .with(&[FaultClass::ClockJumps])
    .cluster_sizes(&[2])
    .varies(&[("retry", &["20ms", "500ms"])]);

/// `credited_once`: no payment is credited twice.
///
/// This is an invariant, which is checked after every step.
#[derive(Clone, Default, Hash, Described)]
pub(crate) struct NoDuplicateCredits {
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

/// `all_credited`: every accepted payment is credited.
///
/// This is a liveness property, which must hold once the faults have ended.
#[derive(Default, Described)]
pub(crate) struct NoLostPayments {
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
