//! The environment of a run: its network, disks and clocks, and the faults that affect them.

pub mod fault;
pub mod plan;
pub mod schedule;
pub mod timing;
pub mod trigger;

pub(crate) mod adversary;
pub(crate) mod clock;
pub(crate) mod disk;
pub(crate) mod network;
pub(crate) mod node_limits;
