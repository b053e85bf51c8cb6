//! Finds out what a program would have shown if a crash, a kill or an action had not ended it.
//!
//! It may have hung, or may have known of a failure that it was going to report later. A restart can hide both. Each
//! suspected interruption therefore gets a control run, which repeats the run until just before it, and has no further faults.

use sim_core::check::builtin::{ASSERTIONS, STILL_WORKS};
use sim_core::engine::{Continuation, EndingStep};
use sim_core::fault::FaultKind;
use sim_core::report::{PropertyResult, ReasonKind, Warning};
use sim_core::{Duration, NodeId, ProcessStatus, Time};
use sim_probe::programs::{Interruption, Programs, Role, State};
use sim_probe::unflushed::BufferCheck;
use sim_probe::work::{self, Stage};

use super::cluster::ClusterState;
use super::completion::{Awaited, with_programs};
use super::control::{self, NoResults};
use super::prober::{Prober, Stopped};
use super::problem::Problem;
use super::{Ending, EndingRule};
use crate::run::report::RunReport;
use crate::run::runnable::RunnableScenario;
use crate::run::{unflushed, watch};

/// Each control run can take as long as its run, so a greater number deserves a warning.
const MANY_CONTROL_RUNS: usize = 20;

/// Call this before the first event of a run. One without an ending has no control runs either.
pub(in crate::run) fn prepare(rule: Option<&EndingRule>) {
    with_programs(|programs| programs.has_control_runs = rule.is_some_and(|it| !it.may_be_stuck));
}

/// Call this after each event until the scheduled end.
pub(in crate::run) fn record_time(now: Time) {
    with_programs(|programs| programs.finish_event(now));
}

/// Makes a run inconclusive if one of its control runs does not pass. This must not be called during a run.
pub(in crate::run) fn overrule(
    report: &mut RunReport,
    programs: &Programs,
    scenario: &RunnableScenario,
    rule: &EndingRule,
) {
    if !report.has_passed() || !programs.has_control_runs {
        return;
    }
    let mut suspected = Vec::from_iter(programs.suspected_interruptions().copied());
    suspected.retain(|it| it.may_hide_failure || !rule.ignored.contains(&it.node));
    let simultaneous = suspected.chunk_by(|first, second| first.time == second.time);
    let runs = Vec::from_iter(simultaneous.map(|interruptions| ControlRun {
        scenario,
        rule,
        original: programs,
        interruptions,
    }));
    if runs.len() > MANY_CONTROL_RUNS {
        let text = format!(
            "a run needed more than {MANY_CONTROL_RUNS} control runs, which is slow; prefer more seeds to longer runs or, if \
             the programs log each failure at once, set `config.progress` and `config.control_runs: suspected`"
        );
        report.warnings.push(Warning::new("control runs", text));
    }
    if let Some(Doubt { property, text }) = runs.iter().find_map(ControlRun::execute) {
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
    interruptions: &'a [Interruption],
}

impl ControlRun<'_> {
    fn execute(&self) -> Option<Doubt> {
        // The runs must not part any earlier, because a fault after the program's last step may have caused a hang.
        let just_before = Time::from_nanos(self.time().as_nanos().saturating_sub(1));
        let may_hide_failure = self.interruptions.iter().any(|it| it.may_hide_failure);
        let buffers = unflushed::new_check(self.scenario).filter(|_| may_hide_failure);
        control::repeat(self.scenario, self.rule, just_before, |run| {
            let (doubt, work) =
                BufferCheck::scope(buffers.as_ref(), || work::collect(|| self.drive(run)));
            doubt.or_else(|| Some(self.doubt(ASSERTIONS, &buffers?.finish(&work.programs)?)))
        })
    }

    /// An interruption in the ending comes from an action or a fault of a disk that began before the scheduled end.
    fn time(&self) -> Time {
        self.interruptions[0].time.unwrap_or(self.rule.end)
    }

    fn doubt(&self, property: &'static str, problem: &str) -> Doubt {
        let mut text = format!(
            "in a control run without the faults and actions from {} on, {problem}\nremove those faults and actions to \
             see this in the run itself",
            self.time()
        );
        if property == STILL_WORKS {
            text += "; if the program is meant to wait for them, let it log `config.progress` meanwhile, and set \
                     `config.control_runs: suspected`";
        }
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
        self.end_faults(prober)?;
        let rest = rule.end.max(prober.run.now()).since(prober.run.now());
        prober.run_while(rest, |_| self.interruptions.iter().any(may_report_at_any_time))?;
        // However late a program has started, it gets as long as in a run without faults.
        let limit = rule.end.since(Time::ZERO).saturating_add(prober.patience());
        let awaited = self.awaited(prober.run);
        match self.find_failed_request(ending, limit)? {
            None => self.find_unfinished(&awaited, &mut ending.prober, limit),
            failure => Ok(failure),
        }
    }

    fn find_failed_request(
        &self,
        ending: &mut Ending<'_>,
        limit: Duration,
    ) -> Result<Option<String>, Stopped> {
        let cluster = ClusterState::of(ending.prober.run, self.rule);
        if !self.rule.kinds.is_empty()
            && let Some(Problem::Symptom(symptom)) = ending.attempt(&cluster, limit)?
        {
            ending.blame(symptom, &cluster);
        }
        Ok(ending.findings.stuck.as_ref().map(|it| it.evidence(self.scenario.names()).text))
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
        Ok(unfinished.filter(|it| !is_excused && it.role != Role::Server).map(|it| {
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
        let has_server = !self.interruptions.iter().all(|it| is_test(it.node));
        let has_node_left =
            (0..run.world().nodes).any(|it| run.node(NodeId(it)).status == ProcessStatus::Left);
        Awaited::from_now(run, self.rule).select(|node, current_step| {
            let Some(interruption) = self.interruptions.iter().find(|it| it.node == node) else {
                return (has_server && is_test(node)).then_some(current_step);
            };
            // A client that is retired after its server cannot make progress in between.
            let is_retired =
                has_node_left && self.original.get(node)?.steps == interruption.last_step;
            (is_test(node) && !is_retired).then_some(interruption.last_step)
        })
    }

    fn end_faults(&self, prober: &mut Prober<'_>) -> Result<(), Stopped> {
        work::access(|run| {
            run.stage = Stage::Ending;
            run.programs.are_protected = true;
            run.programs.are_awaited = true;
        });
        // An ending cancels all later faults, but the program may be waiting for a node that joins late.
        let later = prober.run.world().faults.iter().filter(|it| it.at > prober.run.now());
        let starts = later.filter(|it| matches!(it.kind, FaultKind::Start { .. }));
        let starts = starts.map(|it| EndingStep::Inject(it.kind.clone())).collect();
        prober.begin()?;
        prober.take_steps(starts)?;
        prober.end_all_faults(self.rule)?;
        self.rule.fallback_delay.map_or(Ok(()), |delay| prober.set_delays(delay))
    }
}

fn is_test(node: NodeId) -> bool {
    with_programs(|programs| programs.get(node).is_some_and(|it| it.role != Role::Server))
}

/// Whether the program must continue until the scheduled end. Others have reported their failures by a line that the control run
/// waits for anyway, which is either their `done` line or the next line of a workload.
fn may_report_at_any_time(interruption: &Interruption) -> bool {
    interruption.may_hide_failure
        && with_programs(|programs| {
            programs.get(interruption.node).is_none_or(|it| {
                it.state.is_running() && !matches!(it.role, Role::LogsDone | Role::Workload)
            })
        })
}
