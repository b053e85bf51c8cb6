//! *Control runs*, which repeat a seed with one change in order to decide what the run itself could not. They appear in no
//! trace, and only add findings. The ending has one more, its [`baseline`](crate::ending::baseline).
//!
//! | module | the change | the question |
//! |---|---|---|
//! | `stalls` | no deadlines | Is a node waiting for a call that the kernel declines? |
//! | `missing_features` | another seed | Can the test pass without `inotify` and terminals? |
//! | `interruptions` | no faults from a crash on | Has that crash hidden a hang or a failure? |
//! | `script` | an unanswered request is repeated | Had the server hung? |

mod interruptions;
mod missing_features;
mod repetition;
mod script;
mod stalls;

use sim_core::internal::engine::Simulator;

use crate::ending::EndingRule;
use crate::findings::Findings;
use crate::report::RunReport;
use crate::scenario::RunnableScenario;
use crate::scenario::machines::Machines;
use crate::seed::weighing::weigh;

/// A run of programs that is over, but whose findings have not been weighed. Its control runs must not start during a run.
pub(crate) struct FinishedRun<'a> {
    pub(crate) scenario: &'a RunnableScenario,
    pub(crate) simulation: &'a dyn Simulator,
    pub(crate) machines: &'a Machines,
    pub(crate) rule: Option<&'a EndingRule>,
    /// Whether the run has had an ending, and nothing has stopped it.
    pub(crate) has_ended: bool,
}

impl FinishedRun<'_> {
    /// Looks for a declined call that excuses a lack of progress.
    pub(crate) fn examine_stalls(&self, report: &RunReport, findings: &mut Findings) {
        let stalls = self.machines.stalls();
        findings.missed_deadline.clone_from(&stalls.missed_deadline);
        if !stalls.attempted.is_empty() {
            let limit =
                stalls::find_declined_call(&self.preview(report, findings), &stalls, self.scenario);
            findings.limits.extend(limit);
        }
    }

    /// Looks for a missing feature that excuses the failure of a test.
    pub(crate) fn challenge_failure(&self, report: &RunReport, findings: &mut Findings) {
        let stalls = self.machines.stalls();
        if stalls.has_failed_without_feature {
            let calls = &stalls.missing_features;
            findings.limits.extend(missing_features::find_excuse(self.scenario, report, calls));
        }
    }

    /// Looks for a reason against a pass, if there is none so far.
    pub(crate) fn challenge_pass(&self, report: &mut RunReport, findings: &mut Findings) {
        let rule = self
            .rule
            .filter(|rule| self.has_ended && !rule.may_be_stuck && self.machines.have_booted());
        let Some(rule) = rule else { return };
        let preview = self.preview(report, findings);
        if !preview.has_passed() {
            return;
        }
        let doubt = interruptions::examine(self, rule, &preview.ending, report)
            .or_else(|| script::examine(self, rule));
        findings.doubts.extend(doubt);
    }

    /// Returns the report that the run would have without further findings.
    fn preview(&self, report: &RunReport, findings: &Findings) -> RunReport {
        let mut preview = report.clone();
        weigh(&mut preview, findings, self.scenario, self.rule);
        preview
    }
}
