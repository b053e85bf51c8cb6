//! Finds out what a program would have shown if a crash, a kill or an action had not ended it.
//!
//! It may have hung, or may have known of a failure that it was going to report later. A restart can hide both. A control
//! run therefore repeats the run until just before the interruption, and has no further faults.

use sim_core::check::builtin::{ASSERTIONS, STILL_WORKS};
use sim_core::engine::{Continuation, Simulator};
use sim_core::report::{PropertyResult, ReasonKind, Warning};
use sim_core::{Duration, NodeId, ProcessStatus, Time};
use sim_probe::programs::{Interruption, Program, Programs, Role, State, Suspicion};
use sim_probe::work::{self, RunWork, Stage};

use super::cluster::{ClusterState, Sufficiency, stopped_clock};
use super::completion::{Awaited, is_endless, with_programs};
use super::control::{self, NoResults, end_faults, just_before};
use super::prober::{Prober, Stopped};
use super::problem::Problem;
use super::survey::Survey;
use super::{Ending, EndingRemark, EndingRule, script, suspects};
use crate::run::process::watch;
use crate::run::report::RunReport;
use crate::run::scenario::runnable::RunnableScenario;

/// Each control run can take as long as its run, so a greater number deserves a warning.
const MANY_CONTROL_RUNS: usize = 20;

/// The workload of a crash test is often endless, and relies on its crash to keep the run short. It only continues for this many
/// events, or until its next line.
const WORKLOAD_EVENTS: u64 = 256;

/// Call this before the first event of a run. Without a rule, it has no control runs.
pub(crate) fn prepare(rule: Option<&EndingRule>) {
    with_programs(|programs| programs.has_control_runs = rule.is_some_and(|it| !it.may_be_stuck));
}

/// Call this after each event until the scheduled end.
pub(crate) fn record_time(now: Time) {
    with_programs(|programs| programs.finish_event(now));
}

/// Makes a run inconclusive if one of its control runs does not pass. This must not be called during a run.
pub(crate) fn overrule(
    report: &mut RunReport,
    run: &dyn Simulator,
    work: &RunWork,
    scenario: &RunnableScenario,
    rule: &EndingRule,
) {
    let programs = &work.programs;
    if !report.has_passed() || !programs.has_control_runs || !programs.has_machines() {
        return;
    }
    let chosen = suspects::choose(run, work, rule, scenario.outline().swarm.is_some());
    let was_available = !report.ending.remarks.contains(&EndingRemark::UnavailableUnderFault);
    let runs = Vec::from_iter(chosen.iter().map(|interruptions| ControlRun {
        scenario,
        rule,
        original: programs,
        was_available,
        interruptions,
    }));
    if runs.len() > MANY_CONTROL_RUNS {
        let text = format!(
            "a run needed more than {MANY_CONTROL_RUNS} control runs, which is slow; prefer more seeds to longer runs, or see \
             `config.control_runs`"
        );
        report.warnings.push(Warning::new("control runs", text));
    }
    let doubt = runs.iter().find_map(ControlRun::execute).or_else(|| {
        let text = script::find_ignored_request(run, programs, scenario, rule)?;
        Some(Doubt { property: STILL_WORKS, text })
    });
    if let Some(Doubt { property, text }) = doubt {
        report.set(property, PropertyResult::not_checked(ReasonKind::Undecided, text));
        report.ending.has_failed = true;
    }
}

/// Why a control run does not pass.
struct Doubt {
    property: &'static str,
    text: String,
}

/// A run without the interruptions of one instant.
struct ControlRun<'a> {
    scenario: &'a RunnableScenario,
    rule: &'a EndingRule,
    /// The programs at the end of the original run.
    original: &'a Programs,
    /// Whether the nodes that remained at the end of the original run were enough to serve requests.
    was_available: bool,
    interruptions: &'a [Interruption],
}

