//! The table of what can excuse a problem, and of what the run reports instead.

use sim_core::NodeId;
use sim_core::history::Outcome;
use sim_core::report::{FailureKind, PropertyResult, ReasonKind};

use crate::report::ending::EndingRemark;

/// A circumstance under which even a correct system can have some problem.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Excuse {
    pub(crate) kind: ExcuseKind,
    /// The node that it is about, unless it concerns the whole cluster.
    pub(crate) node: Option<NodeId>,
}

/// The kinds of [`Excuse`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ExcuseKind {
    /// A fault has destroyed data on the node's disk.
    DamagedDisk,
    /// The node's disk is damaged, and the node no longer works.
    HaltedOnDamage,
    /// The node's disk is damaged, and the intact nodes that work are not known to be enough.
    TooFewIntact,
    /// A node is down or cut off.
    Outage,
    /// A node is down or cut off, and the others are not enough.
    TooFewUp,
    /// The system works under a lighter load, or with shorter delays.
    Overload,
    /// The system is still working off its backlog when the ending reaches its bound.
    Backlog,
    /// The node keeps repeating a call that the simulated kernel declines.
    DeclinedCall,
    /// A test has failed after it was denied `inotify` or a terminal, and no seed is known to pass without them.
    MissingFeature,
    /// A service has started a real thread, which can wake its tasks.
    RealThread,
    /// A service has bypassed the simulation in a way that can cause any violation.
    Escape,
}

/// What went wrong, as far as excuses are concerned.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ProblemKind {
    /// A node is not ready, or a request or a deadline is not met.
    NoProgress,
    /// A program without requests has not finished.
    Unfinished,
    /// A write cannot be read back, in a scenario that does not list `durable`.
    MissingWrite,
    /// A task was woken from outside the simulation.
    ForeignWake,
    /// Any other violation, such as a wrong reply or a crash.
    Violation,
}

/// What an accepted excuse does to its run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Effect {
    /// The run can pass, with this remark.
    Remark(EndingRemark),
    /// The excused property is not checked.
    WithdrawsResult,
    /// No property is checked, for this reason.
    WithdrawsRun(ReasonKind),
}

impl ExcuseKind {
    /// Returns the problems that this excuses, and its effect.
    pub(crate) const fn rule(self) -> (&'static [ProblemKind], Effect) {
        use Effect::{Remark, WithdrawsResult, WithdrawsRun};
        use EndingRemark::{CutShort, DamagedDisks, Overloaded, UnavailableUnderFault};
        use ProblemKind::{ForeignWake, MissingWrite, NoProgress, Unfinished, Violation};
        use ReasonKind::{Escape, Unsupported};
        match self {
            Self::DamagedDisk => (&[MissingWrite], Remark(DamagedDisks)),
            Self::HaltedOnDamage => (&[Unfinished], Remark(DamagedDisks)),
            Self::TooFewIntact => (&[NoProgress], Remark(DamagedDisks)),
            Self::Outage => (&[MissingWrite], Remark(UnavailableUnderFault)),
            Self::TooFewUp => (&[NoProgress], Remark(UnavailableUnderFault)),
            Self::Overload => (&[NoProgress], Remark(Overloaded)),
            Self::Backlog => (&[NoProgress], Remark(CutShort)),
            Self::DeclinedCall => (&[NoProgress, Unfinished], WithdrawsResult),
            Self::MissingFeature => (&[NoProgress, Violation], WithdrawsRun(Unsupported)),
            Self::RealThread => (&[ForeignWake], WithdrawsRun(Escape)),
            Self::Escape => (&[NoProgress, ForeignWake, Violation], WithdrawsRun(Escape)),
        }
    }

    pub(crate) fn excuses(self, problem: ProblemKind) -> bool {
        self.rule().0.contains(&problem)
    }

    pub(crate) const fn of(self, node: NodeId) -> Excuse {
        Excuse { kind: self, node: Some(node) }
    }

    pub(crate) const fn of_cluster(self) -> Excuse {
        Excuse { kind: self, node: None }
    }

    /// Whether the result of a property shows a problem that this excuses.
    pub(crate) fn excuses_result(
        self,
        result: &PropertyResult,
        missed_deadline: Option<&FailureKind>,
    ) -> bool {
        ProblemKind::of(result, missed_deadline).is_some_and(|problem| self.excuses(problem))
    }
}

impl ProblemKind {
    /// `missed_deadline` is the kind of failure with which a machine reports that a program is late.
    fn of(result: &PropertyResult, missed_deadline: Option<&FailureKind>) -> Option<Self> {
        match result {
            PropertyResult::Violated(evidence) => Some(match &evidence.kind {
                FailureKind::Liveness { .. } | FailureKind::LateReply | FailureKind::Stuck => {
                    Self::NoProgress
                }
                FailureKind::Script { got, .. } if !matches!(got, Some(Outcome::Ok(_))) => {
                    Self::NoProgress
                }
                kind if missed_deadline == Some(kind) => Self::NoProgress,
                FailureKind::ForeignWake => Self::ForeignWake,
                _ => Self::Violation,
            }),
            PropertyResult::NotChecked(reason) => match reason.kind {
                ReasonKind::Stuck | ReasonKind::NoProgress => Some(Self::NoProgress),
                ReasonKind::Hang => Some(Self::Unfinished),
                _ => None,
            },
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::report::Evidence;

    use super::ExcuseKind::*;
    use super::*;

    const ALL: [ExcuseKind; 11] = [
        DamagedDisk,
        HaltedOnDamage,
        TooFewIntact,
        Outage,
        TooFewUp,
        Overload,
        Backlog,
        DeclinedCall,
        MissingFeature,
        RealThread,
        Escape,
    ];

    fn excuses_of(kind: FailureKind, missed_deadline: Option<&FailureKind>) -> Vec<ExcuseKind> {
        let result = Evidence::new(kind, "").into();
        ALL.into_iter().filter(|it| it.excuses_result(&result, missed_deadline)).collect()
    }

    #[test]
    fn only_a_limit_of_the_simulator_excuses_a_wrong_result() {
        for kind in [FailureKind::Invariant, FailureKind::WrongReply, FailureKind::NodeFailure] {
            assert_eq!(excuses_of(kind, None), [MissingFeature, Escape]);
        }
        assert_eq!(excuses_of(FailureKind::ForeignWake, None), [RealThread, Escape]);
        let late = FailureKind::NodeFailure;
        assert!(excuses_of(late.clone(), Some(&late)).contains(&DeclinedCall));
    }

    #[test]
    fn a_limit_of_the_simulator_never_allows_a_pass() {
        let mut withdrawing = ALL.to_vec();
        withdrawing.retain(|kind| !matches!(kind.rule().1, Effect::Remark(_)));
        assert_eq!(withdrawing, [DeclinedCall, MissingFeature, RealThread, Escape]);
    }
}
