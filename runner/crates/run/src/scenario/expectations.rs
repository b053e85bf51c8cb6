//! What a scenario asks of a sweep. This is all that a verdict needs to know about the scenario.

use std::collections::BTreeSet;

use sim_core::Duration;
use sim_core::internal::fault::FaultCategory;
use sim_scenario::vocabulary::ProtocolVocabulary;
use sim_scenario::{CoverageThreshold, RunKinds};

use crate::evidence::{EvidenceRule, MessageRule};
use crate::measures::measure::MeasuredQuantity;
use crate::scenario::fault_windows::FaultWindow;

/// What a scenario expects of its runs: the properties to check, the coverage points to reach and the quantities to
/// measure. Also holds the names that the scenario's protocol defines.
#[derive(Clone, Default, Debug)]
pub struct Expectations {
    /// Properties that must hold in every run.
    pub always: Vec<&'static str>,
    /// Liveness properties, each with its time limit after the last fault.
    pub eventually: Vec<(&'static str, Duration)>,
    /// Coverage points that at least one run must reach.
    pub sometimes: Vec<&'static str>,
    /// Coverage points that a minimum number or percentage of runs must reach.
    pub often: Vec<(&'static str, CoverageThreshold)>,
    /// Properties that at least one run must violate. Only scenarios that are meant to demonstrate a failure list any.
    pub violated: Vec<&'static str>,
    /// The number of seeds that must have run before a missed coverage point counts as a failure.
    pub enough_seeds: u64,
    /// Whether the scenario has clients.
    pub has_clients: bool,
    /// The number of scripted operations that have an expected result.
    pub scripted: u64,
    /// The kinds of faults that the scenario schedules or can generate.
    pub planned: Vec<FaultCategory>,
    /// The quantities to measure.
    pub measures: Vec<MeasuredQuantity>,
    /// The names of the protocol's roles, messages, timers and other features.
    pub words: ProtocolVocabulary,
    /// The line number and description of each entry in the scenario's `schedule` section.
    pub schedule: Vec<(usize, String)>,
    /// The line number and description of each conditional fault (a fault with `when`) in the scenario.
    pub triggers: Vec<(usize, String)>,
}

/// The other details of a scenario that affect the verdict.
#[derive(Clone, Default, Debug)]
pub struct VerdictContext {
    /// The properties that `always: all` includes, but that cannot be checked because the scenario has no requests.
    pub inapplicable: Vec<&'static str>,
    /// Warnings about scenario settings that were ignored or replaced, followed by warnings from the runs so far.
    pub warnings: Vec<String>,
    /// The kind of each fault that is scheduled for a fixed time.
    pub scheduled: Vec<FaultCategory>,
    /// The written faults that a request could meet.
    pub fault_windows: Vec<FaultWindow>,
    /// The scripted actions that must succeed in some run.
    pub required_actions: Vec<&'static str>,
    /// Whether a run ends early when it reaches a certain coverage point (`run.until`).
    pub may_end_early: bool,
    /// Whether nodes that never get any input have done no work. A program can do its work as it starts.
    pub awaits_requests: bool,
    /// Whether only some seeds check liveness.
    pub samples_liveness: bool,
    /// Which seeds have each kind of run.
    pub run_kinds: RunKinds,
    /// Whether the swarm sends the administrative requests that some liveness properties are about.
    pub tests_administration: bool,
    /// Whether a sweep can pass even if a scheduled decision is never applied, or a conditional fault is never
    /// triggered.
    pub is_schedule_optional: bool,
    /// The evidence that the properties of histories need, or `None` if the scenario is exempt.
    pub evidence: Option<EvidenceRule>,
    /// Whether an assertion of a program that must be reached, and was not, prevents a pass.
    pub requires_assertions: bool,
    /// Whether another sweep may reach an assertion instead, as another row of `faults: each` can.
    pub shares_assertions: bool,
    /// Whether the scenario is a shrunk race, and no variations will follow its own seeds.
    pub is_race_without_variations: bool,
    /// Whether the nodes must communicate.
    pub messages: MessageRule,
    /// The settings with which the scenario switches off a check.
    pub disabled_checks: Vec<String>,
    /// The entries of `expect.may_lose`.
    pub exemptions: Vec<String>,
    /// The quantities whose value for a sweep is the maximum over its runs.
    pub maximised: Vec<&'static str>,
    /// The names of the nodes.
    pub nodes: BTreeSet<String>,
}
