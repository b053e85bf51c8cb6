//! The requests that simulated clients send to programs, and the properties that the replies must satisfy.
//!
//! - `operation` defines the requests, `message` carries them as JSON, and `answer` parses the replies.
//! - `client` sends the requests, and `checks` checks the resulting history.
//! - `read_back` tells the ending of a run how to read what was written, and `readings` converts operations for export.
//! - `wide` handles JSON integers beyond 64 bits.

pub(crate) mod answer;
pub(crate) mod checks;
pub(crate) mod client;
pub(crate) mod message;
pub(crate) mod operation;
pub(crate) mod read_back;
mod readings;
pub(crate) mod wide;
