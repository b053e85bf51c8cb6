//! Recognises repeated messages, and describes each long stretch of omitted events in one line.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use sim_run::trace::line::{LineKind, TraceLine};
use sim_text::words::grouped;

use super::{COMPARED_EVENTS, Summary};
use crate::text_trace::select::OmittedEvents;

/// The number of stretches that get a line. Marking all of them would double the length of the summary.
const MAX_FOLDS: usize = 6;
/// The minimum number of events in a stretch that gets a line.
const MIN_FOLDED_EVENTS: usize = 5;
/// The number of message types that a line names.
const MAX_MESSAGE_TYPES: usize = 3;
/// A message type that makes up less of a stretch is not named, because it would pass for a description of the stretch.
const MIN_PERCENT: u64 = 10;

impl Summary<'_> {
    /// Whether a step neither writes, logs, serves a client nor changes a role, and the node has recently taken an identical step.
    pub(super) fn is_repetition(&self, index: usize) -> bool {
        fn content(line: &TraceLine) -> (&str, &str) {
            (&line.op, &line.text)
        }
        let Some(step) = &self.blocks[index].text else { return false };
        let earlier = self.blocks.range(..index).rev().take(COMPARED_EVENTS);
        let mut earlier = earlier.filter_map(|block| block.text.as_ref());
        step.lines.iter().all(|line| {
            matches!(line.sort, LineKind::Message(_) | LineKind::Timer | LineKind::Reached)
        }) && earlier.any(|other| {
            other.actor == step.actor
                && other.lines.iter().map(content).eq(step.lines.iter().map(content))
        })
    }

    /// Describes the longest stretches of omitted events in `room` columns each, by the index of their first block.
    pub(super) fn folds(&self, room: usize) -> BTreeMap<usize, String> {
        // The statistics of a passing run exclude its ending, and these counts should agree with them.
        let end = if self.has_failed { self.blocks.len() } else { self.end };
        let mut stretches = Vec::new();
        let mut start = 0;
        for index in self.shown.range(..end).map(|(index, _)| *index).chain([end]) {
            stretches.push(start..index);
            start = index + 1;
        }
        stretches.retain(|stretch| stretch.len() >= MIN_FOLDED_EVENTS);
        stretches.sort_by_key(|stretch| Reverse(stretch.len()));
        let longest = stretches.into_iter().take(MAX_FOLDS);
        longest.map(|stretch| (stretch.start, self.describe(stretch, room))).collect()
    }

    /// Describes a stretch: `290 events omitted: 140 Heartbeat, 3 Fetch`.
    fn describe(&self, stretch: Range<usize>, room: usize) -> String {
        let mut omitted = OmittedEvents::default();
        let mut messages: BTreeMap<&str, u64> = BTreeMap::new();
        for block in self.blocks.range(stretch) {
            omitted.add(block);
            let input = &block.lines[0];
            let name = input.name.as_deref().filter(|_| matches!(input.sort, LineKind::Message(_)));
            if let Some(name) = name.filter(|name| !name.is_empty()) {
                *messages.entry(name).or_default() += 1;
            }
        }
        // A node handles all the messages that arrived during a sync in one engine event.
        omitted.events = omitted.events.max(messages.values().sum());
        let mut messages: Vec<_> = messages.into_iter().collect();
        messages.retain(|(_, count)| 100 * count >= MIN_PERCENT * omitted.events);
        messages.sort_by_key(|(_, count)| Reverse(*count));
        let mut text = omitted.with_operations();
        for (rank, (name, count)) in messages.into_iter().take(MAX_MESSAGE_TYPES).enumerate() {
            let separator = if rank == 0 { ':' } else { ',' };
            let longer = format!("{text}{separator} {} {name}", grouped(count));
            if longer.chars().count() > room {
                break;
            }
            text = longer;
        }
        text
    }
}
