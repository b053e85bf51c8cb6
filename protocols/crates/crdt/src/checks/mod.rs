//! The invariants and goals of replicated data types, checked on the records that replicas write.
//!
//! Each type is judged by its specification: the value that follows from the updates that a replica has heard of
//! (Burckhardt et al. 2014). An observer follows only the updates that are new in a step.

mod converging;
mod heard;
mod keeping;
mod values;

pub use self::converging::{SameState, SameUpdatesSameState};
pub(super) use self::keeping::within_what_was_asked;
pub use self::keeping::{CountedOnce, NothingIsForgotten, OneUpdatePerDot};
pub use self::values::{AdditionsWin, CountsWhatItKnows, LastWriteWins, WritesTakeEffect};
