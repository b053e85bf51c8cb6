//! The error messages for calls that bypass the simulation, each with a suggested fix.

use std::fmt;

use sim_core::internal::report::Warning;

use super::caller::caller;

pub(super) const UNDETECTED: &str = "real files, sockets and threads are not detected on this platform: \
     run the simulation on Linux with glibc to check for them";

pub(super) const REAL_TOKIO: &str = "it uses the real tokio: either it uses `UnixDatagram` or `AsyncFd`, \
     which are not simulated, or Cargo has linked a crate to the wrong tokio. Run `cargo update -p NAME` \
     for each crate other than sim-tokio that `cargo tree --depth 1 -i tokio@1.55.1` lists";

/// The kinds of calls with which a service can bypass the simulation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum SimulationEscapeKind {
    File,
    SimulatedFile,
    Listener,
    Socket,
    Thread,
    Process,
    Blocking,
    Exit,
    FatalExit,
}

impl SimulationEscapeKind {
    /// Creates a warning that names the calling crate, the node and the offending call, and suggests a fix.
    pub(super) fn describe(self, node: &str, call: fmt::Arguments<'_>) -> Warning {
        let caller = caller();
        let topic = format!("{self:?} by {caller}");
        let (action, fix) = match self {
            Self::File => (
                "writes to the real disk",
                "Use `tokio::fs`, or `sim_tokio::escape::allow_path` for a log",
            ),
            Self::SimulatedFile => (
                "looks for its simulated files on the real disk",
                "Use `tokio::fs`, or `sim_tokio::escape::allow_path` if you mean the real file",
            ),
            Self::Listener => ("opens a real port", "Use `tokio::net`"),
            Self::Socket => ("uses a real socket", "Use `tokio::net`"),
            Self::Thread => ("starts a thread", "Use `tokio::spawn` and `tokio::time`"),
            Self::Process => ("starts a process", "Do that work in a task"),
            Self::Blocking => (
                "blocks the thread that runs all nodes",
                "Use `.await` with `tokio::sync` or `tokio::time`, also in place of `spawn_blocking`",
            ),
            Self::FatalExit => {
                ("exits where its task cannot be unwound", "Return an error instead")
            }
            Self::Exit => {
                let text = format!(
                    "{caller} exits: node {node} called {call}, and stayed down unless the scenario restarted it"
                );
                return Warning::new(topic, text);
            }
        };
        let text = format!(
            "{caller} {action}: node {node} called {call}. {fix}, or run the service as a Linux executable"
        );
        Warning::new(topic, text)
    }
}
