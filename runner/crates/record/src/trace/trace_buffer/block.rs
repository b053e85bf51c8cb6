//! The group of lines that describes one event in a text trace.

use std::collections::BTreeSet;

use sim_core::Time;
use sim_core::world::Endpoint;

use crate::trace::line::{LineKind, LineTopic, TraceLine};
use crate::trace::run_trace::EventId;
use crate::trace::state::StateTransition;

/// The lines for one event and its effects.
pub(crate) struct EventLines {
    pub(crate) time: Time,
    /// The number of the engine event that produced this block.
    pub(crate) event: u64,
    /// The node or client at which the event occurs, or `None` if the event is a fault.
    pub(crate) actor: Option<Endpoint>,
    /// The node's role before the event. Empty if the protocol does not name that role.
    pub(crate) role: &'static str,
    /// The nodes and clients that act, send or receive in this block.
    pub(crate) involved: BTreeSet<Endpoint>,
    /// A line for the input that caused the event, followed by a line for each effect.
    pub(crate) lines: Vec<TraceLine>,
    /// The state before and after the step, if states are shown for this node.
    pub(crate) state: Option<StateTransition>,
    pub(crate) links: CausalLinks,
}

/// Links an engine event to its cause, by the IDs that the structured trace would use.
#[derive(Clone, Copy, Default)]
pub(crate) struct CausalLinks {
    /// The highest ID that had been assigned by the end of the event.
    pub(super) last: Option<EventId>,
    pub(super) cause: Option<EventId>,
}

impl EventLines {
    /// The approximate memory used by a node's state and its changes, expressed as a number of trace lines.
    pub(super) const STATE_LINES: usize = 8;

    /// Returns the block's approximate memory use, expressed as a number of trace lines.
    pub(super) const fn size(&self) -> usize {
        let state = if self.state.is_some() { Self::STATE_LINES } else { 0 };
        self.lines.len() + state
    }

    /// Whether any line has this topic.
    pub(crate) fn has(&self, topic: LineTopic) -> bool {
        self.lines.iter().any(|line| line.topic == topic)
    }

    /// Whether the block reports lost disk writes.
    pub(crate) fn loses_writes(&self) -> bool {
        self.lines.iter().any(|line| line.sort == LineKind::Fault && line.op == "disk")
    }

    /// Whether the block announces a phase of the ending.
    pub(crate) fn is_ending_phase(&self) -> bool {
        self.lines[0].sort == LineKind::Ending
    }

    /// Whether this is a global event, which is shown as a full-width banner.
    pub(crate) const fn is_banner(&self) -> bool {
        self.actor.is_none()
    }
}
