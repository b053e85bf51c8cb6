//! What the checkers of histories have in common.

use std::fmt::Debug;

use sim_core::check::{Judge, Judgement};
use sim_core::history::{History, Operation, Outcome};

/// A checker that first requires every reply to be an answer to its request.
pub(crate) struct Matching<O, R> {
    pub(crate) answers: fn(&O, &R) -> bool,
    pub(crate) check: Box<dyn Judge<O, R>>,
}

impl<O: Debug, R: Debug> Judge<O, R> for Matching<O, R> {
    fn judge(&mut self, history: &History<O, R>) -> Judgement {
        for operation in history.operations() {
            if let Outcome::Ok(reply) = &operation.outcome
                && !(self.answers)(&operation.asked, reply)
            {
                let operation = named(operation);
                return Judgement::Violated(format!(
                    "{operation} returned `{reply:?}`, which is not an answer to that request"
                ));
            }
        }
        self.check.judge(history)
    }
}

/// Whether a read must reflect the updates that were acknowledged before it began.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reads {
    Fresh,
    MayBeStale,
}

/// An operation as messages name it: ``c1#2 `add 7` ``.
pub(crate) fn named<O: Debug, R>(operation: &Operation<O, R>) -> String {
    format!("{} `{:?}`", operation.id, operation.asked)
}

/// The position in the history at which a reply arrived, or the largest one if none did.
pub(crate) fn answered_at<O, R>(operation: &Operation<O, R>) -> u64 {
    match (&operation.outcome, operation.ended) {
        (Outcome::Ok(_), Some(moment)) => moment.order,
        _ => u64::MAX,
    }
}
