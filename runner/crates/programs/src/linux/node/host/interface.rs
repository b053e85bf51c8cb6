//! What a host and the simulated node that owns it exchange in each step.

use sim_core::files::FileOperation;
use sim_core::report::Evidence;
use sim_core::{NodeId, RequestId};
use sim_os::SyncTicket;
use sim_os::net::Packet;

use super::ActionRun;
use crate::linux::node::test_schedule::Test;
use crate::workloads::message::Request;

/// A command or external event for the host to handle.
pub(in crate::linux::node) enum HostInput {
    /// Run the set-up script, and then start the server.
    SetUp,
    Start,
    /// Kill the client, and ask the server to shut down.
    Stop,
    /// Make all files durable.
    SyncAll,
    Timer,
    Packet(NodeId, Packet),
    Request(RequestId, Request),
    Action(ActionRun),
    /// Start a test command.
    Test(Test),
    Synced {
        ticket: SyncTicket,
        is_durable: bool,
    },
}

/// An output of the host, such as a packet, a disk write or a log line, which the caller passes on to the simulation.
pub(in crate::linux::node) enum HostOutput {
    Send(NodeId, Packet),
    Write(FileOperation),
    Sync(SyncTicket),
    Reply(RequestId, Request),
    ServerLog(String),
    ClientLog(String),
    ActionLog(String),
    TestLog(String),
    AssertionFailed(Evidence),
    Reached(&'static str),
    Role(&'static str),
    /// The server exited unexpectedly. Contains a description.
    Exited(String),
    /// One of the server's child processes crashed. Contains a description.
    ChildCrashed(String),
}
