//! Limits on the work of a history checker.

use std::fmt;

/// When a checker that searches for an order of operations gives up.
///
/// ```
/// use sim_core::check::CheckLimits;
///
/// let mut limits = CheckLimits::default();
/// limits.configurations = Some(1_000_000);
/// assert!((limits.should_continue)());
/// ```
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct CheckLimits<'a> {
    /// The number of configurations that a linearizability search may visit per key, or `None` for the checker's own
    /// budget.
    pub configurations: Option<u64>,
    /// Polled during a long search, which gives up soon after this returns `false`.
    pub should_continue: &'a dyn Fn() -> bool,
}

impl Default for CheckLimits<'_> {
    fn default() -> Self {
        Self { configurations: None, should_continue: &|| true }
    }
}

impl fmt::Debug for CheckLimits<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CheckLimits")
            .field("configurations", &self.configurations)
            .finish_non_exhaustive()
    }
}
