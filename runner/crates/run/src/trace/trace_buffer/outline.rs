//! What a text trace knows about every event, even after it has discarded the event's text.

use std::collections::BTreeSet;
use std::rc::Rc;

use sim_core::internal::plan::Endpoint;
use sim_core::{RequestId, Time};

use super::block::EventLines;
use crate::trace::line::{LineKind, LineStyle, LineTopic};
use crate::trace::run_trace::EventId;

/// The facts about a block of lines by which a view selects it, or counts it as omitted.
pub struct EventOutline {
    /// The simulated time of the event.
    pub time: Time,
    /// The number of the engine event that produced this block.
    pub event: u64,
    /// The node or client at which the event occurs, or `None` if the event is a fault.
    pub actor: Option<Endpoint>,
    /// An outline of each line. A run repeats the same few steps, so most events share this list with others.
    pub lines: Rc<[LineOutline]>,
    /// The requests that the lines are about.
    requests: Box<[RequestId]>,
    /// The number of IDs that the structured trace would have assigned by the end of the event.
    pub(super) assigned: usize,
    /// How many blocks earlier the cause of the event is, or 0 if that is unknown.
    pub(super) distance_to_cause: u32,
    /// The complete lines, unless they have been discarded.
    pub text: Option<Box<EventLines>>,
}

/// A line without its text.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct LineOutline {
    /// What the line describes.
    pub sort: LineKind,
    /// What summaries need to know about it besides its kind.
    pub topic: LineTopic,
    /// How it is highlighted.
    pub line_style: LineStyle,
    /// Whether the line is omitted from summaries.
    pub is_detail: bool,
    /// The text of a role change or a coverage point, or the type of the message that an event receives.
    pub name: Option<String>,
    /// The index of the line's request among those of its event.
    request: Option<usize>,
}

/// Outlines blocks, and stores equal lists of lines once.
#[derive(Default)]
pub(super) struct Outliner {
    /// The names of the protocol's message types.
    messages: &'static [&'static str],
    known: BTreeSet<Rc<[LineOutline]>>,
}

impl Outliner {
    pub(super) const fn new(messages: &'static [&'static str]) -> Self {
        Self { messages, known: BTreeSet::new() }
    }

    pub(super) fn outline(&mut self, block: EventLines, distance_to_cause: u32) -> EventOutline {
        let (mut lines, mut requests) = (Vec::with_capacity(block.lines.len()), Vec::new());
        for line in &block.lines {
            let name = match line.sort {
                LineKind::Role | LineKind::Reached => Some(line.text.as_str()),
                _ if lines.is_empty() => line.message_type(self.messages),
                _ => None,
            };
            lines.push(LineOutline {
                sort: line.sort,
                topic: line.topic,
                line_style: line.line_style,
                is_detail: line.is_detail,
                name: name.map(String::from),
                request: line.request.map(|_| requests.len()),
            });
            requests.extend(line.request);
        }
        let lines = self.known.get(lines.as_slice()).cloned().unwrap_or_else(|| {
            let lines = Rc::from(lines);
            self.known.insert(Rc::clone(&lines));
            lines
        });
        EventOutline {
            time: block.time,
            event: block.event,
            actor: block.actor,
            lines,
            requests: requests.as_slice().into(),
            assigned: block.links.last.map_or(0, |EventId(last)| last + 1),
            distance_to_cause,
            text: Some(Box::new(block)),
        }
    }
}

impl EventOutline {
    /// The approximate memory used by a node's state and its changes, expressed as a number of trace lines.
    const STATE_LINES: usize = 8;

    /// Returns the approximate memory use of the block with its text, expressed as a number of trace lines.
    pub(super) fn size(&self) -> usize {
        let has_state = self.text.as_ref().is_some_and(|text| text.state.is_some());
        self.lines.len() + if has_state { Self::STATE_LINES } else { 0 }
    }

    /// The request that one of this event's lines is about, if any.
    pub fn request(&self, line: &LineOutline) -> Option<RequestId> {
        line.request.map(|index| self.requests[index])
    }

    /// Whether any line has this topic.
    pub fn has(&self, topic: LineTopic) -> bool {
        self.lines.iter().any(|line| line.topic == topic)
    }

    /// Whether the block announces a phase of the ending.
    pub fn is_ending_phase(&self) -> bool {
        self.lines[0].sort == LineKind::Ending
    }

    /// Whether this is a global event, which is shown as a full-width banner.
    pub const fn is_banner(&self) -> bool {
        self.actor.is_none()
    }
}
