//! Lets a protocol select the parts of a node's state that the HTML view displays.

use std::fmt::Debug;
use std::ops::RangeInclusive;

use crate::observe::events::Payload;

/// Collects the parts of a node's state to display in the HTML view, which shows all nodes side by side. See
/// [`Subject::highlight`](super::Subject::highlight).
///
/// ```
/// use sim_core::subject::StateSummaryWriter;
///
/// struct Replica {
///     epoch: u64,
///     /// Each command with the epoch in which it was proposed. The first one has index 1.
///     log: Vec<(u64, String)>,
///     committed: u64,
/// }
///
/// fn highlight(replica: &Replica, highlights: &mut dyn StateSummaryWriter) {
///     highlights.field("epoch", &replica.epoch);
///     highlights.log(1..=replica.log.len() as u64, Some(replica.committed), &|index| {
///         let (epoch, command) = replica.log.get(index as usize - 1)?;
///         Some((*epoch, command))
///     });
/// }
/// ```
pub trait StateSummaryWriter {
    /// Displays `value` with the label `name`. Fields are displayed in the order in which they are added.
    fn field(&mut self, name: &str, value: &dyn Debug);

    /// Displays the node's replicated log. The logs of all nodes are aligned by index. Each process can display at most
    /// one log.
    ///
    /// `indexes` is the range of entries that the process still holds. `committed` is the last index that the process
    /// knows to be final, if the protocol tracks that.
    ///
    /// `entry` takes an index and returns that entry's term (or view or ballot) and its content, or `None` if the log
    /// has a gap there. A term of zero means that the entry has no term. Two entries are considered equal if their
    /// contents have the same `Debug` output.
    fn log<'a>(
        &mut self,
        indexes: RangeInclusive<u64>,
        committed: Option<u64>,
        entry: &dyn Fn(u64) -> Option<(u64, &'a dyn Payload)>,
    );
}
