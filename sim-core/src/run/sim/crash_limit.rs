//! Keeps crashes and operators' actions from taking down more nodes than a [`CrashLimit`] allows.
//!
//! The limit cannot be applied when the faults are generated, because only the run shows how long a recovery takes.

use super::{RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::environment::fault::{Fault, FaultKind, FaultOrigin};
use crate::run::node::Node;
use crate::values::id::MachineId;
use crate::values::report::{Warning, warn};

/// A limit on the number of nodes that are affected at the same time.
///
/// ```
/// use sim_core::engine::AffectedNodeLimit;
///
/// assert_eq!(AffectedNodeLimit::Minority.of(4), 1);
/// assert_eq!(AffectedNodeLimit::Minority.of(5), 2);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AffectedNodeLimit {
    /// At most one node is affected at a time.
    One,
    /// Fewer than half of the nodes.
    Minority,
    /// There is no limit, so all nodes can be affected at once.
    Any,
}

impl AffectedNodeLimit {
    /// All variants, paired with the names used for them in scenario files.
    pub const ALL: [(&'static str, Self); 3] =
        [("one", Self::One), ("minority", Self::Minority), ("any", Self::Any)];

    /// Returns how many nodes of a cluster of this size may be affected.
    #[must_use]
    pub const fn of(self, nodes: u32) -> usize {
        match self {
            Self::One => 1,
            Self::Minority => (nodes as usize - 1) / 2,
            Self::Any => nodes as usize,
        }
    }
}

/// A limit on the number of nodes that are down or still recovering. A crash or kill that would exceed it is skipped.
///
/// ```
/// use sim_core::engine::{AffectedNodeLimit, CrashLimit};
///
/// let limit = CrashLimit::new(AffectedNodeLimit::Minority, vec!["recovering"]);
/// assert_eq!(limit.roles, ["recovering"]);
/// ```
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct CrashLimit {
    /// How many nodes may be down at once.
    pub at_most: AffectedNodeLimit,
    /// The roles in which a running node counts as down.
    pub roles: Vec<&'static str>,
    /// Whether an operator's action that stops a server is treated like a crash, which is the default.
    pub includes_actions: bool,
}

impl CrashLimit {
    /// Creates a limit under which nodes in these `roles` count as down.
    #[must_use]
    pub const fn new(at_most: AffectedNodeLimit, roles: Vec<&'static str>) -> Self {
        Self { at_most, roles, includes_actions: true }
    }

    fn counts<P: Protocol>(&self, node: &Node<P>) -> bool {
        // A mid-step crash sets `down_by` before the process ends.
        !node.down_by.is_empty()
            || node.process.as_ref().is_none_or(|process| {
                self.roles.contains(&process.role())
                    || (self.includes_actions
                        && P::MACHINE.is_some_and(|hooks| (hooks.is_stopped_by_action)(process)))
            })
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Sets the limit for the current run.
    pub fn limit_crashes(&mut self, limit: CrashLimit) {
        self.state.crash_limit = Some(Box::new(limit));
    }

    /// Whether the limit, if there is one, allows this machine to crash now.
    pub(super) fn may_crash(&self, seat: MachineId) -> bool {
        self.allowance().is_none_or(|mut allowance| allowance.take(seat))
    }

    /// Whether the limit, if there is one, allows an action to stop the server on this machine now.
    pub(super) fn may_stop_server(&self, machine: MachineId) -> bool {
        let limit = self.state.crash_limit.as_ref();
        limit.is_none_or(|limit| !limit.includes_actions || self.may_crash(machine))
    }

    /// Removes the targets that must not crash from a fault that is about to begin.
    pub(super) fn apply_crash_limit(&mut self, fault: u32) {
        if let Some(allowance) = self.allowance() {
            self.state.narrow_fault(fault, allowance);
        }
    }

    fn allowance(&self) -> Option<Allowance> {
        let (limit, nodes) = (self.state.crash_limit.as_ref()?, self.state.world.nodes);
        let mut down = Vec::new();
        for seat in 0..nodes {
            if limit.counts(&self.nodes[seat as usize]) {
                down.push(MachineId(seat));
            }
        }
        Some(Allowance { down, at_most: limit.at_most.of(nodes) })
    }
}

impl RunState {
    /// Restricts a fault to the targets that fit in `allowance`, and skips it if none does.
    fn narrow_fault(&mut self, index: u32, mut allowance: Allowance) {
        let Fault { at, kind, origin, .. } = &mut self.world.faults[index as usize];
        let (FaultKind::Crash { seats, .. } | FaultKind::Kill { seats }) = kind else { return };
        seats.retain(|&seat| allowance.take(seat));
        if !seats.is_empty() {
            return;
        }
        self.cancelled_faults.insert(index);
        if *origin == FaultOrigin::Written {
            let name = kind.name();
            let text = format!("`down.at_most` skipped a listed fault, first the {name} at {at:?}");
            warn(Warning::new("down.at_most", text));
        }
    }
}

/// The machines that count as down at one moment, and how many may.
struct Allowance {
    down: Vec<MachineId>,
    at_most: usize,
}

impl Allowance {
    /// Counts `seat` as down and returns `true`, unless that would exceed the limit.
    fn take(&mut self, seat: MachineId) -> bool {
        let is_new = !self.down.contains(&seat);
        let fits = self.down.len() + usize::from(is_new) <= self.at_most;
        self.down.extend((fits && is_new).then_some(seat));
        fits
    }
}
