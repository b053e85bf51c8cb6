//! The interface through which a simulated node controls a running WASI or Linux program.

use std::fmt;

use sim_core::{Duration, Time};
use sim_os::{Effect, SyncTicket};

use crate::common::log::LogExcerpt;
use crate::maelstrom::limits::WasmLimit;

/// A program that has been started.
pub(crate) trait RunningProgram: fmt::Debug {
    /// Sets the node's clocks at the start of a step. The wall clock shows `wall` less `wall_deficit`.
    fn set_clocks(&mut self, monotonic: Time, wall: Time, wall_deficit: Duration);

    /// Appends a line to the program's standard input.
    fn push_input(&mut self, line: &str);

    /// Tells the program whether the disk sync that it requested with [`Effect::Barrier`] succeeded.
    fn complete_sync(&mut self, ticket: SyncTicket, is_durable: bool);

    /// Runs the program until it blocks or terminates. Returns `None` if it blocked, and otherwise how it terminated.
    /// This method must not be called again after the program has terminated.
    fn run(&mut self) -> Option<Termination>;

    /// Removes and returns the effects that the program has produced since this method was last called.
    fn take_effects(&mut self) -> Vec<Effect>;

    /// Returns the time at which the program must next run if it receives no input, or `None` if it is blocked without
    /// a timeout.
    fn deadline(&self) -> Option<Time>;

    /// Whether a jump of the wall clock would change that deadline.
    fn awaits_date(&self) -> bool {
        false
    }

    /// Removes and returns the system calls that were declined, or `None` if this kind of program has no such calls.
    fn take_declined_calls(&mut self) -> Option<Vec<String>> {
        None
    }

    /// Ends the program while its machine stays up.
    fn kill(&mut self) {}

    /// Returns an excerpt of the program's log to include in a failure message.
    fn log(&mut self) -> LogExcerpt;

    /// Returns where the program was when it failed, as lines to append to a message.
    fn stack(&self) -> &str {
        ""
    }
}

/// How a program terminated.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Termination {
    Exited(u32),
    Failed(String),
    /// The program needs more of a resource than the simulator provides. It may still be correct.
    OverCapacity(String),
    /// The program did something that the simulator does not support. This does not mean that the program has a bug.
    Unsupported(String),
}

impl fmt::Display for Termination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exited(code) => write!(f, "exited with code {code}"),
            Self::Failed(why) => write!(f, "failed: {why}"),
            Self::OverCapacity(why) | Self::Unsupported(why) => {
                write!(f, "cannot be simulated: {why}")
            }
        }
    }
}

impl std::error::Error for Termination {}

impl From<WasmLimit> for Termination {
    fn from(limit: WasmLimit) -> Self {
        match limit {
            WasmLimit::Memory => Self::OverCapacity(limit.to_string()),
            // These detect an endless loop or recursion, which would also stop the node on a real machine.
            WasmLimit::Instructions | WasmLimit::Calls | WasmLimit::Yields | WasmLimit::Stack => {
                Self::Failed(limit.to_string())
            }
        }
    }
}

impl From<sim_os::ResourceLimit> for Termination {
    fn from(limit: sim_os::ResourceLimit) -> Self {
        Self::OverCapacity(limit.to_string())
    }
}
