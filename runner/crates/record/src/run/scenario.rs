//! Turns the text of a scenario into something that can run: the catalogue of protocols, and prepared scenarios.

pub mod catalogue;
pub mod editable;
pub mod explicit_choices;
pub(crate) mod exploration;
pub(crate) mod fault_windows;
mod rehearsal;
pub mod runnable;
pub mod standalone;
mod startup;
pub mod usage;
pub mod variation;
