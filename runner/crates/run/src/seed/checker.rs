//! Executes a run that has begun: measures it, checks it, gives it its ending and weighs the findings.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::Time;
use sim_core::internal::engine::Simulator;
use sim_core::internal::report::{Warning, WarningKind};
use sim_core::internal::schedule::DecisionSchedule;
use sim_core::report::ReasonKind;
use sim_probe::machine::Stage;
use sim_scenario::LongOutage;
use sim_text::durations::rough;

use crate::checks::{CheckedRun, PropertyChecks};
use crate::ending::programs::reports;
use crate::ending::{EndingRule, RunResults};
use crate::process::watch;
use crate::report::{DetectionPoint, RunReport};
use crate::scenario::late_clients::LateClients;
use crate::scenario::machines::Machines;
use crate::scenario::{RunSetup, RunnableScenario};
use crate::seed::controls::FinishedRun;
use crate::seed::fault_period::FaultPeriod;
use crate::seed::recovery;
use crate::seed::smoke_requests::SmokeRequests;
use crate::seed::statistics::Statistics;
use crate::seed::weighing::weigh;

/// Checks the runs of one scenario.
pub(super) struct RunChecker<'a> {
    runs: &'a RunnableScenario,
    checks: PropertyChecks<'a>,
    pub(super) statistics: Statistics<'a>,
    /// Warnings about calls that were made during one-time initialisation and could not be simulated. These warnings
    /// are added to every run.
    warnings: Vec<Warning>,
    /// Whether a run that passes gets control runs.
    pub(super) has_control_runs: bool,
    /// The source location of the last run's panic, if any.
    pub(super) place: Option<String>,
    /// The time up to which the last run counts for statistics.
    pub(super) ended: Time,
}

/// What the checker keeps of a [`RunSetup`].
pub(super) struct BegunRun {
    seed: u64,
    schedule: Option<Rc<RefCell<DecisionSchedule>>>,
    late_clients: Option<Rc<RefCell<LateClients>>>,
    ending: Option<Box<EndingRule>>,
    long_outage: Option<LongOutage>,
}

impl BegunRun {
    pub(super) fn of(runs: &RunnableScenario, setup: &RunSetup) -> Self {
        let RunSetup { inputs, schedule, cutoff, .. } = setup;
        Self {
            seed: inputs.seed,
            schedule: schedule.clone(),
            late_clients: setup.late_script.as_ref().map(|script| Rc::clone(&script.clients)),
            ending: EndingRule::of(runs, setup, *cutoff),
            long_outage: LongOutage::of(&inputs.plan.faults),
        }
    }
}

impl<'a> RunChecker<'a> {
    pub(super) fn new(runs: &'a RunnableScenario) -> Self {
        Self {
            runs,
            checks: PropertyChecks::new(runs),
            statistics: Statistics::new(runs),
            warnings: runs.warm_up(),
            has_control_runs: true,
            place: None,
            ended: Time::ZERO,
        }
    }

