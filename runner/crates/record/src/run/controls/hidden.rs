//! Runs that only serve to decide the verdict of another run.

use sim_core::engine::{RunPlan, Simulator};
use tracing::dispatcher::{self, Dispatch};

use crate::run::process::watch;
use crate::run::scenario::runnable::RunnableScenario;

impl RunnableScenario {
    /// Begins a run, and lets `work` drive it. It has no deadlines or expected replies, and nothing of it appears in a trace.
    pub(crate) fn hidden_session<T>(
        &self,
        mut plan: RunPlan,
        work: impl FnOnce(&mut dyn Simulator) -> T,
    ) -> T {
        plan.demands.clear();
        plan.reply_within = None;
        plan.script.iter_mut().for_each(|line| line.expect = None);
        let run = || {
            let mut simulation = self.simulator();
            simulation.begin(plan);
            watch::session(&mut *simulation, work).0
        };
        unobserved(run)
    }
}

/// Calls `run` without the trace and the probes of the current run.
pub(crate) fn unobserved<T>(run: impl FnOnce() -> T) -> T {
    dispatcher::with_default(&Dispatch::none(), || sim_probe::scope(run))
}
