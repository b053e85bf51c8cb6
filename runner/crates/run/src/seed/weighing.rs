//! Decides what the findings of a run mean for its properties.

use sim_core::internal::check::builtin::{ASSERTIONS, DURABLE, NO_PANIC, STILL_WORKS};
use sim_core::internal::report::Warning;
use sim_core::report::{Evidence, PropertyResult, ReasonKind};
use sim_scenario::ending::Strictness;
use sim_scenario::rules::RequiredWork;

use crate::ending::EndingRule;
use crate::findings::excuses::Excuse;
use crate::findings::symptom::Stuck;
use crate::findings::{Effect, Findings};
use crate::report::RunReport;
use crate::report::ending::EndingRemark;
use crate::scenario::RunnableScenario;

/// Turns the results of the checkers in `report` into the run's final results. A run passes if its checkers have found
/// nothing, and none of these steps objects. `rule` is that of its ending, if it has one.
pub(crate) fn weigh(
    report: &mut RunReport,
    findings: &Findings,
    scenario: &RunnableScenario,
    rule: Option<&EndingRule>,
) {
    // 1. A problem that the ending has excused only leaves a remark.
    for Excuse { kind, node } in &findings.accepted {
        if let (_, Effect::Remark(remark)) = kind.rule() {
            report.ending.add_remark(remark);
            if remark == EndingRemark::DamagedDisks && report.ending.damaged_node.is_none() {
                report.ending.damaged_node = node.map(|it| scenario.names().node(it));
            }
        }
    }

    // 2. A proof is a violation. If the rules are not strict enough for that, it leaves its property unchecked.
    if let Some((loss, rule)) = findings.loss.as_ref().zip(rule) {
        report.set(DURABLE, lost_write(loss, rule));
    }
    if let Some((stuck, rule)) = findings.stuck.as_ref().zip(rule) {
        report.set(STILL_WORKS, does_not_work(stuck, rule, scenario));
    }
    report.ending.has_failed |= findings.has_proof();

    // 3. A doubt leaves its property unchecked, unless there is a proof to report. A run's reason is its last result.
    if report.violated().is_none() && !findings.has_proof() {
        for doubt in findings.ranked_doubts().into_iter().rev() {
            report
                .set(doubt.property, PropertyResult::not_checked(doubt.kind.reason(), &doubt.text));
            report.ending.has_failed |= doubt.property == STILL_WORKS && !report.has_passed();
        }
    }
    if let Some(text) = findings.ambiguous_line.as_ref().filter(|_| report.has_passed()) {
        if scenario.rules().evidence.work == RequiredWork::Nothing {
            report.warnings.push(Warning::new("ambiguous line", text));
        } else {
            report.set(ASSERTIONS, PropertyResult::not_checked(ReasonKind::Undecided, text));
        }
    }

    // 4. A property has only held if it could have failed. Other runs of the sweep may make up for this one.
    let needs_work = report.violated().is_none() && !scenario.excuses_idleness();
    if let Some(why) = findings.idleness.filter(|_| needs_work) {
        withdraw_held(report, why, |_| true);
    }
    if let Some(why) = findings.missing_assertion {
        withdraw_held(report, why, |property| property == ASSERTIONS);
    }

    // 5. A limit of the simulator is neither a pass nor a violation.
    if let Some(text) = findings.escape.as_ref().filter(|_| report.has_passed()) {
        withdraw_run(report, ReasonKind::Escape, text);
    }
    for (Excuse { kind, .. }, text) in &findings.limits {
        let is_excused =
            |result: &_| kind.excuses_result(result, findings.missed_deadline.as_ref());
        if kind.rule().1 == Effect::WithdrawsResult {
            for (_, result) in report.results.iter_mut().filter(|(_, it)| is_excused(it)) {
                *result = PropertyResult::not_checked(ReasonKind::Unsupported, text);
            }
        } else if let Effect::WithdrawsRun(reason) = kind.rule().1
            && report.violated().is_some_and(|(_, it)| is_excused(&it.clone().into()))
        {
            withdraw_run(report, reason, text);
        }
    }
}

fn lost_write(loss: &Evidence, rule: &EndingRule) -> PropertyResult {
    if rule.lists_durable || rule.strictness != Strictness::Lenient {
        return loss.clone().into();
    }
    let advice = "list `durable` under `expect.always` to make this a failure, or `not durable` if it is intended";
    PropertyResult::not_checked(ReasonKind::DataLoss, format!("{loss}; {advice}"))
}

fn does_not_work(stuck: &Stuck, rule: &EndingRule, scenario: &RunnableScenario) -> PropertyResult {
    let evidence = stuck.evidence(scenario.names());
    let advice = if !stuck.is_declared {
        "add `ending: { needs: majority }` to `run` if these nodes should be enough, or else `ending: { needs: all }`"
    } else if rule.lists_still_works || rule.strictness == Strictness::Strict {
        return evidence.into();
    } else if rule.strictness == Strictness::Lenient || scenario.scenario.kind().is_linux() {
        "list `still_works` under `expect.always` to make this a failure, or raise `run.ending.limit`"
    } else {
        return evidence.into();
    };
    // Evidence with several lines ends with a quoted log.
    let separator = if evidence.text.contains('\n') { "\n" } else { "; " };
    PropertyResult::not_checked(ReasonKind::Stuck, format!("{evidence}{separator}{advice}"))
}

fn withdraw_held(report: &mut RunReport, why: &str, is_selected: impl Fn(&str) -> bool) {
    for (property, result) in &mut report.results {
        if matches!(result, PropertyResult::Held) && is_selected(property) {
            *result = PropertyResult::not_checked(ReasonKind::NothingToCheck, why);
        }
    }
}

fn withdraw_run(report: &mut RunReport, reason: ReasonKind, why: &str) {
    let unchecked = PropertyResult::not_checked(reason, why);
    report.evidence.assertions.withdraw_violations();
    report.results.iter_mut().for_each(|(_, result)| result.clone_from(&unchecked));
    report.set(NO_PANIC, unchecked);
}
