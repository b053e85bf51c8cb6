//! Decides whether a system was still answering at the end of a run, after its last fault.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim_core::check::builtin::FILE_DAMAGED;
use sim_core::engine::{OperationView, Simulator};
use sim_core::fault::FaultCategory;
use sim_core::history::Outcome;
use sim_core::{Duration, Time};

use super::errors::ErrorCounts;
use super::gap::EvidenceGap;
use super::sweep::error_of;
use super::{ENOUGH_FAILURES, RequestEvidence};

/// The shortest silence that counts as an outage.
pub(crate) const MIN_SILENCE: Duration = Duration::from_secs(1);

/// The number of consecutive unanswered requests that is more than bad luck on a lossy network.
const MIN_UNANSWERED: u64 = 3;

/// The groups of runs that must each recover: all runs, and those with a certain fault. Otherwise, the runs of a swarm
/// that happen to have no crash would hide a system that never returns from one.
const GROUPS: [Option<FaultCategory>; 3] =
    [None, Some(FaultCategory::Crash), Some(FaultCategory::Partition)];

/// When a scenario's system has to answer after its faults.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RecoveryRule {
    /// How long clients must keep sending in vain before the system counts as having stopped.
    pub(crate) silence: Duration,
    /// Whether the faults that never end are known to leave a quorum.
    pub(crate) keeps_quorum: bool,
}

/// How the last requests of a run ended.
pub(super) struct FinalRequests<'a> {
    pub(super) last_answer: Time,
    /// The time at which the last unanswered request was sent.
    pub(super) last_unanswered: Time,
    /// The kinds of requests that kept failing until the end.
    pub(super) stopped_kinds: Vec<&'a str>,
}

/// The failures of one kind of request, since both its last answer and the last fault.
#[derive(Clone, Copy, Default)]
pub(super) struct FailureStreak {
    failures: u64,
    first: Time,
    last: Time,
}

impl FailureStreak {
    /// Adds an operation that has ended. Operations must be added in the order of their invocation.
    pub(super) fn add(&mut self, operation: &OperationView<'_>, calm: Time) {
        // A correct system may keep refusing a request without an error, for example because an item has sold out.
        let is_refused = matches!(operation.outcome, Outcome::Refused) && operation.error.is_none();
        let last = operation.invoked.time;
        if operation.is_answered() || is_refused {
            self.failures = 0;
        } else if last >= calm {
            let first = if self.failures == 0 { last } else { self.first };
            *self = Self { failures: self.failures + 1, first, last };
        }
    }

    pub(super) fn is_outage(&self, rule: RecoveryRule) -> bool {
        self.failures >= ENOUGH_FAILURES && self.last.since(self.first) >= rule.silence
    }
}

/// The time from which a run has clients, and no more faults.
pub(super) fn calm_from(run: &dyn Simulator) -> Time {
    run.last_fault().max(run.world().chaos).max(run.world().clients.from)
}

/// How many runs recovered, and how many did not.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct RecoveryEvidence {
    pub(super) has_faults: bool,
    has_answer_after_faults: bool,
    /// One entry for each of [`GROUPS`].
    groups: [RunGroup; GROUPS.len()],
    /// The errors that the stalled runs ended with.
    errors: ErrorCounts,
    /// For each kind of request, the runs of each group in which it stopped succeeding while others did not.
    #[serde(default)]
    stopped_kinds: BTreeMap<String, [u64; GROUPS.len()]>,
    /// The runs that answered after their last fault and then stopped, which that fault may explain.
    #[serde(default)]
    excused_outages: u64,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct RunGroup {
    answering: u64,
    stalled: u64,
    first_stalled_seed: Option<u64>,
}

