//! Thin wrappers that keep the APIs of earlier releases working.

use super::HistoryVerdict;
use crate::values::report::{Evidence, FailureKind, PropertyResult, ReasonKind};

impl From<HistoryVerdict> for PropertyResult {
    fn from(verdict: HistoryVerdict) -> Self {
        match verdict {
            HistoryVerdict::Holds => Self::Held,
            HistoryVerdict::Violated(text) => Evidence::new(FailureKind::Unclassified, text).into(),
            HistoryVerdict::Unknown(text) => Self::not_checked(ReasonKind::Undecided, text),
        }
    }
}

impl From<PropertyResult> for HistoryVerdict {
    fn from(result: PropertyResult) -> Self {
        match result {
            PropertyResult::Held => Self::Holds,
            PropertyResult::Violated(evidence) => Self::Violated(evidence.text),
            PropertyResult::NotChecked(reason) => Self::Unknown(reason.text),
        }
    }
}

/// The isolation checker and the four isolation levels that earlier releases provided. They are now wrappers around
/// [`consistency`](super::consistency), which supports more levels.
pub mod isolation {
    use std::fmt;

    pub use crate::check::consistency::OperationConverter;
    #[doc(hidden)]
    pub use crate::check::consistency::ReadingOf;
    use crate::check::consistency::{self, ListAppendChecker, RequiredOrder};
    use crate::check::{HistoryChecker, HistoryVerdict, Verified};
    use crate::observe::history::History;
    use crate::values::report::PropertyResult;

    /// A transaction isolation level.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum IsolationLevel {
        /// Snapshot isolation, as defined by [`consistency::ConsistencyModel::Snapshot`].
        Snapshot,
        /// Snapshot isolation with real-time order ([`RequiredOrder::Time`]).
        StrongSnapshot,
        /// Serializability, as defined by [`consistency::ConsistencyModel::Serializable`].
        Serializable,
        /// Serializability with real-time order ([`RequiredOrder::Time`]).
        StrictSerializable,
    }

    /// The former name of [`IsolationLevel`], kept for backward compatibility.
    #[doc(hidden)]
    pub use self::IsolationLevel as Level;

    /// Checks histories of transactions. This is a wrapper around [`ListAppendChecker`].
    #[derive(Clone, Copy, Debug)]
    pub struct IsolationChecker<O, R>(ListAppendChecker<O, R>);

    /// The former name of [`IsolationChecker`], kept for backward compatibility.
    #[doc(hidden)]
    pub use self::IsolationChecker as Isolation;

    impl<O, R> IsolationChecker<O, R> {
        /// Creates a checker for the given level. `reading` extracts the reads and appends from an operation.
        #[must_use]
        pub const fn new(level: IsolationLevel, reading: OperationConverter<O, R>) -> Self {
            let (level, required_order) = match level {
                IsolationLevel::Snapshot => {
                    (consistency::ConsistencyModel::Snapshot, RequiredOrder::Nothing)
                }
                IsolationLevel::StrongSnapshot => {
                    (consistency::ConsistencyModel::Snapshot, RequiredOrder::Time)
                }
                IsolationLevel::Serializable => {
                    (consistency::ConsistencyModel::Serializable, RequiredOrder::Nothing)
                }
                IsolationLevel::StrictSerializable => {
                    (consistency::ConsistencyModel::Serializable, RequiredOrder::Time)
                }
            };
            Self(ListAppendChecker::new(level, required_order, reading))
        }
    }

    impl<O: fmt::Debug, R: fmt::Debug> HistoryChecker<O, R> for IsolationChecker<O, R> {
        fn judge(&mut self, history: &History<O, R>) -> HistoryVerdict {
            self.0.judge(history)
        }

        fn evaluate(&mut self, history: &History<O, R>) -> PropertyResult {
            self.0.evaluate(history)
        }

        fn verified(&self, history: &History<O, R>) -> Option<Verified> {
            self.0.verified(history)
        }
    }
}
