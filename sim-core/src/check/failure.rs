//! A failure that a node reports about itself.

use crate::values::report::{Evidence, FailureKind, RunStop, fail_run};

/// Ends the run with a violation of the [`no_panic`](super::builtin::NO_PANIC) property. `message` is reported
/// verbatim.
///
/// Use this when a handler runs other code, such as an external program, and that code fails. Using `panic!` instead
/// would make the report blame the handler and point to its source line.
pub fn fail_node(message: String) -> ! {
    fail_run(Evidence::new(FailureKind::NodeFailure, message))
}

/// Ends the run with a violation of [`assertions`](super::builtin::ASSERTIONS), whether or not the scenario lists that
/// property. Use this when a program that a handler runs has checked something itself.
pub fn fail_assertion(evidence: Evidence) -> ! {
    std::panic::resume_unwind(Box::new(RunStop::Assertion(evidence)))
}

impl RunStop {
    /// The property under which a run is reported if a handler unwinds with this payload.
    pub(crate) const fn property(&self) -> &'static str {
        match self {
            Self::Assertion(_) => super::builtin::ASSERTIONS,
            Self::Violated(_) | Self::Inconclusive(_) => super::builtin::NO_PANIC,
        }
    }
}