impl ControlRun<'_> {
    fn execute(&self) -> Option<Doubt> {
        control::repeat(self.scenario, self.rule, just_before(self.time()), |run| {
            let (doubt, work) = work::collect(|| self.drive(run));
            doubt.or_else(|| {
                Some(self.doubt(ASSERTIONS, &crate::run::findings::work::ambiguous_line(&work)?))
            })
        })
    }

    /// An interruption in the ending comes from an action or a fault of a disk that began before the scheduled end.
    fn time(&self) -> Time {
        self.interruptions[0].time.unwrap_or(self.rule.end)
    }

    fn doubt(&self, property: &'static str, problem: &str) -> Doubt {
        let text = format!(
            "in a control run without the faults and actions from {} on, {problem}\nto see this in the run itself, remove \
             them or end the run before them; if the system or its test needs them by design, set \
             `config.control_runs: none` for {}",
            self.time(),
            self.scenario.names().node(self.interruptions[0].node)
        );
        Doubt { property, text }
    }

    fn drive(&self, run: &mut dyn Continuation) -> Option<Doubt> {
        watch::resume(run);
        if run.violation().is_none()
            && let Ok(hang) =
                self.find_hang(&mut Ending::new(self.scenario, self.rule, run, &mut NoResults))
        {
            return Some(self.doubt(STILL_WORKS, &hang?));
        }
        // Without a violation, the run has only reached the time after which the command has no use for it.
        let stop = run.violation()?;
        let property = if stop.property == ASSERTIONS { ASSERTIONS } else { STILL_WORKS };
        Some(self.doubt(property, &format!("at {}, {}", stop.time, stop.message)))
    }

    /// Continues the run, and describes a request that fails, or a program that neither finishes nor makes progress.
    fn find_hang(&self, ending: &mut Ending<'_>) -> Result<Option<String>, Stopped> {
        let (rule, prober) = (self.rule, &mut ending.prober);
        end_faults(prober, rule)?;
        self.continue_programs(prober)?;
        work::access(|run| run.stage = Stage::Ending);
        // However late a program has started, it gets as long as in a run without faults.
        let limit = rule.end.since(Time::ZERO).saturating_add(prober.patience());
        if self.interruptions.iter().any(|it| it.suspicion == Suspicion::UnreportedFailure) {
            // A program that makes no progress at all is reported below, after a longer wait.
            ending.await_uptime()?;
        }
        let awaited = self.awaited(ending.prober.run);
        self.send_requests(ending, limit)?;
        ending.run_final_check()?;
        if ending.findings.stuck.is_none() && ending.findings.doubt.is_none() {
            ending.findings.doubt = self.find_unfinished(&awaited, &mut ending.prober, limit)?;
        }
        ending.check_lock_cycles();
        ending.check_handlers()?;
        let stuck = ending.findings.stuck.as_ref();
        let stuck = stuck.map(|it| it.evidence(self.scenario.names()).text);
        Ok(stuck.or_else(|| ending.findings.doubt.take()))
    }

    /// Continues up to the scheduled end, for as long as that can make a difference.
    fn continue_programs(&self, prober: &mut Prober<'_>) -> Result<(), Stopped> {
        let (now, first_event) = (prober.run.now(), prober.run.counters().events);
        // A final command may expect that the drivers have had the whole run for their work.
        let has_final_check = work::access(|run| run.has_final_check()) == Some(true);
        prober.run_while(self.rule.end.max(now).since(now), |run| {
            let events = run.counters().events - first_event;
            has_final_check
                || stopped_clock(run).is_some()
                || self.interruptions.iter().any(|it| may_still_report(it, events))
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

    fn find_unfinished(
        &self,
        awaited: &Awaited,
        prober: &mut Prober<'_>,
        limit: Duration,
    ) -> Result<Option<String>, Stopped> {
        let unfinished = awaited.wait(prober, limit)?;
        let is_excused = ClusterState::of(prober.run, self.rule).has_lost_node_to_damage();
        let names = self.scenario.names();
        Ok(unfinished.filter(|it| !is_excused && self.must_show_progress(it.node)).map(|it| {
            match &it.state {
                State::Failed(how) => {
                    format!("the program on {} failed: {how}", names.node(it.node))
                }
                _ => it.describe(names, "even if it is not interrupted"),
            }
        }))
    }

    /// Returns the interrupted tests. If a server was interrupted, returns all tests, because only they can reveal its hang.
    fn awaited(&self, run: &dyn Continuation) -> Awaited {
        // A server counts as a test until it listens.
        let listens_later =
            |node| self.original.get(node).is_some_and(|it| it.role == Role::Server);
        let has_server =
            self.interruptions.iter().any(|it| !is_test(it.node) || listens_later(it.node));
        Awaited::from_now(run, self.rule).select(|node, current_step| {
            let Some(interruption) = self.interruptions.iter().find(|it| it.node == node) else {
                return (has_server && self.must_show_progress(node)).then_some(current_step);
            };
            // A client that is retired after its server cannot make progress in between.
            let is_retired =
                has_node_left(run) && self.original.get(node)?.steps == interruption.last_step;
            // An endless program may have hung after the progress that it has made in this control run so far.
            let is_endless = with_programs(|it| it.get(node).is_some_and(is_endless));
            let step = if is_endless { current_step } else { interruption.last_step };
            (self.must_show_progress(node) && !is_retired).then_some(step)
        })
    }

    /// Whether the program must show progress itself, because no other can do that on its behalf.
    fn must_show_progress(&self, node: NodeId) -> bool {
        is_test(node)
            || !self.original.iter().any(|(_, it)| it.tests_servers())
            || self.original.get(node).is_some_and(Program::works_unasked)
    }
}

fn has_node_left(run: &dyn Continuation) -> bool {
    (0..run.world().nodes).any(|it| run.node(NodeId(it)).status == ProcessStatus::Left)
}

fn is_test(node: NodeId) -> bool {
    with_programs(|programs| programs.get(node).is_some_and(|it| it.role != Role::Server))
}

/// Whether the program may still report a failure, `events` after the time of its interruption.
fn may_still_report(interruption: &Interruption, events: u64) -> bool {
    interruption.suspicion == Suspicion::UnreportedFailure
        && with_programs(|programs| {
            programs.get(interruption.node).is_none_or(|it| match it.role {
                // The control run waits for its last line anyway.
                Role::LogsDone => false,
                Role::Workload if events >= WORKLOAD_EVENTS => false,
                _ => it.state.is_running(),
            })
        })
}
