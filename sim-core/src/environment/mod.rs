//! The environment of a run: its network, disks and clocks, and the faults that affect them.

pub mod adversary;
pub mod fault;
pub mod schedule;
#[doc(hidden)]
pub mod timing;
pub mod trap;
pub mod world;

pub(crate) mod clock;
pub(crate) mod disk;
pub(crate) mod network;
pub(crate) mod node_limits;
