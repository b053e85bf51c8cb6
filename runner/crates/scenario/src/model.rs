//! The data that describes a scenario, and the names and helpers that reading, drawing, compiling and writing share.

pub(crate) mod config_usage;
pub(crate) mod config_variations;
pub(crate) mod durations;
pub mod ending;
pub(crate) mod expect;
pub(crate) mod fault_types;
pub(crate) mod node_configs;
pub(crate) mod node_kind;
pub(crate) mod preset;
pub mod quantity;
pub mod regression;
pub(crate) mod requester;
pub mod rules;
pub(crate) mod settings;
pub mod swarm;
pub(crate) mod table;
pub(crate) mod tree;
pub mod vocabulary;
