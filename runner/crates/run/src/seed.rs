//! Runs one seed, checks its properties and measures it.
//!
//! [`RunnableScenario::run`](crate::scenario::RunnableScenario::run) takes [`options`] for a single run. A sweep uses a
//! [`seed_runner`], which keeps its buffers from one seed to the next.

pub mod capture;
mod checker;
mod controls;
mod fault_period;
pub mod history;
mod longer_limits;
pub(crate) mod meter;
pub mod options;
mod recovery;
mod rehearsal;
mod replay;
pub mod seed_runner;
mod smoke_requests;
mod statistics;
pub mod tail;
mod unchecked;
pub(crate) mod weighing;