    /// Runs the simulation, including its ending, and checks it. Abandons the run if `is_enough` returns true before its
    /// scheduled end.
    pub(super) fn finish_unless(
        &mut self,
        simulation: &mut dyn Simulator,
        mut begun: BegunRun,
        is_enough: &dyn Fn() -> bool,
    ) -> Option<RunReport> {
        let (runs, seed) = (self.runs, begun.seed);
        let run = simulation.continuation().filter(|_| runs.metadata.runs_programs);
        let machines = run.map(|run| Machines::of(run)).unwrap_or_default();
        if runs.metadata.runs_programs {
            sim_probe::progress::show_output("");
        }
        // The results are large, so they are not passed back through each layer of the session.
        let (mut measured, mut finished, mut period) = (None, None, None);
        let ((), mut warnings) = watch::session(simulation, |simulation| {
            let finish_event = |now| machines.finish_event(now);
            let after_event = runs.scenario.kind().is_linux().then_some(&finish_event as _);
            let place = watch::resume_until(simulation, is_enough, after_event);
            if is_enough() {
                return;
            }
            let report = measured.insert(self.statistics.measure(simulation, &machines, seed));
            if let Some(timing) = simulation.timing() {
                report.service.moment = timing.reached.first().copied().flatten();
                if let Some((rule, end)) = begun.ending.as_mut().zip(timing.early_end) {
                    rule.end = end;
                }
            }
            let has_missed_fault =
                simulation.timing().is_some_and(|timing| timing.reached.contains(&None));
            if self.statistics.measures_recovery() && !has_missed_fault {
                let period = period.insert(FaultPeriod::of(simulation, &machines));
                report.service.recovery =
                    period.calm.map(|calm| recovery::measure(simulation, &machines, calm));
                report.service.during_fault = period.count_clients(simulation);
            }
            let has_reply = !report.operations.latencies.is_empty();
            let mut checked = self.checks.check(simulation, place, has_reply);
            let results = RunResults::new(&self.checks, &mut checked);
            machines.order(|orders| orders.stage = Stage::Ending);
            let (run, rule) = (simulation.continuation(), begun.ending.as_deref());
            let ending = run.and_then(|run| results.conclude(runs, rule, (run, &machines)));
            finished = Some((checked, ending));
        });
        let (report, (CheckedRun { results, origin, verified }, ending)) =
            (measured.as_mut()?, finished?);
        (self.place, self.ended) = (origin.panic, report.ended);
        report.results = results;
        report.evidence.set_verified(verified);
        warnings.extend_from_slice(&self.warnings);
        report.warnings = warnings;
        if let Some(schedule) = &begun.schedule {
            report.taken = schedule.borrow().taken().to_vec();
        }
        if let Some(clients) = &begun.late_clients {
            report.late_clients.clone_from(&clients.borrow().0);
        }
        let simulation = &*simulation;
        report.detected = DetectionPoint {
            time: simulation.now(),
            event: simulation.counters().events,
            machine: origin.machine,
        };

        let (rule, (outcome, findings)) = (begun.ending.as_deref(), ending.unzip());
        let mut findings = findings.unwrap_or_default();
        if runs.settings().plan.clients.count == 0 {
            match period.zip(SmokeRequests::of(simulation, &machines)) {
                Some((period, smoke)) => smoke.measure_fault(&period, &mut report.service),
                None => recovery::continue_into_ending(report, findings.readiness),
            }
        }
        self.statistics.finish(&machines, report);
        if let Some((outcome, rule)) = outcome.as_ref().zip(rule) {
            outcome.record(runs, rule, report, &mut findings);
        }
        findings.add_escapes(&report.warnings);
        if runs.metadata.runs_programs {
            reports::read(&machines, runs, report, &mut findings);
            // A final command may be the only one that uses the network.
            report.evidence.has_message_in_ending =
                simulation.counters().delivered > 0 && report.counters.delivered == 0;
            let has_ended = outcome.is_some_and(|it| !it.was_stopped);
            let run =
                FinishedRun { scenario: runs, simulation, machines: &machines, rule, has_ended };
            run.examine_stalls(report, &mut findings);
            if self.has_control_runs {
                run.challenge_failure(report, &mut findings);
                run.challenge_pass(report, &mut findings);
            }
        }
        weigh(report, &findings, runs, rule);

        // The reason already describes the call.
        if report.undecided().is_some_and(|(_, reason)| reason.kind == ReasonKind::Escape) {
            report.warnings.clear();
        }
        if report.violated().is_none() {
            report.warnings.retain(|warning| warning.kind != WarningKind::ViolationContext);
            report.warnings.extend(crate::checks::restore_check::unused_exemptions(simulation));
        } else if runs.metadata.runs_programs {
            report.offenders =
                crate::report::offenders::look_up(simulation, report.offending_requests());
        }
        if report.violated().is_some() {
            let outage = begun.long_outage.filter(|outage| simulation.now() > outage.start);
            report.warnings.extend(outage.map(|outage| long_outage_context(seed, outage, runs)));
        }
        let culprit = report.violated().and(origin.machine);
        report.culprit = culprit.map(|machine| runs.names().machine(machine, simulation.plan()));
        measured
    }
}

/// Names the declaration that rules out a long outage, for a system that fails after one by design.
fn long_outage_context(seed: u64, outage: LongOutage, runs: &RunnableScenario) -> Warning {
    let (subject, remedy) = match runs.metadata.runs_programs {
        true => ("system", "bound the faults with `run.chaos`"),
        false => ("protocol", "declare `faults_end_within` in its fault model"),
    };
    let text = format!(
        "seed {seed} takes a node away for {}. If the shrunk run still has that outage, and the {subject} \
         need not survive it, {remedy}, and delete any regression that has it",
        rough(outage.length)
    );
    Warning::new("long outage", text).with_kind(WarningKind::ViolationContext)
}
