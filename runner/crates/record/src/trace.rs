//! Describes a run event by event: as a structured trace that the views read, and as the text that `sim replay` prints.

pub(crate) mod descriptions;
pub(crate) mod json_log;
pub(crate) mod line;
pub(crate) mod log_capture;
pub mod message_lines;
pub mod named_environment;
pub(crate) mod named_operations;
pub mod run_trace;
pub mod saved_file;
pub mod state;
pub mod text_trace;
pub mod text_trace_options;
pub mod trace_buffer;
