//! What an ending has checked. Unless it has found a problem, that decides whether `still_works` and `durable` have held.

use sim_core::internal::check::builtin::{DURABLE, STILL_WORKS};
use sim_core::internal::engine::Continuation;
use sim_core::internal::fault::Fault;
use sim_core::report::{PropertyResult, ReasonKind};

use super::EndingRule;
use super::survey::Survey;
use crate::ending::baseline;
use crate::findings::symptom::{Stuck, Symptom};
use crate::findings::{ExcuseKind, Findings, ProblemKind};
use crate::report::RunReport;
use crate::report::ending::{EndingRemark, LastingFault, NodeFact};
use crate::scenario::RunnableScenario;

const CUT_SHORT: &str = "the ending was cut short by a backlog of requests; lower the load";

/// How far an ending has got.
#[derive(Default)]
pub(crate) struct EndingOutcome {
    pub(super) has_continued: bool,
    /// Whether a violation or a limit has stopped the run during its ending.
    pub(crate) was_stopped: bool,
    /// Whether the workload's requests had stopped succeeding, while those of the ending succeeded.
    pub(super) needs_light_load: bool,
    pub(super) has_unreadable_writes: bool,
    pub(super) has_unread_writes: bool,
    /// Whether a read after a crash missed an acknowledged write.
    pub(super) has_missed_write: bool,
    /// Whether even the last attempt failed.
    pub(super) never_worked: bool,
    /// Whether the ending stopped waiting for a system that was still working off its backlog.
    pub(super) has_backlog: bool,
    /// Whether a search of the history reached the ending's bound.
    pub(super) has_unfinished_search: bool,
    /// Whether a write has been read back, which shows that the system works even if it has no workload.
    pub(super) has_read_back: bool,
    pub(super) stopped: Option<NodeFact>,
    pub(super) behind: Option<NodeFact>,
    pub(super) lasting_fault: Option<Box<LastingFault>>,
    has_writes: bool,
    has_requests: bool,
    /// If the workload was silent, the faults that a control run keeps.
    lasting_faults: Option<Vec<Fault>>,
}

impl EndingOutcome {
    pub(super) fn new(run: &dyn Continuation, rule: &EndingRule, survey: &Survey) -> Self {
        Self {
            has_writes: survey.has_writes,
            has_requests: !survey.kinds.is_empty(),
            lasting_faults: survey
                .was_silent
                .then(|| baseline::lasting_faults(run, rule))
                .flatten(),
            ..Self::default()
        }
    }

    /// Completes the `findings` of the ending, and adds the listed properties that they leave intact to `report`.
    ///
    /// This may run the seed again, so it must not be called during a run.
    pub(crate) fn record(
        &self,
        scenario: &RunnableScenario,
        rule: &EndingRule,
        report: &mut RunReport,
        findings: &mut Findings,
    ) {
        report.ending.began = self.has_continued.then_some(rule.end);
        report.ending.stopped.clone_from(&self.stopped);
        report.ending.behind.clone_from(&self.behind);
        report.ending.lasting_fault.clone_from(&self.lasting_fault);
        if self.has_unfinished_search {
            report.ending.add_remark(EndingRemark::CutShort);
        }
        if self.was_stopped {
            report.ending.has_failed = !report.has_passed();
            return;
        }
        self.compare_with_baseline(scenario, rule, findings);
        if rule.lists_durable && findings.loss.is_none() {
            report.set(DURABLE, self.durable());
        }
        if rule.lists_still_works && findings.stuck.is_none() {
            report.set(STILL_WORKS, self.still_works(rule, findings));
        }
    }

    /// Uses a control run to tell a bug from a design.
    fn compare_with_baseline(
        &self,
        scenario: &RunnableScenario,
        rule: &EndingRule,
        findings: &mut Findings,
    ) {
        if self.needs_light_load && findings.doubts.is_empty() {
            // If the run's own delays can exceed the protocol's timeouts, a control only serves the load by luck.
            let faults = self.lasting_faults.as_ref().filter(|_| rule.delay.is_none());
            if faults.is_some_and(|it| baseline::serves_workload(scenario, rule, it)) {
                findings.stuck =
                    Some(Stuck { symptom: Symptom::Metastable, among: None, is_declared: true });
            } else {
                findings.excuse(ProblemKind::NoProgress, [ExcuseKind::Overload.of_cluster()]);
            }
        }
    }

    fn durable(&self) -> PropertyResult {
        let (kind, why) = if self.has_backlog || self.has_unfinished_search {
            (ReasonKind::NothingToCheck, CUT_SHORT)
        } else if self.has_unreadable_writes {
            (
                ReasonKind::Precondition,
                "the workload has no request that reads back its writes; add one to `clients.mix`",
            )
        } else if !self.has_writes {
            (
                ReasonKind::NothingToCheck,
                "no write was acknowledged, or the protocol does not say what its requests write",
            )
        } else if self.has_unread_writes {
            (ReasonKind::EndedEarly, "the final reads failed")
        } else if self.has_missed_write {
            (
                ReasonKind::NothingToCheck,
                "a read after a crash missed a write, which only another node may have kept",
            )
        } else {
            return PropertyResult::Held;
        };
        PropertyResult::not_checked(kind, why)
    }

    fn still_works(&self, rule: &EndingRule, findings: &Findings) -> PropertyResult {
        let (kind, why) = if findings.loss.is_some() {
            (ReasonKind::EndedEarly, "the run ended earlier")
        } else if self.has_backlog {
            (ReasonKind::NothingToCheck, CUT_SHORT)
        } else if self.never_worked {
            (
                ReasonKind::NothingToCheck,
                "the system could not be brought into a state in which it has to work",
            )
        } else if !self.has_requests && !self.has_read_back && !rule.runs_programs {
            (ReasonKind::NothingToCheck, "the scenario has no `clients`")
        } else {
            return PropertyResult::Held;
        };
        PropertyResult::not_checked(kind, why)
    }
}
