//! Sweeps one variant in one scenario, and compares the result with the expected verdicts.

use std::ops::ControlFlow;
use std::sync::atomic::AtomicBool;

use sim_run::catalogue::Catalogue;
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_scenario::ScenarioSource;
use sim_search::budget::TimeBudget;
use sim_search::conclusion::Sweep;
use sim_search::sweep::{SummaryDetail, SweepEvent, SweepSettings};
use sim_search::verdict::{Verdict, VerdictKind, VerdictReasonKind};

use crate::expected::{self, Harm, Trigger, Variant};
use crate::nodes::Point;
use crate::scenarios::Disruption::{
    BackupLost, LeaderRestart, MessageLoss, RandomBackupLost, Swarm,
};
use crate::scenarios::Scenario;

/// A node cannot tell whether its reply arrived. Among this many lost messages, there is almost certainly a reply.
const MANY_LOST_MESSAGES: u64 = 25;

/// Whether a sabotage takes effect in a sweep.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Exposure {
    Never,
    /// That is left to chance, so the runs must show it.
    Possible,
    Certain,
}

pub(crate) struct Case<'a> {
    pub(crate) protocol: &'static str,
    pub(crate) scenario: &'a Scenario,
    pub(crate) variant: Variant,
    pub(crate) trigger: Trigger,
    pub(crate) harm: Harm,
}

impl Case<'_> {
    pub(crate) fn name(&self) -> String {
        format!("{:?} {} {}", self.variant, self.protocol, self.scenario.name)
    }

    /// Whether the case has an expected verdict. A swarm takes no backup away permanently, and its time limits do not
    /// allow for a leader that waits for one backup after another.
    pub(crate) const fn is_specified(&self) -> bool {
        !matches!((self.trigger, self.scenario.disruption), (Trigger::BackupIsLost, Swarm { .. }))
    }

    const fn exposure(&self) -> Exposure {
        match (self.trigger, self.scenario.disruption) {
            _ if matches!(self.harm, Harm::None) => Exposure::Never,
            (Trigger::HasBackup, Swarm { has_backup: false }) => Exposure::Never,
            (Trigger::Always | Trigger::HasBackup, _)
            | (Trigger::LeaderRestarts, LeaderRestart | Swarm { .. })
            | (Trigger::UnluckyRestart, LeaderRestart)
            | (Trigger::ReplyIsLost, MessageLoss)
            | (Trigger::BackupIsLost, BackupLost | RandomBackupLost) => Exposure::Certain,
            (Trigger::UnluckyRestart, Swarm { .. }) | (Trigger::ReplyIsLost, _) => {
                Exposure::Possible
            }
            _ => Exposure::Never,
        }
    }

    /// Returns enough seeds to justify [`Exposure::Certain`]. A sweep stops at its first violation.
    fn seeds(&self) -> u64 {
        match (self.exposure(), self.scenario.disruption) {
            // This is the swarm's default. A register's lost write is usually overwritten before anything reads it.
            (Exposure::Certain, Swarm { .. }) if self.harm == Harm::DataLoss => 1_000,
            (Exposure::Certain, Swarm { .. }) => 129,
            // Seeds 0 and 8 stop their clients early, so they do not check `reply`.
            (_, Swarm { .. }) => 17,
            (Exposure::Certain, _) if self.trigger == Trigger::UnluckyRestart => 60,
            // A lost write can be overwritten before anything reads it.
            (Exposure::Certain, _) if self.harm == Harm::DataLoss => 20,
            (Exposure::Certain, RandomBackupLost) if self.trigger == Trigger::HasBackup => 8,
            _ => 2,
        }
    }

    /// Whether the nodes' own reports show that the system was stuck at the scheduled end of this run.
    fn was_stuck(&self, run: &RunReport) -> bool {
        let has_ignored = run.counters.reached.iter().any(|it| it.0 == Point::Ignored.name());
        match (self.trigger, self.scenario.disruption) {
            (Trigger::ReplyIsLost, _) => has_ignored && run.counters.lost >= MANY_LOST_MESSAGES,
            (Trigger::HasBackup, RandomBackupLost) => false,
            _ => has_ignored,
        }
    }

    /// Runs the case, and describes a mismatch.
    pub(crate) fn check(&self, catalogue: &Catalogue) -> Result<(), String> {
        let Self { protocol, variant, scenario, .. } = self;
        let text =
            format!("protocol: {protocol}\nconfig: {{ variant: {variant:?} }}\n{}", scenario.text);
        let refused = |errors| format!("refused: {errors}");
        let source = ScenarioSource::new("sabotage.yaml", &text);
        let source = source.with_overrides(&scenario.overrides).map_err(refused)?;
        let prepared = catalogue.prepare(&source).map_err(refused)?;
        let (mut verdict, mut runs) = sweep(catalogue, (&source, &prepared), self.seeds());
        if verdict.reasons().iter().any(|it| it.kind == VerdictReasonKind::LivenessNotSampled) {
            (verdict, runs) = sweep(catalogue, (&source, &prepared), 129);
        }

        // A swarm's safety runs need no ending. They are shorter than seed 0, which always checks liveness.
        let is_stuck = |run: &&RunReport| run.ended >= runs[0].ended && self.was_stuck(run);
        let stuck: Vec<&RunReport> = runs.iter().filter(is_stuck).collect();
        let harm = if self.exposure() == Exposure::Never { Harm::None } else { self.harm };
        let mut allowed = vec![expected::verdict(harm)];
        if self.exposure() == Exposure::Possible && stuck.is_empty() {
            allowed.push(VerdictKind::Passed);
        }
        if !allowed.contains(&verdict.kind()) {
            let (kind, why) = (verdict.kind(), verdict.why().join("; "));
            return Err(format!("expected {allowed:?}, got {kind:?}: {why}"));
        }
        // Another run may have decided the verdict, but a sabotage could also affect only this one.
        match stuck.iter().find(|run| run.violated().is_none() && run.undecided().is_none()) {
            Some(run) => {
                Err(format!("{:?}, but seed {} was stuck and passed", verdict.kind(), run.seed))
            }
            None => Ok(()),
        }
    }
}

fn sweep(
    catalogue: &Catalogue,
    scenario: (&ScenarioSource, &RunnableScenario),
    seeds: u64,
) -> (Verdict, Vec<RunReport>) {
    let settings = SweepSettings {
        seeds: 0..seeds,
        jobs: 1,
        fail_fast: true,
        remembered: 1,
        notes: WorkerOptions { signatures: false, coverage: false },
        stop: &AtomicBool::new(false),
    };
    let (sweep, mut runs) = (Sweep::new(catalogue, scenario, settings), Vec::new());
    let result = sweep.run(TimeBudget::new(None), SummaryDetail::Totals, |_, event| {
        if let SweepEvent::Counted(run) = event {
            runs.push(run.clone());
        }
        ControlFlow::Continue(())
    });
    (sweep.conclude(result, |_, _| {}).expect("the scenario has no variations").verdict, runs)
}
