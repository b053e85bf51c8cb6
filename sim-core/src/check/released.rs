//! The promises of the first releases, as thin conversions.

/// The four isolation levels of the first releases, and their judge. Both convert to those of
/// [`consistency`](super::consistency), which has more levels.
pub mod isolation {
    use std::fmt;

    pub use crate::check::consistency::ReadingOf;
    use crate::check::consistency::{self, Keeps, ListAppend};
    use crate::check::{Judge, Judgement};
    use crate::observe::history::History;

    /// The guarantee of a store to concurrent transactions.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Level {
        /// [`consistency::Level::Snapshot`].
        Snapshot,
        /// The same with [`Keeps::Time`].
        StrongSnapshot,
        /// [`consistency::Level::Serializable`].
        Serializable,
        /// The same with [`Keeps::Time`].
        StrictSerializable,
    }

    /// Judges histories of transactions, as [`ListAppend`] does.
    #[derive(Clone, Copy, Debug)]
    pub struct Isolation<O, R>(ListAppend<O, R>);

    impl<O, R> Isolation<O, R> {
        /// A judge for this level. `reading` returns the reads and appends of an operation.
        #[must_use]
        pub const fn new(level: Level, reading: ReadingOf<O, R>) -> Self {
            let (level, keeps) = match level {
                Level::Snapshot => (consistency::Level::Snapshot, Keeps::Nothing),
                Level::StrongSnapshot => (consistency::Level::Snapshot, Keeps::Time),
                Level::Serializable => (consistency::Level::Serializable, Keeps::Nothing),
                Level::StrictSerializable => (consistency::Level::Serializable, Keeps::Time),
            };
            Self(ListAppend::new(level, keeps, reading))
        }
    }

    impl<O: fmt::Debug, R: fmt::Debug> Judge<O, R> for Isolation<O, R> {
        fn judge(&mut self, history: &History<O, R>) -> Judgement {
            self.0.judge(history)
        }
    }
}
