//! Collects evidence from simulated runs.

use serde::{Deserialize, Serialize};
use sim_core::client::ErrorReply;
use sim_core::engine::{OperationView, Simulator};
use sim_core::{Duration, Time};

use super::recovery::{FailureStreak, FinalRequests, RecoveryEvidence, RecoveryRule, calm_from};
use super::{EvidenceGap, Progress, RequestCounts, RequestEnd, RequestEvidence};

/// What follows if no message between nodes is delivered in a whole sweep.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) enum MessageRule {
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
pub(crate) struct EvidenceRule {
    /// The properties that count as not checked if evidence is missing.
    pub(crate) properties: Vec<&'static str>,
    /// The kinds of requests that the protocol may refuse or leave unanswered.
    pub(crate) unanswered: Vec<&'static str>,
    pub(crate) recovery: RecoveryRule,
    /// If requests arrive at a fixed rate, the latency from which the system counts as overloaded. Queues then grow
    /// until every request times out, even in a correct system. One that hangs answers quickly until it stops.
    pub(crate) overload_latency: Option<Duration>,
}

/// The evidence of one or more runs.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct SweepEvidence {
    runs: u64,
    pub(crate) requests: RequestEvidence,
    recovery: RecoveryEvidence,
}

impl SweepEvidence {
    /// Examines a finished run of a protocol whose operations have the given `names`. Without a rule, this only counts
    /// the requests.
    ///
    /// A scripted request can provide evidence, such as a final read. Its failure is not counted, because a script may
    /// send requests that are meant to fail.
    pub(crate) fn of_run(
        run: &dyn Simulator,
        seed: u64,
        names: &[&str],
        rule: Option<&EvidenceRule>,
    ) -> Self {
        let mut requests = RequestEvidence::default();
        let mut kinds = vec![RequestCounts::default(); names.len()];
        let (mut last_answer, mut last_unanswered) = (Time::ZERO, Time::ZERO);
        let mut visited = 0;
        let mut streaks = vec![FailureStreak::default(); names.len()];
        let calm = calm_from(run);
        run.operations(&mut |operation| {
            visited += 1;
            let end = match (operation.is_answered(), operation.kind) {
                (true, _) => RequestEnd::Succeeded,
                (false, None) => return,
                (false, Some(_)) => {
                    last_unanswered = operation.invoked.time;
                    RequestEnd::Failed(error_of(operation))
                }
            };
            // Classifying an operation allocates, so stop as soon as the run has shown enough.
            if rule.is_some() && requests.reads != Progress::Achieved {
                requests.add_flow(run.data_flow(visited - 1));
            }
            let Some(ended) = operation.ended else { return };
            if operation.is_answered() {
                last_answer = last_answer.max(ended.time);
            }
            if let Some(kind) = operation.kind {
                kinds[kind].count(end);
                streaks[kind].add(operation, calm);
            }
        });
        let sent =
            names.iter().zip(kinds).filter(|(_, counts)| counts.answered + counts.failed > 0);
        requests.kinds = sent.map(|(name, counts)| (String::from(*name), counts)).collect();
        let recovery = rule.map(|rule| {
            let stopped = names.iter().zip(streaks).filter(|(name, streak)| {
                streak.is_outage(rule.recovery) && !rule.unanswered.contains(name)
            });
            let stopped_kinds = stopped.map(|(name, _)| *name).collect();
            RecoveryEvidence::of(
                run,
                seed,
                rule.recovery,
                &FinalRequests { last_answer, last_unanswered, stopped_kinds },
            )
        });
        Self { runs: 1, requests, recovery: recovery.unwrap_or_default() }
    }

    /// Adds the evidence of later seeds.
    pub(crate) fn merge(&mut self, later: &Self) {
        self.runs += later.runs;
        self.requests.merge(&later.requests);
        self.recovery.merge(&later.recovery);
    }

    /// Whether there is evidence of each of a sweep's runs. Shards of earlier releases have none.
    pub(crate) const fn covers(&self, runs: u64) -> bool {
        self.runs == runs
    }

    /// Returns everything that the runs have failed to show. `latency_at` returns a quantile, given in permille.
    pub(crate) fn gaps(
        &self,
        rule: &EvidenceRule,
        latency_at: impl FnOnce(u64) -> Option<Duration>,
    ) -> Vec<EvidenceGap> {
        // Near capacity, the queues grow so slowly that most answers are still quick. A slow minority only shows overload
        // if there is no fault to explain it.
        let latency = latency_at(if self.recovery.has_faults { 500 } else { 900 });
        let is_overloaded = rule.overload_latency.is_some_and(|limit| latency >= Some(limit));
        let mut gaps = self.requests.gaps_except(&rule.unanswered);
        if !gaps.iter().any(EvidenceGap::prevents_pass) {
            gaps.extend(self.recovery.gap(&self.requests).map(|gap| match gap {
                EvidenceGap::StoppedAnswering { .. } | EvidenceGap::KindStopped { .. }
                    if is_overloaded =>
                {
                    EvidenceGap::Overloaded
                }
                gap => gap,
            }));
        }
        gaps
    }
}

/// Returns the error message that an operation ended with, if any.
pub(super) fn error_of<'a>(operation: &OperationView<'a>) -> Option<&'a str> {
    match operation.error {
        Some(ErrorReply::Failed(message)) => Some(message),
        _ => None,
    }
}
