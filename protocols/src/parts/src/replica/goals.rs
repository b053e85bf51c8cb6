//! Liveness goals: a stable leader and equal logs, once the faults are over.

use super::{Held, Replica, Seen};
use crate::prelude::*;

/// `stable_leader`: there is one leader, no member has heard of a later one, and that remains so.
#[derive(Clone, Hash, Debug)]
pub struct StableLeader<R> {
    /// Of each node that is up, the latest reign that it has heard of, and whether it leads.
    nodes: Seen<Option<(R, bool)>>,
    membership: Membership<R>,
    leader: Option<(NodeId, R)>,
    since: Time,
}

impl<R> Default for StableLeader<R> {
    fn default() -> Self {
        let (nodes, membership) = (Seen::default(), Membership::default());
        Self { nodes, membership, leader: None, since: Time::ZERO }
    }
}

impl<P: Replica> Goal<P> for StableLeader<P::Reign> {
    fn observe(&mut self, step: &Step<'_, P>) {
        let Some(state) = step.state else { return };
        let known = self.nodes.is_last(step.node.index(), Some((state.reign(), state.is_leader())));
        if !known || self.membership.changes_with(state) {
            self.take_in(step.time, step.node, state);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.look(time, node, None);
    }

    fn met_since(&self) -> Option<Time> {
        self.leader.map(|_| self.since)
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        let leaders: Vec<NodeId> = self.leaders().map(|(node, _)| node).collect();
        match (self.leader, leaders.as_slice()) {
            (Some((node, _)), _) => {
                format!("{node} has been the leader only since {}", self.since)
            }
            (None, []) => {
                let up = self.membership.of(&self.nodes).map(|(node, _)| node);
                format!("there is no leader among the running nodes {:?}", up.collect::<Vec<_>>())
            }
            (None, [node]) => format!("{node} is leader, but another node knows of a newer leader"),
            (None, _) => format!("{leaders:?} all believe that they are the leader"),
        }
    }
}

impl<R: Copy + Ord> StableLeader<R> {
    #[inline(never)]
    fn take_in<P: Replica<Reign = R>>(&mut self, time: Time, node: NodeId, state: &P) {
        self.membership.see(state);
        self.look(time, node, Some((state.reign(), state.is_leader())));
    }

    /// Called only when a node was elected, deposed or crashed, or heard of another leader.
    fn look(&mut self, time: Time, node: NodeId, now: Option<(R, bool)>) {
        self.nodes.note(node.index(), now);
        let leader = self.undisputed();
        if self.leader != leader {
            self.leader = leader;
            self.since = time;
        }
    }

    /// The one leader, if there is one and no node has heard of a later one.
    fn undisputed(&self) -> Option<(NodeId, R)> {
        let nodes = self.membership.of(&self.nodes);
        let highest = nodes.map(|(_, &(reign, _))| reign).max();
        self.leaders().exactly_one().ok().filter(|&(_, reign)| Some(reign) == highest)
    }

    fn leaders(&self) -> impl Iterator<Item = (NodeId, R)> {
        let leaders = self.membership.of(&self.nodes).filter(|(_, (_, leads))| *leads);
        leaders.map(|(node, &(reign, _))| (node, reign))
    }
}

/// `same_log`: all members that are up have the same log, committed up to the same entry.
///
/// Most steps change a log, and few are asked whether the goal is met. So the logs are compared only then, and count as
/// equal since the last change of one.
#[derive(Clone, Hash, Debug)]
pub struct SameLog<R> {
    nodes: Seen<Option<Held>>,
    membership: Membership<R>,
    changed: Time,
}

impl<R> Default for SameLog<R> {
    fn default() -> Self {
        Self { nodes: Seen::default(), membership: Membership::default(), changed: Time::ZERO }
    }
}

impl<P: Replica> Goal<P> for SameLog<P::Reign> {
    fn observe(&mut self, step: &Step<'_, P>) {
        let Some(state) = step.state else { return };
        let held = Some(state.held());
        match self.nodes.get_mut(step.node.index()) {
            Some(known) if !self.membership.changes_with(state) => {
                if *known != held {
                    (*known, self.changed) = (held, step.time);
                }
            }
            _ => self.take_in(step.time, step.node, state),
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.nodes.note(node.index(), None);
        self.changed = time;
    }

    fn met_since(&self) -> Option<Time> {
        let mut up = self.membership.of(&self.nodes).map(|(_, held)| held);
        // Empty logs are equal too, but show no progress.
        let first = up.next().filter(|first| first.committed > 0)?;
        up.all(|other| other == first).then_some(self.changed)
    }

    fn waiting_for(&self) -> String {
        let mut told = self.membership.of(&self.nodes).map(|(node, held)| {
            format!("{node} has last log index {} and commit index {}", held.last, held.committed)
        });
        told.join("; ")
    }
}

impl<R: Copy + Ord> SameLog<R> {
    /// Takes in the first step of a node, or one that names other members.
    #[inline(never)]
    fn take_in<P: Replica<Reign = R>>(&mut self, time: Time, node: NodeId, state: &P) {
        self.membership.see(state);
        self.nodes.note(node.index(), Some(state.held()));
        self.changed = time;
    }
}

/// The members according to the latest leader: only they count for a goal. All nodes count as long
/// as no leader has named the members.
#[derive(Clone, Hash, Debug)]
struct Membership<R> {
    members: Option<NodeSet>,
    /// The reign of that leader, and the log entry since which these are the members.
    since: Option<(R, u64)>,
}

impl<R> Default for Membership<R> {
    fn default() -> Self {
        Self { members: None, since: None }
    }
}

impl<R: Copy + Ord> Membership<R> {
    /// Whether a node leads, and knows a later set of members.
    #[inline]
    fn changes_with<P: Replica<Reign = R>>(&self, state: &P) -> bool {
        state.is_leader() && Some((state.reign(), state.members_since())) > self.since
    }

    /// Takes in the members, if this node knows a later set.
    fn see<P: Replica<Reign = R>>(&mut self, state: &P) {
        if self.changes_with(state) {
            self.since = Some((state.reign(), state.members_since()));
            self.members = state.members();
        }
    }
}

impl<R> Membership<R> {
    /// The entries of the members that are up.
    fn of<'a, T>(&self, nodes: &'a Seen<Option<T>>) -> impl Iterator<Item = (NodeId, &'a T)> {
        let rows = nodes.0.iter().zip((0..).map(NodeId));
        rows.filter_map(|(row, node)| Some((node, row.as_ref()?)))
            .filter(|(node, _)| self.members.as_ref().is_none_or(|all| all.contains(*node)))
    }
}
