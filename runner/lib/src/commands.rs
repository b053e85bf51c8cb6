//! The subcommands of `sim`, with one module for each, and the steps that only they share.

pub(crate) mod check;
pub(crate) mod explain;
pub(crate) mod explore;
pub(crate) mod learn;
pub(crate) mod list;
pub(crate) mod merge;
pub(crate) mod new;
pub(crate) mod play;
pub(crate) mod replay;
pub(crate) mod reports;
pub(crate) mod run;
pub(crate) mod show;
pub(crate) mod shrink;
pub(crate) mod zoo;

mod drawing;
mod fault_table;
mod matrix;
mod planned;
mod shard;
