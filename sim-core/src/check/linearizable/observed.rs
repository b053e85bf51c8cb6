//! Counts the writes that other operations observed, by replaying the order that the search found.

use super::{Model, RegisterAccess};
use crate::check::Verified;
use crate::observe::history::Operation;

/// Counts the attempts to read and write, including those that are in no order because they failed.
pub(super) fn attempts<M: Model>(operations: &[Operation<M::Operation, M::Result>]) -> Verified {
    let has_registers =
        operations.iter().any(|it| M::register_access(&it.request, it.outcome.result()).is_some());
    let mut verified = Verified::NOTHING;
    for Operation { request, outcome, .. } in operations {
        let reads_register = || {
            let (_, result) = M::apply(&M::initial(&M::key(request)), request);
            M::register_access(request, Some(&result)).is_some()
        };
        if !M::is_read(request) {
            verified.writes += 1;
        } else if !has_registers || reads_register() {
            verified.reads += 1;
        } else {
            // A request such as a membership change leaves all registers alone, but cannot observe them either.
            verified.other_replies += u64::from(outcome.result().is_some());
        }
    }
    verified
}

/// Adds what a valid order of one key's operations shows.
///
/// If an operation would have had another result in the state that was last observed, it has observed one of the writes
/// since then. This holds for any model, and never for a system that stays in its initial state.
pub(super) fn count<M: Model>(
    operations: &[Operation<M::Operation, M::Result>],
    order: &[u32],
    verified: &mut Verified,
) {
    let Some(&first) = order.first() else { return };
    let mut state = M::initial(&M::key(&operations[first as usize].request));
    // This is `None` as long as it equals `state`.
    let mut last_observed = None;
    for &position in order {
        let Operation { request, outcome, .. } = &operations[position as usize];
        let (result, is_blind) = (outcome.result(), M::overwrites(request));
        if let (Some(result), Some(earlier), false) = (result, &last_observed, is_blind)
            && M::apply(earlier, request).1 != *result
        {
            verified.observed_writes += 1;
            last_observed = None;
            // Replaying a collection would allocate at every step, and a lower bound is enough.
            if std::mem::needs_drop::<M::State>() {
                return;
            }
        }
        if M::is_read(request) {
            continue;
        }
        let next = M::apply(&state, request).0;
        let is_changed = next != state;
        if result.is_some() {
            verified.acknowledged_writes += u64::from(is_blind || is_changed);
            match M::register_access(request, result) {
                Some(RegisterAccess::Swap { .. }) => verified.successful_conditionals += 1,
                // A model need not declare its reads.
                None if !is_blind && !is_changed => verified.reads += 1,
                _ => {}
            }
        }
        if is_changed {
            let previous = std::mem::replace(&mut state, next);
            last_observed.get_or_insert(previous);
        }
    }
}
