//! Adjusts the results when a simulated service makes calls that bypass the simulator, such as starting a real thread.

use sim_core::check::builtin;
use sim_core::report::{FailureKind, PropertyResult, Reason, ReasonKind, Warning};

use crate::run::report::RunReport;

/// Makes a run inconclusive if one of its warnings could have caused or hidden a violation.
pub(crate) fn overrule(report: &mut RunReport) {
    let undermines = |warning: &&Warning| match report.violated() {
        Some((_, evidence)) => {
            warning.can_cause_violation
                || warning.can_wake_tasks && evidence.kind == FailureKind::ForeignWake
        }
        None => warning.can_hide_violation && report.has_passed(),
    };
    if let Some(warning) = report.warnings.iter().find(undermines) {
        let text = format!("sim cannot simulate this service, because {}", warning.text);
        let unchecked = PropertyResult::NotChecked(Reason::new(ReasonKind::Escape, text));
        report.results.iter_mut().for_each(|(_, result)| result.clone_from(&unchecked));
        report.set(builtin::NO_PANIC, unchecked);
    }
    // The reason already describes the call.
    if report.undecided().is_some_and(|(_, reason)| reason.kind == ReasonKind::Escape) {
        report.warnings.clear();
    }
}
