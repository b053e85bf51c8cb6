//! Nodes in any language: a program that speaks [Maelstrom's protocol](https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md)
//! (lines of JSON on standard input and output), built for WASI or for Linux, as a node of the simulation.
//!
//! - `program`: a file that was read once; `running`: what a node needs of a program that it has started.
//! - `wasi`: the calls of WASI, on the operating system of [`sim_os`]; `guest`: the WebAssembly runtimes; `packed`: the
//!   files in a module.
//! - `linux`: executables and scripts, on the same operating system.
//! - `servers`: the protocol `linux`, whose nodes run real servers and a client program.
//! - `log`: the lines of a program's log that a failure quotes.
//! - `node`: the program as a node, from its `setup` on; `service`: the stores that Maelstrom offers to programs.
//! - `published`: the messages of a program to the node `sim`; `invariants`: the properties of its state.
//! - `reference`: solutions of the workloads, for nodes without a program, with `store`, `rules` and the flaws of `flaw`.
//! - `ask`, `answer` and `client`: the requests of the workloads; `judge`: their promises.
//! - `limits`: what a program may use; `readings`: its operations in the form of an export.
//! - `envelope`: the fields around a message; `wide`: JSON with integers beyond 64 bits.
//!
//! Nothing real reaches the program: a run is a function of the program, the scenario and the seed.

// Loading cached machine code is the only unsafe operation.
#![cfg_attr(not(feature = "compiler"), forbid(unsafe_code))]

mod answer;
mod ask;
mod client;
mod config;
mod envelope;
mod flaw;
mod guest;
mod invariants;
mod judge;
mod limits;
#[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), path = "linux/unavailable.rs")]
mod linux;
mod log;
mod node;
mod packed;
mod program;
mod published;
mod readings;
mod reference;
mod rules;
mod running;
mod servers;
mod service;
mod setup;
mod store;
mod wasi;
mod wide;

use sim_core::engine::{self, Engine};
use sim_core::subject::{self, OperationsOf, Point, Property, Subject};

pub use self::answer::Answer;
pub use self::ask::{Access, Ask, When};
pub use self::client::Caller;
pub use self::config::{Config, Judged, Topology, Workload};
pub use self::flaw::Flaw;
pub use self::guest::Runtime;
pub use self::node::{Message, Node, Request, Wake};
pub use self::program::Program;
pub use self::service::Kind as Service;

/// The script that packs programs in Python with their interpreter.
pub const PACK_PY: &str = include_str!("../examples/python/pack.py");

/// Programs under the workloads of Maelstrom.
#[derive(Debug)]
pub struct Maelstrom;

impl Subject for Maelstrom {
    type Protocol = Node;
    type Client = Caller;

    const NAME: &'static str = "maelstrom";
    const PROMISE: &'static str = "your own program, in any language, under Maelstrom's workloads";
    const TIMERS: &'static [&'static str] = &["Wake"];
    const OPERATIONS: OperationsOf<Self> = Ask::OPERATIONS;
    const ROLES: &'static [&'static str] = published::ROLES;
    const POINTS: &'static [Point] = published::POINTS;
    const PROPERTIES: &'static [Property<Self>] = judge::PROPERTIES;
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn highlight(node: &Node, highlights: &mut dyn subject::Highlights) {
        if let Some(state) = node.state() {
            state.highlight(highlights);
        }
    }
}

/// The engine, built for these nodes.
#[must_use]
pub fn engine() -> Box<dyn Engine> {
    engine::of::<Maelstrom>()
}

/// The engine for the protocol `linux`, whose nodes run real servers.
#[must_use]
pub fn server_engine() -> Box<dyn Engine> {
    engine::of::<servers::Servers>()
}
