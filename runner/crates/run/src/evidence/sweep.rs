//! Collects evidence from simulated runs.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim_core::check::Verified;
use sim_core::client::ErrorReply;
use sim_core::internal::engine::{OperationView, Simulator};

use super::{EvidenceGap, RequestCounts, RequestEnd, RequestEvidence};
use crate::evidence::assertions::AssertionTallies;

/// What follows if no message between nodes is delivered in a whole sweep.
#[derive(Clone, Copy, Default, Debug)]
pub enum MessageRule {
    /// Nothing.
    #[default]
    Exempt,
    /// A pass mentions it. A scenario with fixed faults may isolate its nodes on purpose.
    Expected,
    /// The sweep is inconclusive.
    Required,
}

/// The evidence that a scenario needs in order to pass.
#[derive(Clone, Debug)]
pub struct EvidenceRule {
    /// The properties that count as not checked if evidence is missing.
    pub properties: Vec<&'static str>,
    /// The kinds of requests that the protocol may refuse or leave unanswered.
    pub(crate) unanswered: Vec<&'static str>,
}

/// The evidence of one or more runs.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(default)]
pub struct SweepEvidence {
    pub(super) runs: u64,
    /// How the requests of each kind ended.
    pub requests: RequestEvidence,
    /// What the checker of each property verified, in the runs in which the property held.
    pub verified: BTreeMap<Cow<'static, str>, Verified>,
    /// The runs of each assertion of the programs.
    #[serde(skip_serializing_if = "AssertionTallies::is_empty")]
    pub assertions: AssertionTallies,
    /// Whether a run of programs delivered its first message between nodes in its ending, which no counter covers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_message_in_ending: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    overall: Option<OverallEvidence>,
}

/// The evidence of a shard that has no counts for each property. It applies to every property of the history.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct OverallEvidence {
    verified: Verified,
    /// Whether requests had stopped succeeding at the end of some run.
    has_stopped: bool,
}

/// Counts the requests of one run by their kind.
pub(crate) struct EvidenceMeter<'a> {
    names: &'a [&'a str],
    kinds: Vec<RequestCounts>,
}

impl<'a> EvidenceMeter<'a> {
    /// Creates a meter for a protocol whose operations have the given `names`.
    pub(crate) fn new(names: &'a [&'a str]) -> Self {
        Self { names, kinds: vec![RequestCounts::default(); names.len()] }
    }

    /// Adds a request. Scripted requests are not counted, because they may be meant to fail.
    #[inline]
    pub(crate) fn add(&mut self, operation: &OperationView<'_>) {
        if let Some(kind) = operation.kind.filter(|_| operation.ended.is_some()) {
            self.kinds[kind].count(end_of(operation));
        }
    }

    pub(crate) fn finish(self) -> SweepEvidence {
        let kinds = self.names.iter().zip(self.kinds);
        let sent = kinds.filter(|(_, counts)| counts.answered + counts.failed > 0);
        let kinds = sent.map(|(name, counts)| (String::from(*name), counts)).collect();
        SweepEvidence { runs: 1, requests: RequestEvidence { kinds }, ..SweepEvidence::default() }
    }
}

impl SweepEvidence {
    /// Records what the checkers verified in a run, including its ending.
    pub(crate) fn set_verified(&mut self, verified: Vec<(&'static str, Verified)>) {
        self.verified = verified.into_iter().map(|(name, counts)| (name.into(), counts)).collect();
    }

    /// Adds the evidence of later seeds.
    pub fn merge(&mut self, later: &Self) {
        self.runs += later.runs;
        self.has_message_in_ending |= later.has_message_in_ending;
        self.requests.merge(&later.requests);
        self.assertions.merge(&later.assertions);
        for (property, counts) in &later.verified {
            *self.verified.entry(property.clone()).or_default() += *counts;
        }
        if let Some(later) = &later.overall {
            let overall = self.overall.get_or_insert_default();
            overall.verified += later.verified;
            overall.has_stopped |= later.has_stopped;
        }
    }

    /// Whether there is evidence of each of a sweep's runs. A shard may have none.
    pub const fn covers(&self, runs: u64) -> bool {
        self.runs == runs
    }

    /// Returns everything that the runs have failed to show about one property.
    pub fn gaps(&self, rule: &EvidenceRule, property: &str) -> Vec<EvidenceGap> {
        let verified =
            self.verified.get(property).or_else(|| Some(&self.overall.as_ref()?.verified));
        let mut gaps = self.requests.gaps_except(&rule.unanswered, verified);
        if self.overall.as_ref().is_some_and(|overall| overall.has_stopped) {
            gaps.push(EvidenceGap::StoppedAnswering);
        }
        gaps
    }
}

fn end_of<'a>(operation: &OperationView<'a>) -> RequestEnd<'a> {
    match operation.error {
        _ if operation.is_success() => RequestEnd::Succeeded,
        Some(ErrorReply::Failed(message) | ErrorReply::Unreachable(message)) => {
            RequestEnd::Failed(Some(message))
        }
        _ => RequestEnd::Failed(None),
    }
}

/// Derives counts from the protocol's description of its operations, for the checkers that report none.
pub(crate) fn verified_by_data_flow(run: &dyn Simulator) -> Verified {
    let (mut verified, mut visited) = (Verified::NOTHING, 0);
    run.operations(&mut |operation| {
        visited += 1;
        let is_success = operation.is_success();
        // Classifying an operation allocates, so stop at the first write that was observed.
        if !verified.has_data() && (is_success || operation.kind.is_some()) {
            let mut flow = run.data_flow(visited - 1);
            flow.wrote_data &= is_success;
            verified.count_attempts(flow, is_success);
            verified.observed_writes += u64::from(is_success && flow.found_data);
        }
    });
    verified
}
