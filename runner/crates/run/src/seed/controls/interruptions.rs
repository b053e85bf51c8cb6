//! Finds out what a program would have shown if a crash, a kill or an action had not ended it.
//!
//! It may have hung, or may have found a failure that it was going to report later. A restart can hide both. A control
//! run therefore repeats the run until just before the interruption, and has no further faults.

use sim_core::internal::ProcessStatus;
use sim_core::internal::check::builtin::{ASSERTIONS, STILL_WORKS};
use sim_core::internal::engine::Continuation;
use sim_core::internal::report::Warning;
use sim_core::report::ReasonKind;
use sim_core::{Duration, NodeId, Time};
use sim_probe::machine::Stage;
use sim_probe::programs::{Interruption, Program, Role, State};

use super::FinishedRun;
use crate::ending::cluster::{ClusterState, Sufficiency, stopped_clock};
use crate::ending::prober::Stopped;
use crate::ending::problem::Problem;
use crate::ending::programs::completion::{Awaited, is_endless};
use crate::ending::programs::reports;
use crate::ending::survey::Survey;
use crate::ending::{Ending, EndingRule};
use crate::findings::{Doubt, DoubtKind, ProblemKind};
use crate::report::RunReport;
use crate::report::ending::{EndingRemark, EndingReport};
use crate::scenario::RunnableScenario;
use crate::scenario::machines::Machines;
use crate::seed::controls::repetition::{self, just_before};

/// Each control run can take as long as its run, so a greater number deserves a warning.
const MANY_CONTROL_RUNS: usize = 20;

/// The workload of a crash test is often endless, and relies on its crash to keep the run short. It only continues for this many
/// events, or until its next line.
const WORKLOAD_EVENTS: u64 = 256;

/// Describes the first control run that does not pass, and notes it in `report`. `ending` is that of the original run.
pub(super) fn examine(
    run: &FinishedRun<'_>,
    rule: &EndingRule,
    ending: &EndingReport,
    report: &mut RunReport,
) -> Option<Doubt> {
    let FinishedRun { scenario, machines: original, .. } = *run;
    let chosen = choose(scenario, original, rule);
    if chosen.len() > MANY_CONTROL_RUNS {
        let text = format!(
            "a run needed more than {MANY_CONTROL_RUNS} control runs, which is slow; prefer more seeds to longer runs, or see \
             `config.control_runs`"
        );
        report.warnings.push(Warning::new("control runs", text));
    }
    let was_available = !ending.remarks.contains(&EndingRemark::UnavailableUnderFault);
    chosen.iter().find_map(|interruptions| {
        let control = ControlRun { scenario, rule, original, was_available, interruptions };
        let doubt = control.execute()?;
        report.failed_control_run = Some(just_before(control.time()));
        Some(doubt)
    })
}

/// Returns the interruptions for each control run, in order. Those of one instant share a run.
///
/// Examining all of them takes time that is quadratic in the length of the run. Unless a node needs that, consecutive seeds
/// take turns.
fn choose(
    scenario: &RunnableScenario,
    machines: &Machines,
    rule: &EndingRule,
) -> Vec<Vec<Interruption>> {
    let takes_turns = scenario.rules().evidence.samples_control_runs;
    let mut all = machines.interruptions();
    // An ignored node may hang, but must not fail.
    all.retain(|it| it.needs_control_run || takes_turns && !rule.ignored.contains(&it.node));
    let instants = Vec::from_iter(all.chunk_by(|first, second| first.time == second.time));
    let turn = rule.seed.checked_rem(instants.len() as u64);
    let chosen = (0..).zip(instants).map(|(index, instant)| {
        let is_chosen = |it: &&Interruption| it.needs_control_run || turn == Some(index);
        Vec::from_iter(instant.iter().filter(is_chosen).copied())
    });
    chosen.filter(|it| !it.is_empty()).collect()
}

