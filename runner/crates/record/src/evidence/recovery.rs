//! Decides whether a system was still answering at the end of a run, after its last fault.

use serde::{Deserialize, Serialize};
use sim_core::engine::Simulator;
use sim_core::fault::FaultCategory;
use sim_core::{Duration, Time};

use super::errors::ErrorCounts;
use super::gap::EvidenceGap;
use super::sweep::error_of;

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

/// How many runs recovered, and how many did not.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct RecoveryEvidence {
    has_faults: bool,
    has_answer_after_faults: bool,
    /// One entry for each of [`GROUPS`].
    groups: [RunGroup; GROUPS.len()],
    /// The errors that the stalled runs ended with.
    errors: ErrorCounts,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct RunGroup {
    answering: u64,
    stalled: u64,
    first_stalled_seed: Option<u64>,
}

impl RecoveryEvidence {
    /// Examines a finished run. `last_answer` is the time of its last answer, and `last_unanswered` is the time at which
    /// its last unanswered request was sent.
    pub(super) fn of(
        run: &dyn Simulator,
        seed: u64,
        rule: RecoveryRule,
        last_answer: Time,
        last_unanswered: Time,
    ) -> Self {
        let had = |fault: FaultCategory| run.counters().faults[fault as usize] > 0;
        let has_faults = FaultCategory::ALL.into_iter().any(had);
        let calm = run.last_fault();
        // A correct system may refuse to serve once too much of its data has been destroyed.
        let must_answer = (rule.keeps_quorum || !run.has_lasting_fault())
            && !had(FaultCategory::DiskRots)
            && !had(FaultCategory::DiskForgets);
        let silent_from =
            calm.max(last_answer).max(run.world().chaos).max(run.world().clients.from);
        let is_silent = last_unanswered >= silent_from.saturating_add(rule.silence);
        let stall = (must_answer && is_silent).then(|| errors_of_stall(run, silent_from)).flatten();
        let counts = RunGroup {
            answering: u64::from(stall.is_none() && last_answer > calm),
            stalled: u64::from(stall.is_some()),
            first_stalled_seed: stall.is_some().then_some(seed),
        };
        Self {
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
        self.errors.merge(&later.errors);
    }

    /// Returns the most serious gap, if there is any.
    pub(super) fn gap(&self) -> Option<EvidenceGap> {
        let stalls = GROUPS.into_iter().zip(self.groups).filter_map(|(after, group)| {
            Some(EvidenceGap::StoppedAnswering {
                after,
                seed: group.first_stalled_seed?,
                stalled: group.stalled,
                tested: group.stalled + group.answering,
                error: self.errors.most_frequent(),
            })
        });
        let is_untested = self.has_faults && !self.has_answer_after_faults;
        let untested = is_untested.then_some(EvidenceGap::RecoveryNotTested);
        stalls.chain(untested).min_by_key(|gap| !gap.prevents_pass())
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
