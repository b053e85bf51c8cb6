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
pub(super) struct Interruption {
    node: NodeId,
    /// The number of the last step in which it ran.
    last_step: u64,
}

impl Interruption {
    /// Returns those of the run on this thread. There is at most one for each node, which bounds the cost.
    pub(super) fn all(rule: &EndingRule) -> Vec<Self> {
        with_programs(|programs| {
            let watched = programs
                .iter()
                .filter(|(node, it)| it.role != Role::Server && !rule.ignored.contains(node));
            watched
                .filter_map(|(node, it)| {
                    Some(Self { node, last_step: it.silences.suspected_hang()? })
                })
                .collect()
        })
    }

    /// Repeats the run up to the interruption, and continues it without faults. Returns why that does not pass.
    pub(super) fn find_hang(
        self,
        scenario: &RunnableScenario,
        rule: &EndingRule,
    ) -> Option<String> {
        // The runs must not part any earlier, because a fault after the program's last step may have caused the hang.
        let time = control::repeat(scenario, rule, rule.end, |run| self.find_time(run))?;
        let just_before = Time::from_nanos(time.as_nanos().saturating_sub(1));
        control::repeat(scenario, rule, just_before, |run| {
            watch::resume(run);
            self.examine(run, rule, scenario.names())
        })
    }

    /// Runs until the interruption, and returns its time. The original run could not record this time, because a node
    /// executes no code when it crashes.
    fn find_time(self, run: &mut dyn Continuation) -> Option<Time> {
        let is_interrupted = |run: &dyn Continuation| {
            let steps = with_programs(|it| it.get(self.node).map_or(0, |program| program.steps));
            steps > self.last_step
                || steps == self.last_step && run.node(self.node).readiness.is_none()
        };
        while !is_interrupted(run) && watch::step(run).0 {
            watch::report_progress(run);
        }
        is_interrupted(run).then(|| run.now())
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
