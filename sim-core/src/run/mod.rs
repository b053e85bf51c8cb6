//! The execution of a run: the event loop, the event queue, and the nodes and their timers.

pub mod counters;

pub(crate) mod fault_causes;
pub(crate) mod node;
pub(crate) mod panics;
pub(crate) mod queue;
pub(crate) mod scheduler;
pub(crate) mod sim;
pub(crate) mod subscribers;
pub(crate) mod timers;
