//! The names that a protocol makes available to scenarios and reports.

use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::check::builtin;
use sim_core::internal::engine::{PropertyKind, ProtocolMetadata};
use sim_core::subject::{CoveragePoint, Subject};

use crate::model::ending;

/// The name and description of each quantity that can be measured for any protocol.
pub const COMMON: [[&str; 2]; 5] = [
    [LATENCY, "time from a request to its reply"],
    [MESSAGES, "messages between nodes per answered request"],
    [ROUND_TRIPS, "sequential message round trips needed to answer a request"],
    [ANSWERED, "the share of requests with a reply, even one that reports a failure"],
    [
        STALENESS,
        "time since the value returned by a read was overwritten; zero if the read \
         returned the latest value",
    ],
];

/// The quantities that are the columns of a table of single faults. A coverage point of the same name takes precedence.
pub const FACTS: [[&str; 2]; 3] = [
    [SUCCEEDED, "the share of requests that succeeded, of those that ended"],
    [
        LONGEST_OUTAGE,
        "the longest period in any run with pending or failing requests and no success",
    ],
    [RECOVERY, "the longest time in any run from the end of its faults until the service resumed"],
];

/// The name of the built-in metric that measures the fraction of requests that succeeded.
pub const SUCCEEDED: &str = "succeeded";
/// The name of the built-in metric that measures the longest outage of each run.
pub const LONGEST_OUTAGE: &str = "longest_outage";
/// The name of the built-in metric that measures the time from the end of a run's faults until its service resumed.
pub const RECOVERY: &str = "recovery";
/// The name of the built-in metric that measures the time from a request to its reply.
pub const LATENCY: &str = "latency";
/// The name of the built-in metric that counts the messages sent between nodes per answered request.
pub const MESSAGES: &str = "messages_per_request";
/// The name of the built-in metric that counts the sequential round trips needed to answer a request.
pub const ROUND_TRIPS: &str = "round_trips";
/// The name of the built-in metric that measures the fraction of requests that were answered.
pub const ANSWERED: &str = "answered";
/// The name of the built-in metric that measures how stale a read is, meaning the time since the value it returned was
/// overwritten.
pub const STALENESS: &str = "staleness";

/// Whether `name` refers to one of [`FACTS`], and not to something that the protocol declares.
pub fn is_fact(name: &str, metadata: &ProtocolMetadata) -> bool {
    FACTS.iter().any(|[fact, _]| *fact == name)
        && metadata.points.iter().all(|point| point.name != name)
        && metadata.quantities.iter().all(|quantity| quantity.name != name)
}

/// The names that a scenario can use with a protocol: its roles, messages, properties and so on, including built-in
/// ones.
#[derive(Clone, Default, Debug)]
pub struct ProtocolVocabulary {
    /// The name of the protocol.
    pub protocol: &'static str,
    /// The roles that a node can have, such as `leader`.
    pub roles: &'static [&'static str],
    /// The message type names, indexed by message kind.
    pub messages: &'static [&'static str],
    /// The names of timers; empty if the protocol does not list them.
    pub timers: &'static [&'static str],
    /// Whether the protocol can write to its disk.
    pub has_disk: bool,
    /// The names of the client operations, starting with the operations that the default workload uses.
    pub operations: &'static [&'static str],
    /// The number of operations in the default workload.
    pub usual_operations: usize,
    /// The names of the coverage points, which mark interesting branches in the protocol's code.
    pub points: Vec<&'static str>,
    /// The measurable quantities, not including coverage points.
    pub quantities: Vec<&'static str>,
    /// The `buggify` sites, where the protocol can take a legal but unlikely path.
    pub sites: Vec<&'static str>,
    /// The ways in which a Byzantine node can forge messages or replies.
    pub forgeries: Vec<ByzantineBehaviour>,
    /// The adversarial message schedulers.
    pub schedulers: Vec<&'static str>,
    /// The names of the known bugs that a scenario can switch on with `config.flaw`.
    pub flaws: Vec<&'static str>,
    /// The names of the safety properties, which can be listed under `expect.always`.
    pub always: Vec<&'static str>,
    /// The names of the liveness properties, which can be listed under `expect.eventually`.
    pub eventually: Vec<&'static str>,
}

/// The built-in properties that are checked in every run, even if the scenario does not list them.
pub(crate) const ALWAYS_CHECKED: [&str; 3] =
    [builtin::NO_PANIC, builtin::NO_RUNAWAY, builtin::SCRIPT];

/// The name and description of the built-in invariant that is only checked if a scenario names it.
pub const STATE_IS_RESTORED: [&str; 2] = [
    builtin::STATE_IS_RESTORED,
    "whenever a state machine sends anything, its records are synced and `restore` would rebuild its state",
];

impl ProtocolVocabulary {
    /// Returns the vocabulary of protocol `S`.
    #[must_use]
    pub fn of<S: Subject>() -> Self {
        Self::new(&ProtocolMetadata::of::<S>())
    }

    /// The safety properties that the protocol itself defines, which precede the built-in ones in `always`.
    pub(crate) fn own_invariants(&self) -> &[&'static str] {
        let first_built_in = self.always.iter().rposition(|name| *name == ALWAYS_CHECKED[0]);
        &self.always[..first_built_in.unwrap_or(self.always.len())]
    }

    /// Whether `name` refers to a property of the ending. A protocol's own property of that name takes precedence.
    pub fn is_ending_property(&self, name: &str) -> bool {
        ending::is_ending_property(name) && self.is_built_in(name)
    }

    /// Whether `name` refers to a built-in safety property, and not to one of the protocol's own.
    pub(crate) fn is_built_in(&self, name: &str) -> bool {
        self.always[self.own_invariants().len()..].contains(&name)
    }

    /// Returns the vocabulary of the protocol that `metadata` describes.
    pub fn new(metadata: &ProtocolMetadata) -> Self {
        let (mut always, mut eventually) = (Vec::new(), Vec::new());
        for property in &metadata.properties {
            match property.kind {
                PropertyKind::Eventually => eventually.push(property.name),
                PropertyKind::EachStep | PropertyKind::History => always.push(property.name),
            }
        }
        always.extend(ALWAYS_CHECKED);
        let is_free = |name: &&str| metadata.properties.iter().all(|own| own.name != *name);
        always.extend(ending::PROPERTIES.map(|[name, _]| name).into_iter().filter(is_free));
        always.extend(Some(builtin::STATE_IS_RESTORED).filter(is_free));
        eventually.push(builtin::REPLY);
        let names = |points: &[CoveragePoint]| points.iter().map(|point| point.name).collect();
        let own = metadata.quantities.iter().map(|quantity| quantity.name);
        let free_facts = FACTS.map(|[name, _]| name).into_iter().filter(|it| is_fact(it, metadata));
        Self {
            protocol: metadata.name,
            roles: metadata.roles,
            messages: metadata.messages,
            timers: metadata.timers,
            has_disk: metadata.has_disk,
            operations: metadata.operations,
            usual_operations: metadata.usual_operations,
            points: names(metadata.points),
            quantities: own.chain(COMMON.map(|[name, _]| name)).chain(free_facts).collect(),
            sites: names(metadata.sites),
            forgeries: metadata.forging_behaviours(),
            schedulers: metadata.schedulers.iter().map(|[name, _]| *name).collect(),
            flaws: metadata.flaws.iter().map(|flaw| flaw.name).collect(),
            always,
            eventually,
        }
    }
}
