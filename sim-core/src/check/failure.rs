//! A failure that a node reports about itself.

use std::panic::resume_unwind;

/// The payload with which [`fail_node`] unwinds.
pub(crate) struct NodeFailure(pub(crate) String);

/// Ends the run with a violation of [`no_panic`](super::builtin::NO_PANIC) that has exactly this message.
///
/// Use this in a handler that hosts other code, such as an external program. A `panic!` would attribute that code's
/// failure to the handler and its source line.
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
    resume_unwind(Box::new(NodeFailure(message)))
}
