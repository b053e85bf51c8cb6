//! Checks that membership changes happen one at a time.

use sim_core::check::Subscription;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::aspects::LEADERSHIP;

use super::LastObservedValues;
use crate::Raft;
use crate::log::{Index, Term};

/// `one_reconfiguration_at_a_time`: a leader starts a membership change only after the previous one is
/// committed.
///
/// A leader may append a new configuration only once it knows that the previous configuration is committed
/// (dissertation §4.1). If two changes were in progress at once, the old and new configurations could have majorities
/// that do not overlap.
///
/// This rule does not apply to configurations that were already in the leader's log when it was elected. There may be
/// several of them, and the new leader may not yet know that they are committed.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct SerialMembershipChanges {
    led: LastObservedValues<Option<LeaderConfigIndex>>,
}

/// The log index of a leader's latest configuration entry, as of the last time the leader was observed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct LeaderConfigIndex {
    incarnation: u32,
    term: Term,
    latest: Index,
}

impl<M: StateMachine> Invariant<Raft<M>> for SerialMembershipChanges {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[LEADERSHIP])
    }

    fn observe(&mut self, step: &Step<'_, Raft<M>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (incarnation, term) = (step.incarnation, state.term);
        let (latest, _) = state.configurations.latest();
        let now = state.is_leader().then_some(LeaderConfigIndex { incarnation, term, latest });
        let machine = step.machine.index();
        if self.led.is_last(machine, now) {
            return Ok(());
        }
        match (self.led.note(machine, now), now) {
            (Some(before), Some(now)) if before.was_followed_by(now) => {
                check_change(step.node, state, before.latest)
            }
            _ => Ok(()),
        }
    }
}

impl LeaderConfigIndex {
    /// Returns whether `now` shows the same leader in the same term, but with a newer configuration in its log.
    fn was_followed_by(self, now: Self) -> bool {
        (self.term, self.incarnation) == (now.term, now.incarnation) && self.latest < now.latest
    }
}

/// Checks that the leader was allowed to append its latest configuration. `before` is the log index of the previous
/// configuration.
#[cold]
fn check_change<M: StateMachine>(
    node: NodeId,
    state: &Raft<M>,
    before: Index,
) -> Result<(), String> {
    let (latest, _) = state.configurations.latest();
    if before > state.commit || state.configurations.after(state.commit) > 1 {
        return Err(format!(
            "{node} changed the membership in entry {latest}, but the previous change, in \
             entry {before}, is not committed"
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::super::testing::observe;
    use super::*;
    use crate::testing::{committed, leader};
    use sim_protocol_parts::kv::Kv;

    /// Returns a leader with commit index `commit` and a membership change at each index in `changes`.
    fn with(commit: u64, changes: &[u64]) -> Raft<Kv> {
        let mut node = committed(commit, leader(1, &[1, 1, 1, 1]));
        for &index in changes {
            let members = Rc::new(node.members.with_learner(NodeId(7)));
            node.configurations.append(Index(index), members);
        }
        node
    }

    #[test]
    fn the_next_change_begins_when_the_last_is_committed() {
        let mut check = SerialMembershipChanges::default();
        assert_eq!(observe(&mut check, 0, 0, &with(0, &[1, 2]), &[]), Ok(()), "found in its log");
        assert_eq!(observe(&mut check, 0, 0, &with(2, &[1, 2, 3]), &[]), Ok(()));
        let error = observe(&mut check, 0, 0, &with(2, &[1, 2, 3, 4]), &[]).expect_err("too soon");
        let expected = "n0 changed the membership in entry 4, but the previous change, in entry 3, is not committed";
        assert_eq!(error, expected);
    }

    #[test]
    fn two_changes_in_one_step_count_as_two() {
        let mut check = SerialMembershipChanges::default();
        assert_eq!(observe(&mut check, 0, 0, &with(1, &[1]), &[]), Ok(()));
        assert_eq!(
            observe(&mut check, 0, 0, &with(2, &[1, 2, 3]), &[]),
            Ok(()),
            "the first is committed"
        );
        assert!(observe(&mut check, 1, 0, &with(1, &[1]), &[]).is_ok());
        assert!(observe(&mut check, 1, 0, &with(1, &[1, 2, 3]), &[]).is_err());
    }
}
