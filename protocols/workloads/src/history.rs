//! Helpers shared by the history checkers.

use std::fmt::Debug;

use sim_core::check::{CheckLimits, HistoryChecker, Verified};
use sim_core::history::{History, Operation, Outcome};
use sim_core::report::{Evidence, PropertyResult};

/// A history checker that first verifies that each reply is of the right kind for its request, and then runs the
/// checker that it wraps.
pub(crate) struct ReplyKindChecker<O, R> {
    pub(crate) answers: fn(&O, &R) -> bool,
    pub(crate) inner: Box<dyn HistoryChecker<O, R>>,
}

impl<O: Debug, R: Debug> HistoryChecker<O, R> for ReplyKindChecker<O, R> {
    fn check(&mut self, history: &History<O, R>, limits: CheckLimits<'_>) -> PropertyResult {
        for operation in history.operations() {
            if let Outcome::Ok(reply) = &operation.outcome
                && !(self.answers)(&operation.request, reply)
            {
                let (id, operation) = (operation.id, describe_operation(operation));
                return Evidence::wrong_reply(
                    id,
                    format!(
                        "{operation} returned `{reply:?}`, which is not an answer to that request"
                    ),
                )
                .into();
            }
        }
        self.inner.check(history, limits)
    }

    fn verified(&self, history: &History<O, R>) -> Option<Verified> {
        self.inner.verified(history)
    }
}

/// Whether a read must reflect the updates that were acknowledged before it began.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReadFreshness {
    Fresh,
    MayBeStale,
}

/// Formats an operation for error messages, as in ``c1#2 `add 7` ``.
pub(crate) fn describe_operation<O: Debug, R>(operation: &Operation<O, R>) -> String {
    format!("{} `{:?}`", operation.id, operation.request)
}

/// Returns the reply's position in the history, or `u64::MAX` if there was no reply.
pub(crate) fn answered_at<O, R>(operation: &Operation<O, R>) -> u64 {
    match (&operation.outcome, operation.ended) {
        (Outcome::Ok(_), Some(moment)) => moment.order,
        _ => u64::MAX,
    }
}
