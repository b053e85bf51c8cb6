//! Leases: a leader that reads by its lease is the only leader.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use crate::Raft;
use crate::log::Term;
use crate::wire::Message;

/// `lease_is_exclusive`: while a leader serves reads under its lease, no later term has a leader.
///
/// See dissertation §6.4.1. It is judged by true time, not by the clocks of nodes. A leader that tells another node to
/// stand for election has no lease any more.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LeaseIsExclusive {
    latest: Option<(Term, NodeId)>,
}

impl<M: Machine> Invariant<Raft<M>> for LeaseIsExclusive {
    fn observe(&mut self, step: &Step<'_, Raft<M>>) -> Result<(), String> {
        let Some(state) = step.state.filter(|state| state.is_leader()) else { return Ok(()) };
        if state.reads.has_lease() && step.messages().any(is_call) {
            let node = step.node;
            return Err(format!(
                "{node} told another node to take over while it still held a lease"
            ));
        }
        match self.latest {
            Some((term, leader)) if term > state.term => {
                if step.effects.iter().any(is_read) {
                    let (node, own) = (step.node, state.term);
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

fn is_read<M: Machine>(effect: &Effect<Raft<M>>) -> bool {
    matches!(effect, Effect::Reached { point: "read_by_lease" })
}

fn is_call<M: Machine>(message: &Message<M>) -> bool {
    matches!(message, Message::TimeoutNow { .. })
}

#[cfg(test)]
mod tests {
    use super::super::testing::see;
    use super::*;
    use crate::testing::leader;
    use sim_protocol_parts::kv::Kv;

    #[test]
    fn a_leader_that_reads_by_a_lease_is_the_only_one() {
        let mut check = LeaseIsExclusive::default();
        let read: &[Effect<Raft<Kv>>] = &[Effect::Reached { point: "read_by_lease" }];
        assert_eq!(see(&mut check, 0, 0, &leader(1, &[1]), read), Ok(()));
        assert_eq!(see(&mut check, 1, 0, &leader(2, &[1]), &[]), Ok(()));
        assert_eq!(
            see(&mut check, 0, 0, &leader(1, &[1]), &[]),
            Ok(()),
            "a deposed leader that does not know it yet"
        );
        let error = see(&mut check, 0, 0, &leader(1, &[1]), read).expect_err("an old lease");
        assert_eq!(
            error,
            "n0 serves reads under its lease from term 1, but n1 is leader of term 2"
        );
        assert_eq!(see(&mut check, 1, 0, &leader(2, &[1]), read), Ok(()));
    }
}
