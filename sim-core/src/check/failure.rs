//! A failure that a node reports about itself.

use crate::values::report::{Evidence, FailureKind, fail_run};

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
