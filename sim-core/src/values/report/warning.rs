//! Warnings about a run. They are not effects of a step, because they must not change the run's fingerprint.

use std::cell::RefCell;

thread_local! {
    /// The warnings so far, during a call to [`collect_warnings`].
    static COLLECTED: RefCell<Option<Vec<Warning>>> = const { RefCell::new(None) };
}

/// Something that the simulator skipped, replaced or could not control. It is shown with the verdict.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Warning {
    /// When the warning is shown.
    pub kind: WarningKind,
    /// Identifies the problem. A sweep reports only the first warning of each kind on each topic.
    pub topic: String,
    /// An explanation for people.
    pub text: String,
    /// Whether the problem could make an incorrect system pass.
    pub can_hide_violation: bool,
    /// Whether the problem could make a correct system fail.
    pub can_cause_violation: bool,
    /// Whether the problem could cause a [`ForeignWake`](super::FailureKind::ForeignWake), as a real thread can.
    pub can_wake_tasks: bool,
}

/// Determines when a [`Warning`] is shown.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum WarningKind {
    /// The warning is always shown.
    General,
    /// The warning helps to interpret a violation. A run without one discards it.
    ViolationContext,
    /// The topic is a coverage point. A sweep discards the warning if any run reaches that point.
    UnreachedPoint,
    /// Like `UnreachedPoint`, for a point that the run tried to reach. If the scenario requires the point, even a short
    /// sweep cannot attribute its absence to chance.
    AttemptedPoint,
    /// A sweep shows the warning only if every run has one on this topic.
    Unanimous,
}

impl Warning {
    /// Creates a warning that does not affect the verdict.
    #[must_use]
    pub fn new(topic: impl Into<String>, text: impl Into<String>) -> Self {
        Self {
            kind: WarningKind::General,
            topic: topic.into(),
            text: text.into(),
            can_hide_violation: false,
            can_cause_violation: false,
            can_wake_tasks: false,
        }
    }

    /// Sets the kind of the warning.
    #[must_use]
    pub const fn with_kind(mut self, kind: WarningKind) -> Self {
        self.kind = kind;
        self
    }

    fn identity(&self) -> (WarningKind, &str, [bool; 3]) {
        (
            self.kind,
            &self.topic,
            [self.can_hide_violation, self.can_cause_violation, self.can_wake_tasks],
        )
    }
}

/// Adds a warning to the run on this thread, unless it has one with the same kind, topic and consequences. Has no
/// effect outside [`collect_warnings`].
pub fn warn(warning: Warning) {
    COLLECTED.with_borrow_mut(|collected| {
        if let Some(collected) = collected
            && collected.iter().all(|known| known.identity() != warning.identity())
        {
            collected.push(warning);
        }
    });
}

/// Calls `run`, and returns its result with the warnings that it raised on this thread.
///
/// ```
/// use sim_core::internal::report::{collect_warnings, warn, Warning};
///
/// let ((), warnings) = collect_warnings(|| {
///     warn(Warning::new("sleep", "A called `sleep`"));
///     warn(Warning::new("sleep", "B called `sleep`"));
/// });
/// assert_eq!(warnings, [Warning::new("sleep", "A called `sleep`")]);
/// ```
pub fn collect_warnings<T>(run: impl FnOnce() -> T) -> (T, Vec<Warning>) {
    /// Restores the enclosing collection, even if `run` unwinds.
    struct RestoreGuard(Option<Vec<Warning>>);
    impl Drop for RestoreGuard {
        fn drop(&mut self) {
            COLLECTED.set(self.0.take());
        }
    }
    let _outer = RestoreGuard(COLLECTED.replace(Some(Vec::new())));
    (run(), COLLECTED.take().unwrap_or_default())
}
