//! Checks that lease reads are served only by the newest leader.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use crate::log::Term;
use crate::wire::Message;
use crate::{Raft, ReadMode};

/// `lease_is_exclusive`: while a leader serves reads under its lease, no later term has a leader.
///
/// See §6.4.1 of the Raft dissertation. The check uses the simulator's global time rather than the nodes' clocks. Once
/// a leader has sent `TimeoutNow`, it must not use a lease for the rest of its term, because that message could arrive
/// and trigger an election at any time.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LeaseExclusivity {
    latest: Option<(Term, NodeId)>,
    /// The term and ID of the last leader that sent `TimeoutNow` to transfer its leadership.
    handed_over: Option<(Term, NodeId)>,
}

impl<M: StateMachine> Invariant<Raft<M>> for LeaseExclusivity {
    fn observe(&mut self, step: &Step<'_, Raft<M>>) -> Result<(), String> {
        let Some(state) = step.state.filter(|state| state.is_leader()) else { return Ok(()) };
        let node = step.node;
        if state.config.reads == ReadMode::Lease && step.messages().any(is_timeout_now) {
            if state.reads.has_lease() {
                return Err(format!(
                    "{node} told another node to take over while it still held a lease"
                ));
            }
            self.handed_over = Some((state.term, node));
        } else if state.reads.has_lease() && self.handed_over == Some((state.term, node)) {
            return Err(format!("{node} acquired a lease after it told another node to take over"));
        }
        match self.latest {
            Some((term, leader)) if term > state.term => {
                if step.effects.iter().any(is_read) {
                    let own = state.term;
                    return Err(format!(
                        "{node} serves reads under its lease from term {own}, but \
                         {leader} is leader of term {term}"
                    ));
                }
            }
            _ => self.latest = Some((state.term, step.node)),
        }
        Ok(())
    }
}

fn is_read<M: StateMachine>(effect: &Effect<Raft<M>>) -> bool {
    matches!(effect, Effect::Reached { point: "read_by_lease" })
}

fn is_timeout_now<M: StateMachine>(message: &Message<M>) -> bool {
    matches!(message, Message::TimeoutNow { .. })
}

#[cfg(test)]
mod tests {
    use super::super::testing::observe;
    use super::*;
    use crate::testing::leader;
    use sim_protocol_parts::kv::Kv;

    #[test]
    fn a_leader_that_reads_by_a_lease_is_the_only_one() {
        let mut check = LeaseExclusivity::default();
        let read: &[Effect<Raft<Kv>>] = &[Effect::Reached { point: "read_by_lease" }];
        assert_eq!(observe(&mut check, 0, 0, &leader(1, &[1]), read), Ok(()));
        assert_eq!(observe(&mut check, 1, 0, &leader(2, &[1]), &[]), Ok(()));
        assert_eq!(
            observe(&mut check, 0, 0, &leader(1, &[1]), &[]),
            Ok(()),
            "a deposed leader that does not know it yet"
        );
        let error = observe(&mut check, 0, 0, &leader(1, &[1]), read).expect_err("an old lease");
        assert_eq!(
            error,
            "n0 serves reads under its lease from term 1, but n1 is leader of term 2"
        );
        assert_eq!(observe(&mut check, 1, 0, &leader(2, &[1]), read), Ok(()));
    }

    #[test]
    fn a_leader_that_has_handed_over_gets_no_lease_until_its_next_term() {
        let leading = |term, lease| {
            let mut state = leader(term, &[1]);
            (state.config.reads, state.reads.lease) = (ReadMode::Lease, lease);
            state
        };
        let mut check = LeaseExclusivity::default();
        let message = Message::TimeoutNow { term: Term(1) };
        let call = [Effect::Send { to: Destination::One(NodeId(1)), message }];
        assert_eq!(observe(&mut check, 0, 0, &leading(1, None), &call), Ok(()));
        assert_eq!(
            observe(&mut check, 0, 0, &leading(1, Some(Time::ZERO)), &[]),
            Err("n0 acquired a lease after it told another node to take over".into())
        );
        assert_eq!(observe(&mut check, 0, 0, &leading(2, Some(Time::ZERO)), &[]), Ok(()));
    }
}
