//! The result of checking a property.
//!
//! Each result has a kind, from which tools make their decisions, and a text, which is only displayed. Rewording a text
//! therefore never changes a verdict, a group of failures or a shrunk scenario.

mod stop;
mod warning;

use std::borrow::Cow;
use std::fmt;

pub use self::stop::stop_run;
pub(crate) use self::stop::{RunStop, fail_run};
pub use self::warning::{Warning, WarningKind, collect_warnings, warn};
use super::id::RequestId;
use super::outcome::Outcome;

/// What one run shows about one property.
///
/// ```
/// use sim_core::report::{Evidence, PropertyResult};
///
/// fn check_total(total: u64) -> PropertyResult {
///     match total {
///         100 => PropertyResult::Held,
///         _ => Evidence::anomaly("wrong total", format!("the accounts add up to {total}")).into(),
///     }
/// }
/// assert!(matches!(check_total(99), PropertyResult::Violated(_)));
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PropertyResult {
    /// The property was checked completely, and held.
    Held,
    /// The run contains something that a correct system could not have done.
    Violated(Evidence),
    /// The run shows neither that the property held nor that it was violated.
    NotChecked(Reason),
}

impl PropertyResult {
    /// Creates the result of a property that could not be checked.
    #[must_use]
    pub fn not_checked(kind: ReasonKind, text: impl Into<String>) -> Self {
        Self::NotChecked(Reason::new(kind, text))
    }
}

impl From<Evidence> for PropertyResult {
    fn from(evidence: Evidence) -> Self {
        Self::Violated(evidence)
    }
}

/// The evidence that a property was violated.
///
/// ```
/// use sim_core::report::Evidence;
/// # let read = sim_core::RequestId { client: sim_core::ClientId(0), number: 1 };
///
/// let evidence = Evidence::anomaly("stale read", format!("{read} missed a write")).with_requests([read]);
/// assert_eq!(evidence.to_string(), "c1#1 missed a write");
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Evidence {
    /// How the property was violated.
    pub kind: FailureKind,
    /// The requests that show the violation. Traces highlight them.
    pub requests: Vec<RequestId>,
    /// An explanation for people.
    pub text: String,
}

impl Evidence {
    /// Creates evidence that involves no particular request.
    #[must_use]
    pub fn new(kind: FailureKind, text: impl Into<String>) -> Self {
        Self { kind, requests: Vec::new(), text: text.into() }
    }

    /// Creates evidence of the anomaly called `name`, such as `stale read`.
    #[must_use]
    pub fn anomaly(name: impl Into<Cow<'static, str>>, text: impl Into<String>) -> Self {
        Self::new(FailureKind::Anomaly(name.into()), text)
    }

    /// Creates evidence that the reply to `request` is wrong, in a way that has no name of its own.
    #[must_use]
    pub fn wrong_reply(request: RequestId, text: impl Into<String>) -> Self {
        Self::new(FailureKind::WrongReply, text).with_requests([request])
    }

    /// Adds requests that show the violation.
    #[must_use]
    pub fn with_requests(mut self, requests: impl IntoIterator<Item = RequestId>) -> Self {
        self.requests.extend(requests);
        self
    }
}

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// The ways in which a property can be violated. Failures are grouped by kind, and shrinking preserves it.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FailureKind {
    /// A step violated an invariant.
    Invariant,
    /// The history contains the anomaly with this name. Where possible, the names follow Adya 1999, and Kingsbury and
    /// Alvaro 2020.
    Anomaly(Cow<'static, str>),
    /// The history contains an anomaly that has no name.
    WrongReply,
    /// A scripted request did not have its expected outcome.
    Script {
        /// The expected outcome.
        expected: String,
        /// The actual outcome, or `None` if the request did not complete.
        got: Option<Outcome<String>>,
    },
    /// A liveness property missed its deadline.
    Liveness {
        /// What was missing, if the checker [identifies it](crate::check::LivenessChecker::obstacle).
        obstacle: Option<Cow<'static, str>>,
    },
    /// A request was answered too late, or not at all.
    LateReply,
    /// A handler, a client or a workload panicked.
    Panic,
    /// A checker panicked, for example because it states its property as an assertion.
    CheckerPanic,
    /// A node reported its own failure, such as the exit of its program.
    NodeFailure,
    /// A task was woken by another node or by a real thread.
    ForeignWake,
    /// The run exceeded its limit on the total number of events.
    EventLimit,
    /// Events kept occurring while no simulated time passed.
    Livelock,
    /// The system no longer worked at the end of the run.
    Stuck,
    /// The messages of a few nodes filled the event queue.
    MessageStorm,
}

impl FailureKind {
    /// Identifies the [anomaly](Self::Anomaly) in which a read misses an earlier write.
    #[doc(hidden)]
    pub const STALE_READ: &'static str = "stale read";
    /// Identifies the [anomaly](Self::Anomaly) in which no node returns an acknowledged write any longer.
    #[doc(hidden)]
    pub const LOST_WRITE: &'static str = "lost write";
}

/// Why a property was not checked.
///
/// ```
/// use sim_core::report::{Reason, ReasonKind};
///
/// let reason = Reason::new(ReasonKind::NoProgress, "no final read succeeded; make the run longer");
/// assert!(!reason.kind.is_simulator_limitation());
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reason {
    /// What prevented the check.
    pub kind: ReasonKind,
    /// An explanation for people, with a suggested fix if there is one.
    pub text: String,
}

impl Reason {
    /// Creates a reason.
    #[must_use]
    pub fn new(kind: ReasonKind, text: impl Into<String>) -> Self {
        Self { kind, text: text.into() }
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// The kinds of [`Reason`].
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReasonKind {
    /// The system needs something that the simulator does not implement.
    Unsupported,
    /// The system needs more of a resource than the simulator provides.
    Limit,
    /// The system bypassed the simulation in a way that could have changed the result.
    Escape,
    /// The checker's search exhausted its budget.
    CheckerBudget,
    /// One of the simulator's own checkers panicked.
    CheckerPanic,
    /// Too few requests succeeded for the checker to decide.
    NoProgress,
    /// The run does not meet a precondition of the property.
    Precondition,
    /// The run ended before the property could be checked. Other runs of a sweep may make up for this.
    EndedEarly,
    /// Nothing happened that could have violated the property. Other runs of a sweep may make up for this.
    NothingToCheck,
    /// The checker could not decide for another reason, or only gave a text.
    Undecided,
    /// The system no longer worked at the end of the run, but the scenario does not make that a violation.
    Stuck,
    /// An acknowledged write was lost, but the scenario does not make that a violation.
    DataLoss,
    /// A program neither finished nor made progress, or left a request open, but nothing proves that it is stuck.
    Hang,
}

impl ReasonKind {
    /// Whether the run itself could not be simulated, so that none of its properties was checked.
    #[must_use]
    pub const fn is_simulator_limitation(self) -> bool {
        matches!(self, Self::Unsupported | Self::Limit | Self::Escape)
    }
}
