//! Runs one seed, checks its properties and measures it.

pub mod capture;
pub(crate) mod chained;
mod checker;
pub(crate) mod checks;
mod choices;
mod fault_period;
pub mod history;
pub(crate) mod meter;
pub mod offenders;
pub mod options;
mod recovery;
mod replay;
pub(crate) mod reply_deadline;
pub(crate) mod restore_check;
pub mod seed_runner;
pub mod signature;
mod smoke_requests;
pub(crate) mod statistics;
mod text_results;
