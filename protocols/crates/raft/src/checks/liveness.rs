//! Raft's liveness properties. Implements `Replica` for the shared `stable_leader` and `same_log` checks, and defines
//! `reconfiguration_completes`.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::{LogSummary, Replica};

use crate::Raft;
use crate::log::Term;

impl<M: StateMachine> Replica for Raft<M> {
    type Reign = Term;

    #[inline]
    fn reign(&self) -> Term {
        self.term
    }

    #[inline]
    fn is_leader(&self) -> bool {
        self.is_leader()
    }

    #[inline]
    fn held(&self) -> LogSummary {
        let (digest, committed) = (self.log.digest(), self.commit.0);
        LogSummary { digest, committed, last: self.log.last().index.0 }
    }

    #[inline]
    fn members_since(&self) -> u64 {
        self.configurations.latest().0.0
    }

    fn members(&self) -> Option<NodeSet> {
        Some(self.configurations.latest().1.all())
    }

    /// A leader cannot commit entries from earlier terms until it has appended one in its own term (Raft §5.4.2). Until
    /// then, a follower may also keep stale entries at the end of its log.
    fn needs_new_entry(&self) -> bool {
        !self.config.noop && self.log.last().term != self.term
    }
}

/// `reconfiguration_completes`: the latest leader has finished any leadership transfer and left any joint configuration.
///
/// Comparing the nodes' logs would not detect an unfinished transfer or membership change. The logs can agree even
/// though a stuck transfer makes the leader reject every command, or a joint configuration still needs votes from the
/// old members.
#[derive(Clone, Default, Debug, Described)]
pub(crate) struct NoPendingReconfiguration {
    latest: Option<(Term, NodeId)>,
    /// A description of the leadership transfer or membership change that the latest leader has not finished, if any.
    pending: Option<&'static str>,
    was_ever_pending: bool,
    since: Option<Time>,
}

impl<M: StateMachine> LivenessChecker<Raft<M>> for NoPendingReconfiguration {
    fn observe(&mut self, step: &Step<'_, Raft<M>>) {
        let Some(state) = step.state.filter(|state| state.is_leader()) else { return };
        if self.latest.is_some_and(|(term, _)| term > state.term) {
            return;
        }
        self.latest = Some((state.term, step.node));
        self.pending = if state.is_handing_over() {
            Some("is still transferring the leadership")
        } else {
            state.members.is_joint().then_some("is still in a joint configuration")
        };
        self.was_ever_pending |= self.pending.is_some();
        self.since = self.pending.is_none().then(|| self.since.unwrap_or(step.time));
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn missing_occasion(&self) -> Option<&'static str> {
        (!self.was_ever_pending).then_some("no leader began a transfer or a joint configuration")
    }

