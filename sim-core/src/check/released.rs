//! Thin wrappers that keep the APIs of earlier releases working.

/// The four isolation levels from earlier releases, and their checker. Both wrap [`consistency`](super::consistency),
/// which supports more levels.
pub mod isolation {
    use std::fmt;

    pub use crate::check::consistency::ReadingOf;
    use crate::check::consistency::{self, ListAppend, RequiredOrder};
    use crate::check::{Judge, Judgement};
    use crate::observe::history::History;

    /// A transaction isolation level.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Level {
        /// Snapshot isolation, as defined by [`consistency::Level::Snapshot`].
        Snapshot,
        /// Snapshot isolation with real-time order ([`RequiredOrder::Time`]).
        StrongSnapshot,
        /// Serializability, as defined by [`consistency::Level::Serializable`].
        Serializable,
        /// Serializability with real-time order ([`RequiredOrder::Time`]).
        StrictSerializable,
    }

    /// Checks histories of transactions. This is a wrapper around [`ListAppend`].
    #[derive(Clone, Copy, Debug)]
    pub struct Isolation<O, R>(ListAppend<O, R>);

    impl<O, R> Isolation<O, R> {
        /// Creates a checker for the given level. `reading` extracts the reads and appends from an operation.
        #[must_use]
        pub const fn new(level: Level, reading: ReadingOf<O, R>) -> Self {
            let (level, required_order) = match level {
                Level::Snapshot => (consistency::Level::Snapshot, RequiredOrder::Nothing),
                Level::StrongSnapshot => (consistency::Level::Snapshot, RequiredOrder::Time),
                Level::Serializable => (consistency::Level::Serializable, RequiredOrder::Nothing),
                Level::StrictSerializable => {
                    (consistency::Level::Serializable, RequiredOrder::Time)
                }
            };
            Self(ListAppend::new(level, required_order, reading))
        }
    }

    impl<O: fmt::Debug, R: fmt::Debug> Judge<O, R> for Isolation<O, R> {
        fn judge(&mut self, history: &History<O, R>) -> Judgement {
            self.0.judge(history)
        }
    }
}
