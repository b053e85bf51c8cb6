//! Runs one seed, checks its properties and measures it.

pub(crate) mod chained;
mod checker;
pub(crate) mod checks;
mod fault_period;
pub mod history;
pub mod inspection;
pub(crate) mod meter;
pub mod offenders;
mod recovery;
pub(crate) mod reply_deadline;
pub(crate) mod restore_check;
pub(crate) mod seed_runner;
pub mod signature;
mod smoke_requests;
pub(crate) mod statistics;
mod text_results;
