//! Starts runs that appear in no trace, such as control runs.

use sim_core::internal::engine::{Continuation, Simulator};
use tracing::dispatcher::{self, Dispatch};

use crate::process::watch;
use crate::scenario::machines::Machines;
use crate::scenario::{RunSetup, RunnableScenario};

impl RunnableScenario {
    /// Begins a run that `adjust` has changed, and lets `work` drive it. It has no deadlines or expected replies, and nothing
    /// of it appears in a trace.
    pub(crate) fn hidden_session<T>(
        &self,
        seed: u64,
        adjust: impl Fn(&mut RunSetup),
        mut work: impl FnMut(&mut dyn Continuation, &Machines) -> T,
    ) -> T {
        let adjust = |setup: &mut RunSetup| {
            adjust(setup);
            setup.inputs.properties.clear();
            setup.inputs.plan.reply_within = None;
            setup.inputs.script.iter_mut().for_each(|line| line.expect = None);
            setup.inputs.client_expectations.clear();
        };
        let drive = |simulation: &mut dyn Simulator, ()| {
            let session = watch::session(simulation, |simulation| {
                let run = simulation.continuation().expect("a scenario's run can continue");
                let machines = Machines::of(run);
                work(run, &machines)
            });
            session.0
        };
        unobserved(|| self.start(&mut self.simulator(), seed, adjust, drive))
    }
}

/// Calls `run` without the trace and the probes of the current run.
pub(crate) fn unobserved<T>(run: impl FnOnce() -> T) -> T {
    dispatcher::with_default(&Dispatch::none(), || sim_probe::scope(run))
}
