//! The random choices of a run: lists them, and overrides them.

pub(crate) mod chained;
pub mod explicit;
pub mod variation;
