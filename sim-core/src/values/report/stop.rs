//! Ends a run from inside a handler.

use std::panic::resume_unwind;

use super::{Evidence, PropertyResult, Reason};

/// Why a run ends early. A handler ends the run by unwinding with this payload.
#[derive(Clone)]
pub(crate) enum RunStop {
    Violated(Evidence),
    Assertion(Evidence),
    Inconclusive(Reason),
}

impl RunStop {
    pub(crate) fn text(&self) -> &str {
        match self {
            Self::Violated(Evidence { text, .. })
            | Self::Assertion(Evidence { text, .. })
            | Self::Inconclusive(Reason { text, .. }) => text,
        }
    }
}

impl From<RunStop> for PropertyResult {
    fn from(stop: RunStop) -> Self {
        match stop {
            RunStop::Violated(evidence) | RunStop::Assertion(evidence) => Self::Violated(evidence),
            RunStop::Inconclusive(reason) => Self::NotChecked(reason),
        }
    }
}

/// Ends the run as inconclusive.
///
/// Call this from a handler if the simulation cannot continue although the system may be correct. If the system is at
/// fault, call [`fail_node`](crate::internal::check::fail_node) instead.
///
/// ```
/// use sim_core::internal::report::stop_run;
/// use sim_core::report::{PropertyResult, Reason, ReasonKind};
/// # let mut setup = sim_core::internal::example::asking(&[]);
///
/// let reason = || Reason::new(ReasonKind::Unsupported, "multicast is not simulated");
/// setup.workload = Some(std::rc::Rc::new(move |_, _| stop_run(reason())));
/// setup.plan.clients.count = 1;
/// let mut run = sim_core::internal::Simulation::new(setup);
/// run.run();
/// assert_eq!(run.stopped_by(), Some(&PropertyResult::NotChecked(reason())));
/// ```
pub fn stop_run(reason: Reason) -> ! {
    resume_unwind(Box::new(RunStop::Inconclusive(reason)))
}

/// Ends the run with a violation of `no_panic`.
pub(crate) fn fail_run(evidence: Evidence) -> ! {
    resume_unwind(Box::new(RunStop::Violated(evidence)))
}