/// A run without the interruptions of one instant.
struct ControlRun<'a> {
    scenario: &'a RunnableScenario,
    rule: &'a EndingRule,
    /// The machines at the end of the original run.
    original: &'a Machines,
    /// Whether the nodes that remained at the end of the original run were enough to serve requests.
    was_available: bool,
    interruptions: &'a [Interruption],
}

impl ControlRun<'_> {
    fn execute(&self) -> Option<Doubt> {
        let end = just_before(self.time());
        let doubt = repetition::repeat(self.scenario, self.rule, end, |ending| self.drive(ending));
        let doubt = doubt.unwrap_or_else(|stop| {
            let stop = stop?;
            let property = if stop.property == ASSERTIONS { ASSERTIONS } else { STILL_WORKS };
            let text = format!("at {}, {}", stop.time, stop.message);
            Some(Doubt { kind: DoubtKind::Failure, property, text })
        })?;
        let text = format!(
            "in a control run without the faults and actions from {} on, {}\nto see this in the run itself, remove \
             them or end the run before them; if the system or its test needs them by design, set \
             `config.control_runs: none` for {}",
            self.time(),
            doubt.text,
            self.scenario.names().node(self.interruptions[0].node)
        );
        Some(Doubt { text, ..doubt })
    }

    /// An interruption in the ending comes from an action or a fault of a disk that began before the scheduled end.
    fn time(&self) -> Time {
        self.interruptions[0].time.unwrap_or(self.rule.end)
    }

    /// Continues the run, and describes a request that fails, or a program that neither finishes nor makes progress.
    fn drive(&self, ending: &mut Ending<'_>) -> Result<Option<Doubt>, Stopped> {
        self.continue_programs(ending)?;
        ending.machines.order(|orders| orders.stage = Stage::Ending);
        // However late a program has started, it gets as long as in a run without faults.
        let limit = self.rule.end.since(Time::ZERO).saturating_add(ending.prober.patience());
        // A program that makes no progress at all is reported below, after a longer wait.
        ending.await_uptime()?;
        let awaited = self.awaited(ending);
        self.send_requests(ending, limit)?;
        ending.run_final_check()?;
        if ending.findings.stuck.is_none() && ending.findings.doubts.is_empty() {
            self.await_programs(&awaited, ending, limit)?;
        }
        ending.check_lock_cycles();
        ending.check_handlers()?;

        // Even a proof is only a doubt about the original run, whose replay would not show it.
        let stuck =
            ending.findings.stuck.as_ref().map(|it| it.evidence(self.scenario.names()).text);
        let doubt = stuck.map(|text| Doubt::new(DoubtKind::Hang, text));
        let doubt = doubt.or_else(|| ending.findings.ranked_doubts().first().copied().cloned());
        Ok(doubt.or_else(|| {
            let text = reports::ambiguous_line(ending.machines)?;
            Some(Doubt {
                kind: DoubtKind::Untested(ReasonKind::Undecided),
                property: ASSERTIONS,
                text,
            })
        }))
    }

    /// Continues up to the scheduled end, for as long as that can make a difference.
    fn continue_programs(
        &self,
        Ending { prober, machines, .. }: &mut Ending<'_>,
    ) -> Result<(), Stopped> {
        let (now, first_event) = (prober.run.now(), prober.run.counters().events);
        // A final command may expect that the drivers have had the whole run for their work.
        let has_final_check = machines.final_check().is_some();
        prober.run_while(self.rule.end.max(now).since(now), |run| {
            let events = run.counters().events - first_event;
            has_final_check
                || stopped_clock(run).is_some()
                || self.interruptions.iter().any(|it| may_still_report(it, machines, events))
        })
    }

    fn send_requests(&self, ending: &mut Ending<'_>, limit: Duration) -> Result<(), Stopped> {
        if self.rule.kinds.is_empty() {
            return Ok(());
        }
        // The pending requests have ended by now. No earlier success counts, and the original run has checked the data.
        ending.survey = Survey::of(ending.prober.run, self.rule, false);
        ending.survey.recent = ending.prober.run.now();
        ending.survey.unproven_kinds.clone_from(&self.rule.kinds);
        ending.survey.unread.clear();
        let cluster = ClusterState::of(ending.prober.run, self.rule);
        if let Some(Problem::Symptom(symptom)) = ending.attempt(&cluster, limit)? {
            // A node may have halted meanwhile.
            let mut cluster = ClusterState::of(ending.prober.run, self.rule);
            // The original run has shown that the system does not need the nodes that have left.
            if self.was_available && has_node_left(ending.prober.run) && !cluster.is_damaged() {
                cluster.sufficiency = Sufficiency::Sufficient;
            }
            ending.blame(symptom, &cluster);
        }
        ending.check_rejections()
    }

    fn await_programs(
        &self,
        awaited: &Awaited<'_>,
        ending: &mut Ending<'_>,
        limit: Duration,
    ) -> Result<(), Stopped> {
        let unfinished = awaited.wait(&mut ending.prober, limit)?;
        let Some(program) =
            unfinished.filter(|it| self.must_show_progress(it.node, ending.machines))
        else {
            return Ok(());
        };
        let mut doubt = ending.doubt_about(&program, "even if it is not interrupted");
        // The usual advice would not help, because a control run checks no property.
        if let State::Failed(how) = &program.state {
            doubt.text = format!(
                "the program on {} failed: {how}",
                self.scenario.names().node(program.node)
            );
        }
        let cluster = ClusterState::of(ending.prober.run, self.rule);
        if !ending.findings.excuse(ProblemKind::Unfinished, cluster.excuses()) {
            ending.findings.doubts.push(doubt);
        }
        Ok(())
    }

    /// Returns the interrupted tests. If a server was interrupted, returns all tests, because only they can reveal its hang.
    fn awaited<'a>(&self, ending: &Ending<'a>) -> Awaited<'a> {
        let (run, machines) = (&*ending.prober.run, ending.machines);
        // A server counts as a test until it listens.
        let listens_later = |node| self.original.has_program(node, |it| it.role == Role::Server);
        let has_server = self
            .interruptions
            .iter()
            .any(|it| !is_test(it.node, machines) || listens_later(it.node));
        ending.awaited().select(|node, current_step| {
            let Some(interruption) = self.interruptions.iter().find(|it| it.node == node) else {
                return (has_server && self.must_show_progress(node, machines))
                    .then_some(current_step);
            };
            // A client that is retired after its server cannot make progress in between.
            let is_retired =
                has_node_left(run) && self.original.program(node)?.steps == interruption.last_step;
            // An endless program may have hung after the progress that it has made in this control run so far.
            let is_endless = machines.has_program(node, is_endless);
            let step = if is_endless { current_step } else { interruption.last_step };
            (self.must_show_progress(node, machines) && !is_retired).then_some(step)
        })
    }

    /// Whether the program must show progress itself, because no other can do that on its behalf.
    fn must_show_progress(&self, node: NodeId, machines: &Machines) -> bool {
        is_test(node, machines)
            || !self.original.programs().any(|(_, it)| it.tests_servers())
            || self.original.has_program(node, Program::works_unasked)
    }
}

fn has_node_left(run: &dyn Continuation) -> bool {
    (0..run.plan().nodes).any(|it| run.node(NodeId(it)).status == ProcessStatus::Left)
}

fn is_test(node: NodeId, machines: &Machines) -> bool {
    machines.has_program(node, |it| it.role != Role::Server)
}

/// Whether the program may still report a failure, `events` after the time of its interruption.
fn may_still_report(interruption: &Interruption, machines: &Machines, events: u64) -> bool {
    machines.program(interruption.node).is_none_or(|it| match it.role {
        // The control run waits for its last line anyway.
        Role::LogsDone => false,
        Role::Workload if events >= WORKLOAD_EVENTS => false,
        _ => it.state.is_running(),
    })
}
