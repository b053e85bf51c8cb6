//! Turns the reports of the machines into findings, once their run is over.

use sim_core::internal::check::builtin::ASSERTIONS;
use sim_probe::machine::Idleness;
use sim_text::intern::intern;

use super::assertions;
use crate::findings::{Doubt, DoubtKind, Findings};
use crate::report::RunReport;
use crate::scenario::RunnableScenario;
use crate::scenario::machines::Machines;

const CHECK_WITHOUT_INPUT: &str = "the `check` reads the workload's output, but that had printed no line before the \
                                   crash; let the crash come later, or make the workload flush its standard output";

/// Adds to `findings`, and stores the tallies of assertions in `report`.
pub(crate) fn read(
    machines: &Machines,
    scenario: &RunnableScenario,
    report: &mut RunReport,
    findings: &mut Findings,
) {
    findings.idleness = idleness(machines).or(findings.idleness);
    findings.ambiguous_line = ambiguous_line(machines);
    assertions::read(machines, scenario, report, findings);

    // An ending waits for such a check, but the run may have none, or may ignore the node.
    let is_overdue = |deadline| deadline <= report.ended;
    if let Some((node, _)) =
        machines.reports().find(|(_, it)| it.check_deadline.is_some_and(is_overdue))
    {
        let text = format!(
            "the `check` on {} did not end in time, but may have been waiting for another node; let `run.ending` wait for it",
            scenario.names().node(node)
        );
        findings.doubts.push(Doubt { kind: DoubtKind::Hang, property: ASSERTIONS, text });
    }
}

/// Describes a line that may or may not be forbidden.
pub(crate) fn ambiguous_line(machines: &Machines) -> Option<String> {
    let earlier = machines.reports().find_map(|(_, it)| it.ambiguous_line.clone());
    earlier.or_else(|| machines.all_running().find_map(|(_, it)| it.find_cut_off_line()))
}

/// Returns why the programs have checked nothing, if that is the case.
fn idleness(machines: &Machines) -> Option<&'static str> {
    let has_worked = machines.reports().any(|(_, it)| it.has_worked);
    let idleness = machines.reports().filter_map(|(_, it)| it.idleness).max();
    let idleness = idleness.filter(|_| !has_worked).map(describe);
    unconnected_driver(machines).or(idleness).or_else(|| {
        machines.reports().any(|(_, it)| it.has_check_without_input).then_some(CHECK_WITHOUT_INPUT)
    })
}

/// A driver must ignore failed requests, so it also passes if it has the wrong address or name.
fn unconnected_driver(machines: &Machines) -> Option<&'static str> {
    machines.reports().find_map(|(_, report)| {
        let addresses = report
            .unreached_addresses
            .iter()
            .filter_map(|(driver, address)| Some((driver, format!("it tried {}", (*address)?))));
        let names = report.unresolved_names.iter().filter_map(|(driver, name)| {
            Some((driver, format!("the name `{}` did not resolve", name.as_ref()?.escape_debug())))
        });
        let (driver, why) = addresses.chain(names).next()?;
        Some(intern(&format!("{driver} never connected to a service; {why}")))
    })
}

const fn describe(idleness: Idleness) -> &'static str {
    match idleness {
        Idleness::NoTestEnded => "no test command that checks the system ran to its end",
        Idleness::NoDriver => "no driver was started; make the run longer",
        Idleness::NotReady => {
            "no server was ready before the end of `run.for`; make the run longer"
        }
        Idleness::EmptyLog => {
            "the program logged no line that `forbid` could have matched; let it log its results"
        }
        Idleness::IdleWorkload => {
            "the workload did not write, print or assert anything before the crash"
        }
    }
}
