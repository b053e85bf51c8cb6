//! Code shared by the handler-based, async and service versions of the workloads. It defines the message type, the
//! settings, the statistics, and the `Subject` that makes a workload available to scenarios.

use std::cell::Cell;
use std::marker::PhantomData;

use serde::Deserialize;
use sim_core::client::NoClient;
use sim_core::subject::{CoveragePoint, Flaw, Property, Subject};
use sim_core::{Protocol, Time};

/// The 32-byte message that all workloads use.
#[derive(Clone, Copy, Hash, Debug)]
pub(crate) struct Message {
    pub(crate) kind: u64,
    pub(crate) term: u64,
    pub(crate) seq: u64,
    pub(crate) body: u64,
}

pub(crate) const PING: u64 = 0;
pub(crate) const APPEND: u64 = 1;
pub(crate) const REPLY: u64 = 2;

impl Message {
    pub(crate) const fn new(kind: u64, seq: u64) -> Self {
        Self { kind, term: 7, seq, body: seq ^ 0x5555 }
    }
}

/// The settings that a scenario can specify under `config:`.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    /// The number of messages to send, for workloads that stop after a fixed number.
    pub(crate) messages: u64,
}

/// Statistics that the nodes collect themselves, because the simulator does not track them.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct NodeCounters {
    /// The number of times that a timer was reset before it fired.
    pub(crate) resets: u64,
    /// When the last message arrived.
    pub(crate) last: Time,
}

thread_local! {
    static SEEN: Cell<NodeCounters> = const { Cell::new(NodeCounters { resets: 0, last: Time::ZERO }) };
}

impl NodeCounters {
    /// Returns the combined statistics of all nodes that have been dropped since the last call, and resets the totals.
    pub(crate) fn take() -> Self {
        SEEN.take()
    }
}

/// One node's statistics. They are added to the thread-local totals when this value is dropped.
#[derive(Default, Debug)]
pub(crate) struct NodeCountersGuard(pub(crate) NodeCounters);

impl Drop for NodeCountersGuard {
    fn drop(&mut self) {
        let (sum, own) = (SEEN.get(), self.0);
        SEEN.set(NodeCounters { resets: sum.resets + own.resets, last: sum.last.max(own.last) });
    }
}

/// A protocol that scenarios can refer to by name.
pub(crate) trait NamedProtocol: Protocol<Config = Config> {
    const NAME: &'static str;
    const MESSAGES: &'static [&'static str] = &["Ping", "Append", "Reply"];
}

/// Implements `Subject` for the workload `P`, so that scenarios can run it. The workload has no clients.
pub(crate) struct WorkloadSubject<P>(PhantomData<P>);

impl<P: NamedProtocol> Subject for WorkloadSubject<P> {
    type Protocol = P;
    type Client = NoClient;

    const NAME: &'static str = P::NAME;
    const GUARANTEE: &'static str = "nothing";
    const MESSAGES: &'static [&'static str] = P::MESSAGES;
    const ROLES: &'static [&'static str] = &["node"];
    const POINTS: &'static [CoveragePoint] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[];
    const FLAWS: &'static [Flaw] = &[];
}
