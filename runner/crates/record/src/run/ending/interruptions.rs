//! Finds out whether a program had hung before a crash or an action ended it. It may well finish after its restart.

use sim_core::engine::{Continuation, EndingStep};
use sim_core::fault::FaultKind;
use sim_core::{NodeId, Time};
use sim_probe::programs::Role;
use sim_text::names::NodeNames;

use super::cluster::ClusterState;
use super::completion::{Awaited, with_programs};
use super::prober::{Prober, Stopped};
use super::{EndingRule, control};
use crate::run::runnable::RunnableScenario;
use crate::run::watch;

/// A program that had been silent for unusually long when it was ended.
#[derive(Clone, Copy)]
struct Interruption {
    node: NodeId,
    /// The number of the last step in which it ran.
    last_step: u64,
}

/// The interruptions of a run that need a control run.
#[derive(Default)]
pub(super) struct Interruptions(Vec<Interruption>);

impl Interruptions {
    /// Returns those of the run on this thread.
    pub(super) fn of_current_run(rule: &EndingRule) -> Self {
        Self(with_programs(|programs| {
            let watched = programs
                .iter()
                .filter(|(node, it)| it.role != Role::Server && !rule.ignored.contains(node));
            watched
                .flat_map(|(node, it)| {
                    it.silences
                        .suspected_hangs()
                        .map(move |last_step| Interruption { node, last_step })
                })
                .collect()
        }))
    }

    /// Repeats the run up to each interruption, and continues it without faults. Returns why the first of these control
    /// runs does not pass.
    pub(super) fn find_hang(
        &self,
        scenario: &RunnableScenario,
        rule: &EndingRule,
    ) -> Option<String> {
        if self.0.is_empty() {
            return None;
        }
        let times = control::repeat(scenario, rule, rule.end, |run| self.find_times(run));
        self.0.iter().zip(times).find_map(|(interruption, time)| {
            let Some(time) = time else {
                return Some(format!(
                    "the program on {} may have hung: it was interrupted too late for a control run; make the run longer",
                    scenario.names().node(interruption.node)
                ));
            };
            // The runs must not part any earlier, because a fault after the program's last step may have caused the hang.
            let just_before = Time::from_nanos(time.as_nanos().saturating_sub(1));
            control::repeat(scenario, rule, just_before, |run| {
                watch::resume(run);
                interruption.examine(run, rule, scenario.names())
            })
        })
    }

    /// Returns the time of each interruption, unless it comes after the scheduled end. The original run could not record
    /// these times, because a node executes no code when it crashes.
    fn find_times(&self, run: &mut dyn Continuation) -> Vec<Option<Time>> {
        let mut times = vec![None; self.0.len()];
        let mut is_running = true;
        while is_running && times.contains(&None) {
            is_running = watch::step(run).0;
            watch::report_progress(run);
            for (interruption, time) in self.0.iter().zip(&mut times) {
                if time.is_none() && interruption.has_happened(run) {
                    *time = Some(run.now());
                }
            }
        }
        times
    }
}

impl Interruption {
    fn has_happened(self, run: &dyn Continuation) -> bool {
        let steps = with_programs(|it| it.get(self.node).map_or(0, |program| program.steps));
        steps > self.last_step || steps == self.last_step && run.node(self.node).readiness.is_none()
    }

    fn examine(
        self,
        run: &mut dyn Continuation,
        rule: &EndingRule,
        names: &NodeNames,
    ) -> Option<String> {
        if run.violation().is_none() {
            let mut prober = Prober::new(run, rule);
            if let Ok(hang) = self.continue_without_faults(&mut prober, rule, names) {
                return hang;
            }
        }
        // Without a violation, the run has only reached the time after which the command has no use for it.
        let stop = run.violation()?;
        Some(format!(
            "a control run, in which the program on {} is not interrupted, stopped at {}: {}",
            names.node(self.node),
            stop.time,
            stop.message
        ))
    }

    fn continue_without_faults(
        self,
        prober: &mut Prober<'_>,
        rule: &EndingRule,
        names: &NodeNames,
    ) -> Result<Option<String>, Stopped> {
        // An ending cancels all later faults, but the program may be waiting for a node that joins late.
        let later = prober.run.world().faults.iter().filter(|it| it.at > prober.run.now());
        let starts = later.filter(|it| matches!(it.kind, FaultKind::Start { .. }));
        let starts = starts.map(|it| EndingStep::Inject(it.kind.clone())).collect();
        prober.begin()?;
        prober.take_steps(starts)?;
        prober.end_all_faults(rule)?;
        if let Some(delay) = rule.fallback_delay {
            prober.set_delays(delay)?;
        }
        // However late the program has started, it gets as long as in a run without faults.
        let limit = rule.end.since(Time::ZERO).saturating_add(prober.patience());
        let unfinished = Awaited::after_step(self.node, self.last_step).wait(prober, limit)?;
        let is_excused = ClusterState::of(prober.run, rule).has_lost_node_to_damage();
        let hung = unfinished.filter(|it| !is_excused && it.role != Role::Server);
        Ok(hung.map(|it| it.describe(names, "even if it is not interrupted")))
    }
}
