//! Chooses the events of a long run whose text is kept.
//!
//! What a view shows depends on how the run ends, so this is only a prediction. A view that misses an event asks for it,
//! and repeats the run.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::outline::{EventOutline, LineOutline};
use crate::trace::line::{LineKind, LineStyle, LineTopic};

/// The number of events to keep for each coverage point, role change and level of log messages. A summary shows fewer.
const MAX_ALIKE: usize = 128;

/// The events to keep in addition to the latest ones.
#[derive(Clone, Default)]
pub struct NotableEvents {
    /// The IDs of the clients whose operations are kept.
    scripted: Range<u32>,
    /// Whether to keep every role change and log message, instead of the first ones.
    has_all_milestones: bool,
    /// The positions of further blocks in the run.
    requested: BTreeSet<usize>,
    /// How often each kind of milestone has occurred.
    counts: BTreeMap<LineOutline, usize>,
}

impl NotableEvents {
    /// Selects faults, the operations of the `scripted` clients, the first coverage points, and either the first role
    /// changes and log messages or all of them.
    pub fn new(scripted: Range<u32>, has_all_milestones: bool) -> Self {
        Self { scripted, has_all_milestones, ..Self::default() }
    }

    /// Also selects the blocks at these [positions](super::TraceBuffer::position).
    #[must_use]
    pub fn and(mut self, positions: impl IntoIterator<Item = usize>) -> Self {
        self.requested.extend(positions);
        self
    }

    /// Whether to keep the text of the next block.
    pub(super) fn includes(&mut self, position: usize, block: &EventOutline) -> bool {
        let mut is_included = block.is_banner() || self.requested.contains(&position);
        for line in block.lines.iter() {
            is_included |= match line.sort {
                LineKind::Note if line.is_detail => false,
                LineKind::Role | LineKind::Note => self.has_all_milestones || self.is_early(line),
                LineKind::Reached => self.is_early(line),
                LineKind::Fault if line.topic == LineTopic::Deviation => {
                    self.has_all_milestones || self.is_early(line)
                }
                LineKind::Fault => line.line_style != LineStyle::Dim,
                LineKind::Operation => {
                    block.request(line).is_some_and(|id| self.scripted.contains(&id.client.0))
                }
                LineKind::Ending | LineKind::Violation => true,
                LineKind::Message(_)
                | LineKind::Client
                | LineKind::Timer
                | LineKind::Disk
                | LineKind::Start
                | LineKind::State => false,
            };
        }
        is_included
    }

    /// Counts a milestone, and returns whether it is one of the first of its kind.
    fn is_early(&mut self, line: &LineOutline) -> bool {
        let count = self.counts.entry(line.clone()).or_default();
        *count += 1;
        *count <= MAX_ALIKE
    }
}
