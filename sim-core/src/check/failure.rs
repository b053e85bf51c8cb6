//! A failure that a node reports about itself.

use crate::values::report::{Evidence, FailureKind, RunStop, fail_run};

/// Ends the run with a violation of the [`no_panic`](super::builtin::NO_PANIC) property. `message` is reported
/// verbatim.
///
/// Use this when a handler runs other code, such as an external program, and that code fails. Using `panic!` instead
/// would make the report blame the handler and point to its source line.
///
/// ```
/// use sim_core::check::fail_node;
///
/// fn on_exit(code: i32) {
///     if code != 0 {
///         fail_node(format!("the program exited with code {code}"));
///     }
/// }
/// assert!(std::panic::catch_unwind(|| on_exit(1)).is_err());
/// ```
pub fn fail_node(message: String) -> ! {
    fail_run(Evidence::new(FailureKind::NodeFailure, message))
}

/// Ends the run with a violation of [`assertions`](super::builtin::ASSERTIONS), whether or not the scenario lists that
/// property. Use this when a program that a handler runs has checked something itself.
///
/// ```
/// use sim_core::check::fail_assertion;
/// use sim_core::report::{Evidence, FailureKind};
///
/// fn on_log(line: &str) {
///     if line.starts_with("CORRUPT") {
///         fail_assertion(Evidence::new(FailureKind::NodeFailure, format!("the server logged {line}")));
///     }
/// }
/// assert!(std::panic::catch_unwind(|| on_log("CORRUPT page 7")).is_err());
/// ```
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
