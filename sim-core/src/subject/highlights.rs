//! Lets a protocol select the parts of a node's state that the HTML view displays.

use std::fmt::Debug;
use std::ops::RangeInclusive;

use crate::observe::events::Payload;

/// Receives the parts of a state that the HTML view shows for all nodes side by side. See
/// [`Subject::highlight`](super::Subject::highlight).
///
/// ```
/// use sim_core::subject::Highlights;
///
/// struct Replica {
///     epoch: u64,
///     /// Each command with the epoch in which it was proposed. The first one has index 1.
///     log: Vec<(u64, String)>,
///     committed: u64,
/// }
///
/// fn highlight(replica: &Replica, highlights: &mut dyn Highlights) {
///     highlights.field("epoch", &replica.epoch);
///     highlights.log(1..=replica.log.len() as u64, Some(replica.committed), &|index| {
///         let (epoch, command) = replica.log.get(index as usize - 1)?;
///         Some((*epoch, command))
///     });
/// }
/// ```
pub trait Highlights {
    /// Shows a value under this name. Fields appear in the order of the calls.
    fn field(&mut self, name: &str, value: &dyn Debug);

    /// Shows a replicated log, aligned by index with those of the other nodes. A process has at
    /// most one.
    ///
    /// `indexes` is the part of the log that the process still holds, and `committed` is the last
    /// index that it knows to be final, if the protocol has such an index. `entry` returns the
    /// term, view or ballot of an entry and its content, or `None` for a gap. Zero stands for no
    /// term. Two entries agree if their contents print the same.
    fn log<'a>(
        &mut self,
        indexes: RangeInclusive<u64>,
        committed: Option<u64>,
        entry: &dyn Fn(u64) -> Option<(u64, &'a dyn Payload)>,
    );
}
