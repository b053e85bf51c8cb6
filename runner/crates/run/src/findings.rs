//! What a run has found besides the results of its checkers.
//!
//! The ending, the machines and the control runs only add to the [`Findings`]. One function, [`weigh`](crate::seed::weighing::weigh), then decides what they
//! mean for each property. What can excuse a problem is in [one table](ExcuseKind::rule).

pub(crate) mod excuses;
pub(crate) mod symptom;

use sim_core::Time;
use sim_core::internal::check::builtin::STILL_WORKS;
use sim_core::internal::report::Warning;
use sim_core::report::{Evidence, FailureKind, ReasonKind};

pub(crate) use self::excuses::Effect;
pub(crate) use self::excuses::{Excuse, ExcuseKind, ProblemKind};
use crate::findings::symptom::Stuck;

/// The findings of one run.
#[derive(Default)]
pub(crate) struct Findings {
    /// Proves that the system does not work, although it has to.
    pub(crate) stuck: Option<Stuck>,
    /// Proves that an acknowledged write is lost.
    pub(crate) loss: Option<Evidence>,
    pub(crate) doubts: Vec<Doubt>,
    /// When the ending first stopped waiting for the nodes to be ready, and whether they then were.
    pub(crate) readiness: Option<(Time, bool)>,
    /// Describes a line that may or may not be forbidden.
    pub(crate) ambiguous_line: Option<String>,
    /// Describes a call that bypassed the simulation, and so may have hidden a violation.
    pub(crate) escape: Option<String>,
    /// Why the programs did nothing that could have violated a property.
    pub(crate) idleness: Option<&'static str>,
    /// Why the programs have asserted too little.
    pub(crate) missing_assertion: Option<&'static str>,
    /// The failure with which a machine has stopped the run because a program was late.
    pub(crate) missed_deadline: Option<FailureKind>,
    /// The excuses that the ending has accepted for a problem at the time.
    pub(crate) accepted: Vec<Excuse>,
    /// The limits of the simulator, each with its description. They can excuse the result of any checker.
    pub(crate) limits: Vec<(Excuse, String)>,
}

/// A reason against a pass that proves nothing.
#[derive(Clone)]
pub(crate) struct Doubt {
    pub(crate) kind: DoubtKind,
    /// The property that it leaves unchecked.
    pub(crate) property: &'static str,
    pub(crate) text: String,
}

/// The kinds of [`Doubt`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum DoubtKind {
    /// Something has failed, but not in a way that the scenario makes a violation, or only in a control run.
    Failure,
    /// A program may have hung.
    Hang,
    /// Something could not be tried, for this reason.
    Untested(ReasonKind),
}

impl DoubtKind {
    /// The lowest rank is reported, because a failure is the likely cause of another program's hang.
    const fn rank(self) -> u8 {
        match self {
            Self::Failure => 0,
            Self::Hang => 1,
            Self::Untested(_) => 2,
        }
    }

    pub(crate) const fn reason(self) -> ReasonKind {
        match self {
            Self::Failure => ReasonKind::Undecided,
            Self::Hang => ReasonKind::Hang,
            Self::Untested(reason) => reason,
        }
    }
}

impl Doubt {
    /// Creates a doubt about whether the system still works.
    pub(crate) const fn new(kind: DoubtKind, text: String) -> Self {
        Self { kind, property: STILL_WORKS, text }
    }
}

impl Findings {
    /// Whether the ending has proven a failure.
    pub(crate) const fn has_proof(&self) -> bool {
        self.stuck.is_some() || self.loss.is_some()
    }

    /// Adds a doubt about whether the system still works.
    pub(crate) fn doubt(&mut self, kind: DoubtKind, text: String) {
        self.doubts.push(Doubt::new(kind, text));
    }

    /// Returns the doubts, beginning with the one to report.
    pub(crate) fn ranked_doubts(&self) -> Vec<&Doubt> {
        let mut doubts = Vec::from_iter(&self.doubts);
        doubts.sort_by_key(|doubt| doubt.kind.rank());
        doubts
    }

    /// Accepts the first of the `excuses` that applies to a problem, and returns whether there is one.
    pub(crate) fn excuse(
        &mut self,
        problem: ProblemKind,
        excuses: impl IntoIterator<Item = Excuse>,
    ) -> bool {
        let accepted = excuses.into_iter().find(|it| it.kind.excuses(problem));
        self.accepted.extend(accepted);
        accepted.is_some()
    }

    /// Adds the calls with which a service has bypassed the simulation, such as starting a real thread.
    pub(crate) fn add_escapes(&mut self, warnings: &[Warning]) {
        for warning in warnings {
            let text = || format!("sim cannot simulate this service, because {}", warning.text);
            let kinds = [
                warning.can_cause_violation.then_some(ExcuseKind::Escape),
                warning.can_wake_tasks.then_some(ExcuseKind::RealThread),
            ];
            self.limits.extend(kinds.into_iter().flatten().map(|kind| (kind.of_cluster(), text())));
            if warning.can_hide_violation {
                self.escape.get_or_insert_with(text);
            }
        }
    }
}
