//! What a node needs of a running program, whether that is built for WASI or for Linux.

use std::fmt;

use sim_core::Time;
use sim_os::{Effect, Ticket};

use crate::limits::Limit;
use crate::log::Log;

/// A program that has been started.
pub(crate) trait Running: fmt::Debug {
    /// Sets the node's clocks at the start of a step.
    fn set_clocks(&mut self, monotonic: Time, wall: Time);

    /// Appends a line to its standard input.
    fn push_input(&mut self, line: &str);

    /// Reports the result of an [`Effect::Barrier`].
    fn complete_sync(&mut self, ticket: Ticket, is_durable: bool);

    /// Runs it until it waits, and returns its end if it came to one. It is not called after an end.
    fn run(&mut self) -> Option<End>;

    /// What it has done since the last call.
    fn take_effects(&mut self) -> Vec<Effect>;

    /// When it continues without further input.
    fn deadline(&self) -> Option<Time>;

    /// The lines of its log that a failure quotes.
    fn log(&mut self) -> Log;
}

/// How a program came to an end.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum End {
    Exited(u32),
    Failed(String),
    /// The simulation cannot continue, which says nothing about whether the program is correct.
    #[cfg_attr(
        not(all(target_os = "linux", target_arch = "x86_64")),
        expect(dead_code, reason = "only Linux programs end in this way")
    )]
    Unsupported(String),
}

impl fmt::Display for End {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exited(code) => write!(f, "exited with code {code}"),
            Self::Failed(why) => write!(f, "failed: {why}"),
            Self::Unsupported(why) => write!(f, "cannot be simulated: {why}"),
        }
    }
}

impl std::error::Error for End {}

impl From<Limit> for End {
    fn from(limit: Limit) -> Self {
        Self::Failed(limit.to_string())
    }
}

impl From<sim_os::Limit> for End {
    fn from(limit: sim_os::Limit) -> Self {
        Self::Failed(limit.to_string())
    }
}