impl RecoveryEvidence {
    /// Examines a finished run.
    pub(super) fn of(
        run: &dyn Simulator,
        seed: u64,
        rule: RecoveryRule,
        requests: &FinalRequests<'_>,
    ) -> Self {
        let FinalRequests { last_answer, last_unanswered, .. } = *requests;
        let had = |fault: FaultCategory| run.counters().faults[fault as usize] > 0;
        let has_faults = FaultCategory::ALL.into_iter().any(had);
        let calm = run.last_fault();
        // A correct system may refuse to serve once too much of its data has been destroyed.
        let must_answer = (rule.keeps_quorum || !run.has_lasting_fault())
            && !had(FaultCategory::DiskRots)
            && run.counters().reached.iter().all(|(point, _)| *point != FILE_DAMAGED)
            && !had(FaultCategory::DiskForgets);
        let silent_from = calm_from(run).max(last_answer);
        let is_silent = last_unanswered >= silent_from.saturating_add(rule.silence);
        let outage = is_silent.then(|| errors_of_stall(run, silent_from)).flatten();
        let outage = outage.or_else(|| {
            are_clients_blocked(run, silent_from.saturating_add(rule.silence))
                .then(ErrorCounts::default)
        });
        let excused_outages = u64::from(outage.is_some() && !must_answer && last_answer > calm);
        let stall = outage.filter(|_| must_answer);
        let counts = RunGroup {
            answering: u64::from(stall.is_none() && last_answer > calm),
            stalled: u64::from(stall.is_some()),
            first_stalled_seed: stall.is_some().then_some(seed),
        };
        // One kind of request may need more nodes than a quorum, so any lasting fault excuses it.
        let must_answer_all = must_answer && stall.is_none() && !run.has_lasting_fault();
        let stopped = requests.stopped_kinds.iter().filter(|_| must_answer_all);
        let in_groups = GROUPS.map(|fault| u64::from(fault.is_none_or(had)));
        Self {
            stopped_kinds: stopped.map(|kind| (String::from(*kind), in_groups)).collect(),
            excused_outages,
            has_faults,
            has_answer_after_faults: has_faults && last_answer > calm,
            groups: GROUPS
                .map(|fault| if fault.is_none_or(had) { counts } else { RunGroup::default() }),
            errors: stall.unwrap_or_default(),
        }
    }

    /// Adds the evidence of later seeds.
    pub(super) fn merge(&mut self, later: &Self) {
        self.has_faults |= later.has_faults;
        self.has_answer_after_faults |= later.has_answer_after_faults;
        for (group, later) in self.groups.iter_mut().zip(later.groups) {
            group.answering += later.answering;
            group.stalled += later.stalled;
            group.first_stalled_seed = group.first_stalled_seed.or(later.first_stalled_seed);
        }
        self.excused_outages += later.excused_outages;
        self.errors.merge(&later.errors);
        for (kind, later) in &later.stopped_kinds {
            let known = self.stopped_kinds.entry(kind.clone()).or_default();
            known.iter_mut().zip(later).for_each(|(runs, later)| *runs += later);
        }
    }

    /// Returns the most serious gap, if there is any.
    pub(super) fn gap(&self, requests: &RequestEvidence) -> Option<EvidenceGap> {
        let stalls = GROUPS.into_iter().zip(self.groups).filter_map(|(after, group)| {
            Some(EvidenceGap::StoppedAnswering {
                after,
                seed: group.first_stalled_seed?,
                stalled: group.stalled,
                tested: group.stalled + group.answering,
                error: self.errors.most_frequent(),
            })
        });
        let stopped = requests.kinds().filter_map(|(kind, counts)| {
            let mut groups = self.stopped_kinds.get(kind)?.iter().zip(self.groups);
            let (&runs, _) = groups.find(|(runs, group)| **runs > group.answering / 2)?;
            Some(EvidenceGap::KindStopped {
                kind: kind.into(),
                runs,
                error: counts.most_frequent_error(),
            })
        });
        let is_untested = self.has_faults && !self.has_answer_after_faults;
        let untested = is_untested.then_some(EvidenceGap::RecoveryNotTested);
        let runs = self.excused_outages;
        let excused = (runs > self.groups[0].answering / 2)
            .then_some(EvidenceGap::StoppedUnderFault { runs });
        stalls.chain(stopped).chain(excused).chain(untested).min_by_key(|gap| !gap.prevents_pass())
    }
}

/// Returns the errors of the unanswered requests since `from`, or `None` if these requests are too few to show an outage
/// or may all still be answered.
fn errors_of_stall(run: &dyn Simulator, from: Time) -> Option<ErrorCounts> {
    let (mut errors, mut unanswered, mut has_failed) = (ErrorCounts::default(), 0, false);
    run.operations(&mut |operation| {
        if operation.kind.is_some() && operation.invoked.time >= from && !operation.is_answered() {
            unanswered += 1;
            has_failed |= operation.ended.is_some();
            errors.count(error_of(operation));
        }
    });
    (has_failed && unanswered >= MIN_UNANSWERED).then_some(errors)
}

/// Whether every client was waiting at `time`, for a request that no fault can have lost and that later timed out.
///
/// Clients with a long timeout send too few requests to a system that hangs for [`errors_of_stall`] to notice.
fn are_clients_blocked(run: &dyn Simulator, time: Time) -> bool {
    let (world, calm) = (run.world(), calm_from(run));
    if time > world.clients.until.min(run.now())
        || run.has_lasting_fault()
        || run.counters().lost > 0
    {
        return false;
    }
    let mut blocked = 0;
    run.operations(&mut |operation| {
        let was_waiting = (calm..=time).contains(&operation.invoked.time)
            && operation.ended.is_some_and(|ended| ended.time > time);
        blocked += u32::from(operation.kind.is_some() && was_waiting && !operation.is_answered());
    });
    blocked >= world.clients.count.max(1)
}
