//! The group of lines that describes one event in a text trace.

use std::collections::BTreeSet;

use sim_core::Time;
use sim_core::internal::plan::Endpoint;

use crate::trace::line::{LineKind, TraceLine};
use crate::trace::run_trace::EventId;
use crate::trace::state::StateTransition;

/// The lines for one event and its effects.
pub struct EventLines {
    /// The simulated time of the event.
    pub time: Time,
    /// The number of the engine event that produced this block.
    pub event: u64,
    /// The node or client at which the event occurs, or `None` if the event is a fault.
    pub actor: Option<Endpoint>,
    /// The node's role before the event. Empty if the protocol does not name that role.
    pub role: &'static str,
    /// The nodes and clients that act, send or receive in this block.
    pub involved: BTreeSet<Endpoint>,
    /// A line for the input that caused the event, followed by a line for each effect.
    pub lines: Vec<TraceLine>,
    /// The state before and after the step, if states are shown for this node.
    pub state: Option<StateTransition>,
    /// The links from this block to its causes.
    pub links: CausalLinks,
}

/// Links an engine event to its cause, by the IDs that the structured trace would use.
#[derive(Clone, Copy, Default)]
pub struct CausalLinks {
    /// The highest ID that had been assigned by the end of the event.
    pub(super) last: Option<EventId>,
    pub(super) cause: Option<EventId>,
}

impl EventLines {
    /// Whether the block reports lost disk writes.
    pub fn loses_writes(&self) -> bool {
        self.lines.iter().any(|line| line.sort == LineKind::Fault && line.op == "disk")
    }

    /// Whether this is a global event, which is shown as a full-width banner.
    pub const fn is_banner(&self) -> bool {
        self.actor.is_none()
    }
}
