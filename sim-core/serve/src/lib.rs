//! Runs a [`Protocol`](sim_core::Protocol) that was tested with `sim` on real sockets and a real disk.
//!
//! Derive serde's traits for the protocol's messages, records, requests and replies, describe the cluster in
//! [`Settings`], and start a [`Node`]. The application provides its own interface for clients. docs/guides/serve.md
//! lists each difference from the simulation.
//!
//! ```no_run
#![doc = include_str!("../examples/highest.rs")]
//! ```

// A node's thread runs all of its futures in one task, so they borrow what they share and need no locks:
//
//     node      the handle, which starts that thread
//     host      what the futures share, and the routing of packets between them
//     process   calls the handlers, and applies their effects; `timers` holds its deadlines
//     clients   turns the handle's calls into requests with IDs, and retries them
//     network   keeps the connections; `wire` is their format
//     disk      gathers writes into batches; `log` stores each on another thread
mod clients;
mod clock;
mod disk;
mod encoding;
mod error;
mod host;
mod identity;
mod log;
mod network;
mod node;
mod process;
mod queue;
mod settings;
mod timers;
mod wire;

pub use sim_core::history::Outcome;

pub use crate::encoding::Servable;
pub use crate::error::Error;
pub use crate::node::Node;
pub use crate::settings::Settings;
