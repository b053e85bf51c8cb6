//! The settings for the *ending*, in which a run shows that the system still works and still has its data.

use std::collections::BTreeMap;

use sim_core::internal::check::builtin;
use sim_core::{Duration, NodeId};
use sim_yaml::{Node, map, scalar};

use super::node_kind::NodeKind;

/// The name and description of each property that the ending checks.
pub const PROPERTIES: [[&str; 2]; 2] = [
    [builtin::STILL_WORKS, "every node and kind of request works at the end of a run"],
    [builtin::DURABLE, "no acknowledged write is lost at the end of a run"],
];

/// The invariant that no server ends by itself. It makes the ending strict.
pub const STAYS_UP: &str = "stays_up";

/// Whether `name` is one of [`PROPERTIES`].
pub fn is_ending_property(name: &str) -> bool {
    PROPERTIES.iter().any(|[known, _]| *known == name)
}

/// Whether an entry of `expect.always` is `not durable`.
pub fn is_not_durable(entry: &str) -> bool {
    entry.strip_prefix("not ").map(str::trim) == Some(builtin::DURABLE)
}

/// The nodes that serve each operation, whatever their roles. No role can explain why such a node rejects such a request.
pub type ServedBy = BTreeMap<&'static str, Vec<NodeId>>;

/// What the ending of a run does.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EndingRules {
    /// Whether the scenario lists the built-in property `durable`.
    pub lists_durable: bool,
    /// Whether the scenario lists the built-in property `still_works`.
    pub lists_still_works: bool,
    /// Whether the ending only checks the properties that are listed, and waits for a test.
    pub is_only_listed: bool,
    /// Which problems are violations although their property is not listed.
    pub strictness: Strictness,
    /// Whether the scenario has `not durable`.
    pub allows_data_loss: bool,
    /// Whether the ending may send requests from the mix.
    pub generates_requests: bool,
    /// Whether the nodes are programs that receive no requests, apart from operators' actions. Only the ending can detect a
    /// hang in such a program.
    pub awaits_programs: bool,
    /// Whether the script has a request that can change the membership.
    pub scripts_membership_change: bool,
    /// How long the ending keeps sending a request that fails. The default is the limit of `reply`, or else the fault
    /// model's recovery time, plus the start-up time. For a program with a `done` or `progress` line, it also includes the length of
    /// the run.
    pub limit: Duration,
    /// The nodes that are enough to serve requests, if the scenario overrides the fault model.
    pub needs: Option<NeededNodes>,
    /// The value of `run.ending.served_by`. A swarm of Linux programs with requests always has one, which is empty unless its
    /// start-up has been measured.
    pub served_by: Option<ServedBy>,
    /// The nodes that need not respond.
    pub ignore: Vec<NodeId>,
}

impl EndingRules {
    /// Whether the scenario lists a property of the ending.
    #[must_use]
    pub const fn is_listed(&self) -> bool {
        self.lists_durable || self.lists_still_works
    }

    /// Whether the ending has anything to check or to wait for.
    pub(crate) fn has_task(&self, kind: NodeKind) -> bool {
        !self.is_only_listed || self.is_listed() || kind.programs().has_awaited_test
    }
}

/// Which problems of the ending are violations although their property is not listed. The others make a run inconclusive.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Strictness {
    /// All of them. This follows from `swarm: all`, `reply`, `stays_up` or `run.ending.strict: true`.
    Strict,
    /// All but a stuck Linux program, for which the default limit may be too short, and a stuck cluster that lacks a role.
    Usual,
    /// None of them, because the scenario has `run.ending.strict: false`.
    Lenient,
}

/// The value of `run.ending.needs`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum NeededNodes {
    /// Every node.
    All,
    /// Any set of more than half of the nodes.
    Majority,
    /// Any set of this many nodes.
    AtLeast(u32),
    /// These nodes.
    Nodes(Vec<NodeId>),
}

/// Returns the `run.ending` of a scenario whose runs stop at their scheduled end.
pub fn disabled_section() -> Node {
    map([("enabled", scalar("false"))])
}
