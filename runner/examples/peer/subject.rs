//! The parts that handlers, async nodes and services share: the message, the settings, the counts, and the subject that
//! lets a scenario name a workload.

use std::cell::Cell;
use std::marker::PhantomData;

use serde::Deserialize;
use sim_core::client::NoClient;
use sim_core::subject::{Flaw, Point, Property, Subject};
use sim_core::{Protocol, Time};

/// The 32 bytes that every workload sends.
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

/// The settings in a scenario.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    /// The number of messages, if the workload ends by itself.
    pub(crate) messages: u64,
}

/// Counts that only the nodes know.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct NodeCounts {
    /// Timers that were reset while they were pending.
    pub(crate) resets: u64,
    /// When the last message arrived.
    pub(crate) last: Time,
}

thread_local! {
    static SEEN: Cell<NodeCounts> = const { Cell::new(NodeCounts { resets: 0, last: Time::ZERO }) };
}

impl NodeCounts {
    /// The counts of all nodes that were dropped since the last call.
    pub(crate) fn take() -> Self {
        SEEN.take()
    }
}

/// The counts of one node, which are added to those of the others when it is dropped.
#[derive(Default, Debug)]
pub(crate) struct Tally(pub(crate) NodeCounts);

impl Drop for Tally {
    fn drop(&mut self) {
        let (sum, own) = (SEEN.get(), self.0);
        SEEN.set(NodeCounts { resets: sum.resets + own.resets, last: sum.last.max(own.last) });
    }
}

/// A protocol with its name in scenarios.
pub(crate) trait NamedProtocol: Protocol<Config = Config> {
    const NAME: &'static str;
    const MESSAGES: &'static [&'static str] = &["Ping", "Append", "Reply"];
}

/// A workload as a subject, without clients.
pub(crate) struct WorkloadSubject<P>(PhantomData<P>);

impl<P: NamedProtocol> Subject for WorkloadSubject<P> {
    type Protocol = P;
    type Client = NoClient;

    const NAME: &'static str = P::NAME;
    const PROMISE: &'static str = "nothing";
    const MESSAGES: &'static [&'static str] = P::MESSAGES;
    const ROLES: &'static [&'static str] = &["node"];
    const POINTS: &'static [Point] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[];
    const FLAWS: &'static [Flaw] = &[];
}