    fn waiting_for(&self) -> String {
        let Some((term, leader)) = self.latest else { return "no leader was elected".into() };
        let pending = self.pending.unwrap_or("finished its last change too late");
        format!("{leader}, the leader of term {term}, {pending}")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(match (self.latest, self.pending) {
            (None, _) => "no leader",
            (_, Some(_)) => "unfinished change",
            (_, None) => "too late",
        })
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use sim_core::check::{LivenessChecker, Step};
    use sim_core::{NodeId, Time};

    use super::*;
    use crate::log::Index;
    use crate::testing::{committed, in_term, leader, node};
    use crate::{AdminCommand, Config, Message, Request, Timer};
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::replica::{LogConvergence, StableLeader};
    use sim_protocol_parts::testing::{TestNode, request, step};

    fn observe<G: LivenessChecker<Raft<Kv>> + ?Sized>(
        liveness: &mut G,
        nanos: u64,
        node_index: u32,
        state: &Raft<Kv>,
    ) {
        liveness.observe(&Step { time: Time::from_nanos(nanos), ..step(node_index, state, &[]) });
    }

    fn met<G: LivenessChecker<Raft<Kv>>>(liveness: &G) -> Option<u64> {
        liveness.met_since().map(Time::as_nanos)
    }

    fn crash<G: LivenessChecker<Raft<Kv>>>(liveness: &mut G, nanos: u64, node: u32) {
        liveness.crashed(Time::from_nanos(nanos), NodeId(node));
    }

    #[test]
    fn a_leader_is_stable_while_no_node_has_a_later_term() {
        let mut liveness = StableLeader::default();
        observe(&mut liveness, 1, 0, &node(&[]));
        assert_eq!(met(&liveness), None);
        observe(&mut liveness, 2, 1, &leader(1, &[]));
        observe(&mut liveness, 3, 0, &in_term(1, node(&[])));
        assert_eq!(met(&liveness), Some(2), "a follower that hears of the term changes nothing");
        observe(&mut liveness, 4, 2, &in_term(2, node(&[])));
        assert_eq!(met(&liveness), None);
        observe(&mut liveness, 5, 2, &leader(2, &[]));
        assert_eq!(met(&liveness), None, "two leaders");
        observe(&mut liveness, 6, 1, &in_term(2, node(&[])));
        assert_eq!(met(&liveness), Some(6));
        crash(&mut liveness, 7, 2);
        assert_eq!(met(&liveness), None);
    }

    #[test]
    fn liveness_checks_ignore_non_members() {
        let (mut stable, mut same) = (StableLeader::default(), LogConvergence::default());
        let mut alone = committed(1, leader(1, &[1]));
        let members = alone.members.without(NodeId(1)).without(NodeId(2));
        alone.configurations.append(Index(1), Rc::new(members));
        for liveness in [&mut stable as &mut dyn LivenessChecker<Raft<Kv>>, &mut same] {
            observe(liveness, 1, 1, &in_term(3, node(&[])));
            observe(liveness, 2, 0, &alone);
            assert_eq!(
                liveness.met_since().map(Time::as_nanos),
                Some(2),
                "{}",
                liveness.waiting_for()
            );
        }
    }

    #[test]
    fn logs_are_compared_among_nodes_that_are_up() {
        let mut liveness = LogConvergence::default();
        observe(&mut liveness, 1, 0, &node(&[]));
        observe(&mut liveness, 1, 1, &node(&[]));
        assert_eq!(met(&liveness), None, "no entry is committed yet");
        observe(&mut liveness, 2, 0, &committed(1, node(&[1])));
        assert_eq!(met(&liveness), None);
        observe(&mut liveness, 3, 1, &committed(1, node(&[1])));
        assert_eq!(met(&liveness), Some(3));
        observe(&mut liveness, 4, 0, &committed(2, node(&[1, 1])));
        assert_eq!(met(&liveness), None, "the other node lacks the entry");
        crash(&mut liveness, 5, 1);
        assert_eq!(met(&liveness), Some(5), "the node without the entry is down");
    }

    #[test]
    fn logs_need_not_converge_until_a_leader_without_a_no_op_has_appended_an_entry() {
        let without_noop = |terms| {
            let mut leader = leader(2, terms);
            leader.config.noop = false;
            leader
        };
        let is_excused = |liveness: &LogConvergence<Term>| {
            LivenessChecker::<Raft<Kv>>::unmet_precondition(liveness).is_some()
        };
        let mut liveness = LogConvergence::default();
        observe(&mut liveness, 1, 0, &without_noop(&[1]));
        assert!(is_excused(&liveness));
        let mut crashed = liveness.clone();
        crash(&mut crashed, 2, 0);
        observe(&mut crashed, 3, 0, &node(&[1]));
        assert!(!is_excused(&crashed), "the cluster must elect another leader");
        observe(&mut liveness, 2, 0, &without_noop(&[1, 2]));
        assert!(!is_excused(&liveness));

        let mut liveness = LogConvergence::default();
        observe(&mut liveness, 1, 0, &leader(2, &[1]));
        assert!(!is_excused(&liveness), "this leader should have appended a no-op");
    }

    #[test]
    fn a_transfer_is_pending_until_it_is_aborted() {
        let mut node = TestNode::<Raft<Kv>>::new(0, 3, Config::default());
        let mut liveness = NoPendingReconfiguration::default();
        let mut is_met = |node: &Raft<Kv>| {
            liveness.observe(&step(0, node, &[]));
            LivenessChecker::<Raft<Kv>>::met_since(&liveness).is_some()
        };
        node.fire_timer(Timer::Election);
        assert!(!is_met(&node));
        node.deliver_message(1, Message::Vote { term: Term(1), granted: true });
        assert!(is_met(&node));
        let transfer = Request::Order(AdminCommand::Transfer(NodeId(1)));
        node.call_handler(|node, cx| node.on_request(cx, request(1), transfer));
        assert!(!is_met(&node));
        node.fire_timer(Timer::Transfer);
        assert!(is_met(&node));
    }
}
