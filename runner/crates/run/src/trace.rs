//! Describes a run event by event: as a structured trace that the views read, and as the lines from which
//! `sim-view` lays out a text trace.

pub mod descriptions;
pub(crate) mod json_log;
pub mod line;
pub mod message_lines;
pub mod named_environment;
pub mod named_operations;
pub mod run_trace;
pub mod saved_file;
pub mod state;
pub mod text_trace_options;
pub mod trace_buffer;
