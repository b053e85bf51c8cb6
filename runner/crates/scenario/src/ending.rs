//! The settings for the *ending*, in which a run shows that the system still works and still has its data.

use std::collections::BTreeMap;

use sim_core::check::builtin;
use sim_core::{Duration, NodeId};
use sim_yaml::{Node, document, list, map, scalar};

use crate::read::yaml;
use crate::{CompiledScenario, NodeKind, ScenarioSource};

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

/// What a scenario says about the endings of its runs.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct EndingSettings {
    /// Whether the scenario has `run.ending`, which gives an ending even to runs that could go without one.
    pub is_written: bool,
    /// Whether the scenario lists a property of the ending. Then every run that reaches its scheduled end has one.
    pub is_listed: bool,
    /// Whether runs have no ending, because `run.ending.enabled` is `false`.
    pub is_disabled: bool,
    /// Whether a lost write, or a stuck Linux program, is a violation even if its property is not listed. This follows from
    /// `swarm: all`, `reply`, `stays_up` or `run.ending.strict`.
    pub is_strict: bool,
    /// Whether the scenario has `run.ending.strict: false`, which overrides `swarm: all`, `reply` and `stays_up`.
    pub(crate) is_lenient: bool,
    /// Whether the scenario has `not durable`.
    pub allows_data_loss: bool,
    /// Whether the nodes are programs that receive no requests, apart from operators' actions. Only the ending can detect a
    /// hang in such a program.
    pub has_programs_without_requests: bool,
    /// Whether the nodes are programs that receive their requests through a `client`.
    pub has_real_servers: bool,
    /// Whether the scenario has `clients.mix`.
    pub(crate) has_mix: bool,
    /// Whether the script has a request that can change the membership.
    pub scripts_membership_change: bool,
    /// The settings with which the scenario switches off a check, whether of the ending or not.
    pub disabled_checks: Vec<String>,
    /// How long the ending keeps sending a request that fails. The default is the limit of `reply`, or else the fault
    /// model's recovery time, plus the start-up time. For a program with a `done` or `progress` line, it also includes the length of
    /// the run. A compiled scenario always has a value.
    pub limit: Option<Duration>,
    /// The start-up time, if the scenario or its fault model has one.
    pub startup: Option<Duration>,
    /// The nodes that are enough to serve requests, if the scenario overrides the fault model.
    pub needs: Option<NeededNodes>,
    /// The value of `run.ending.served_by`. A swarm of Linux programs with requests always has one, which is empty unless its
    /// start-up has been measured.
    pub served_by: Option<ServedBy>,
    /// The nodes that need not respond.
    pub ignore: Vec<NodeId>,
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

impl CompiledScenario {
    /// Returns what the nodes are.
    pub const fn kind(&self) -> NodeKind {
        self.config_usage.kind
    }

    /// Whether any run can have an ending. Those that `run.until` cuts short never do, and the safety runs of
    /// in-process nodes only do if it [is listed](EndingSettings::is_listed).
    pub fn has_ending(&self) -> bool {
        let EndingSettings { is_disabled, is_listed, is_written, .. } = self.ending;
        // Such a scenario is meant to show a failure, so its system need not work.
        let is_lesson = !self.outline.expect.violated.is_empty();
        let is_needed = !self.is_evidence_optional || self.kind().programs().has_awaited_test;
        !is_disabled && (is_listed || (is_needed && (is_written || !is_lesson)))
    }

    /// Whether being stuck is a violation even if `still_works` is not listed. The default limit may be too short for a
    /// Linux program, so its scenario has to ask for that.
    pub const fn forbids_being_stuck(&self) -> bool {
        self.ending.is_strict || !(self.ending.is_lenient || self.kind().is_linux())
    }

    /// Whether the ending may send requests from the mix. A program need only implement those of its script, so a scenario
    /// with scripted clients has to ask for others.
    pub const fn draws_requests_in_ending(&self) -> bool {
        let EndingSettings { is_written, is_listed, has_real_servers, has_mix, .. } = self.ending;
        // Real servers keep `run.ending` when they are shrunk, so it says nothing about their requests.
        let is_wanted = is_listed || has_mix || is_written && !has_real_servers;
        let is_program = !matches!(self.kind(), NodeKind::InProcess);
        (self.asks.is_empty() || !is_program || is_wanted)
            && !self.ending.has_programs_without_requests
    }

    /// Returns a `run.ending` that keeps the ending the same when `swarm`, `expect` or the workload is rewritten, or
    /// `None` if there is no ending.
    pub fn ending_section(&self) -> Option<Node> {
        self.ending_section_for(self.outline.world.nodes)
    }

    /// Returns the [`ending_section`](Self::ending_section) of a seed that has drawn a cluster of `size` nodes.
    pub(crate) fn ending_section_for(&self, size: u32) -> Option<Node> {
        let EndingSettings {
            is_strict, is_lenient, limit, startup, needs, ignore, served_by, ..
        } = &self.ending;
        let names = |nodes: &[NodeId]| {
            let present = nodes.iter().filter(|node| node.0 < size);
            list(present.map(|node| scalar(self.outline.names.node(*node))).collect())
        };
        let served_by = served_by
            .as_ref()
            .map(|entries| map(entries.iter().map(|(name, nodes)| (*name, names(nodes)))));
        let needs = needs.as_ref().map(|needs| match needs {
            NeededNodes::All => scalar("all"),
            NeededNodes::Majority => scalar("majority"),
            NeededNodes::AtLeast(count) => scalar(count.to_string()),
            NeededNodes::Nodes(nodes) => names(nodes),
        });
        let entries = [
            ("limit", limit.map(|time| scalar(time.to_string()))),
            ("needs", needs),
            ("ignore", (!ignore.is_empty()).then(|| names(ignore))),
            ("served_by", served_by),
            ("startup", startup.map(|time| scalar(time.to_string()))),
            ("strict", (*is_strict || *is_lenient).then(|| scalar(is_strict.to_string()))),
        ];
        let entries = entries.into_iter().filter_map(|(key, value)| Some((key, value?)));
        self.has_ending().then(|| map(entries))
    }
}

/// Returns the `run.ending` of a scenario whose runs stop at their scheduled end.
pub fn disabled_section() -> Node {
    map([("enabled", scalar("false"))])
}

impl ScenarioSource {
    /// Returns the scenario with its ending disabled.
    #[doc(hidden)]
    pub fn without_ending(&self) -> Self {
        // Any errors are reported when the scenario is compiled.
        let Ok(mut tree) = yaml::parse(&self.text) else { return self.clone() };
        let run = tree.get("run").filter(|run| !run.entries().is_empty());
        let mut run = run.cloned().unwrap_or_else(|| map([]));
        run.set("ending", Some(disabled_section()));
        tree.set("run", Some(run));
        Self { text: document(tree.entries()), ..self.clone() }
    }
}
