//! The rules by which a run is ended and weighed.
//!
//! The compiler derives them from the scenario once. Code that runs or weighs reads only them, and never asks how the
//! scenario was spelled. Another text with the same rules, such as the standalone scenario of a seed, therefore gets the same
//! results.

use std::collections::BTreeSet;

use sim_core::internal::fault::FaultCategory;
use sim_core::{Duration, Time};

use crate::model::ending::EndingRules;

/// What a run has to show, and how it is measured.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunRules {
    /// The evidence that a pass needs.
    pub evidence: EvidenceRules,
    /// What the ending does, or `None` if the run stops at its scheduled end.
    pub ending: Option<EndingRules>,
    /// If set, the facts only cover the workload from this time on, and include the recovery from the last fault.
    pub facts_from: Option<Time>,
    /// The faults that must occur.
    pub faults: RequiredFaults,
}

/// The evidence that a pass needs.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EvidenceRules {
    /// How much work the system must have done.
    pub work: RequiredWork,
    /// Whether some request must be answered. An operator's action may outlast its timeout, and has evidence of its own.
    pub needs_reply: bool,
    /// Whether the nodes must communicate. Only faults that the user has written can isolate them on purpose.
    pub needs_messages: bool,
    /// Whether the programs' assertions and log patterns must be reached. In a table, another row can reach them.
    pub needs_coverage: bool,
    /// Whether the run has a race, and so may pass after any rebuild unless its variations run too.
    pub needs_variations: bool,
    /// Whether seeds take turns at giving each interruption of a program a control run.
    pub samples_control_runs: bool,
}

/// How much work a system must have done in order to pass.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequiredWork {
    /// The system may be idle or stuck.
    Nothing,
    /// Programs must have worked, but requests may fail. A script or a schedule describes one particular run, whose
    /// requests may well be meant to.
    OfPrograms,
    /// The requests and messages must also show that the system worked.
    Everything,
}

/// The faults that must occur. A drawn fault need not, because a run can end before its trigger fires.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RequiredFaults {
    /// How many entries of `faults` these are, counted from the first.
    pub(crate) entries: usize,
    /// The kinds of those faults that a sweep must have counted.
    pub kinds: Vec<FaultCategory>,
    /// The number of triggered faults among them. These precede the others in the environment.
    pub triggers: usize,
    /// How many lines of the script must take effect, counted from the first.
    pub(crate) script_lines: usize,
    /// The actions among them that must succeed in some run.
    pub actions: BTreeSet<&'static str>,
    /// Whether it only takes a remark if a trigger, an action or a scheduled decision never takes effect.
    pub are_optional: bool,
}

/// A time limit of `swarm: all` that neither the scenario nor the fault model has chosen.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DefaultLimit {
    /// The property that has the limit.
    pub property: &'static str,
    /// The limit.
    pub length: Duration,
    /// What would allow more time. This is never empty.
    pub settings: Vec<LimitSetting>,
}

/// A way to choose a time limit, with a suggested value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LimitSetting {
    /// The fault model's `settles_within`.
    Settling(Duration),
    /// The fault model's `recovers_within`.
    Recovery(Duration),
    /// The fault model's `answers_within`.
    Timeout(Duration),
    /// The scenario's `expect.eventually`, because the user of a program does not write its fault model.
    Expectation(Duration),
}

impl RunRules {
    /// Names the first part in which two sets of rules differ.
    #[must_use]
    pub fn difference(&self, other: &Self) -> Option<&'static str> {
        let Self { evidence, ending, facts_from, faults } = self;
        let parts = [
            (*evidence == other.evidence, "evidence"),
            (*ending == other.ending, "the ending"),
            (*facts_from == other.facts_from, "the facts"),
            (*faults == other.faults, "required faults"),
        ];
        parts.into_iter().find(|(is_same, _)| !is_same).map(|(_, name)| name)
    }
}
