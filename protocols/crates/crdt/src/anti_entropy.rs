//! The anti-entropy protocol, which ensures that every update eventually reaches every replica (Almeida et al. 2018,
//! Algorithm 2).

use sim_protocol_parts::prelude::*;

use super::wire::{Message, Record, Timer};
use super::{CrdtState, Replica, ReplicationMode};

/// The maximum number of unacknowledged deltas that a replica buffers. A peer that falls further behind is sent the
/// full state.
const MAX_DELTAS: usize = 1_000;

/// Buffers a replica's recent changes and tracks which of them each peer has acknowledged.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct DeltaBuffer {
    /// The sequence number of the latest change. It equals the number of records on disk, so it can be recovered after
    /// a crash.
    last: u64,
    /// The most recent deltas, each with the replica that it came from. They are lost in a crash.
    pub(super) deltas: VecDeque<(NodeId, Rc<CrdtState>)>,
    /// The highest sequence number that each peer has acknowledged.
    acknowledged: SortedMap<NodeId, u64>,
}

impl DeltaBuffer {
    /// Advances the sequence number for one record that was recovered from disk.
    pub(super) const fn count_recovered(&mut self) {
        self.last += 1;
    }

    fn acknowledged(&self, node: NodeId) -> u64 {
        self.acknowledged.get(&node).copied().unwrap_or(0)
    }

    /// Records that `node` has received all changes up to and including `up_to`. Deltas that every peer has now
    /// acknowledged are discarded.
    fn acknowledge(&mut self, node: NodeId, up_to: u64, others: usize) {
        let before = self.acknowledged.entry(node).or_insert(0);
        *before = up_to.max(*before);
        if self.acknowledged.len() == others {
            let by_all = self.acknowledged.values().copied().min().unwrap_or(0);
            let needed = usize::try_from(self.last.saturating_sub(by_all)).unwrap_or(usize::MAX);
            self.deltas.drain(..self.deltas.len().saturating_sub(needed));
        }
    }
}

impl Replica {
    /// Buffers a change for anti-entropy after it has been written to disk.
    pub(super) fn buffer_delta(&mut self, from: NodeId, delta: Rc<CrdtState>) {
        self.changes.last += 1;
        if self.config.spread == ReplicationMode::Delta {
            self.changes.deltas.push_back((from, delta));
            if self.changes.deltas.len() > MAX_DELTAS {
                self.changes.deltas.pop_front();
            }
        }
    }

    /// Picks a random peer and sends it any changes that it may be missing.
    pub(super) fn sync_with_peer(&mut self, cx: &mut Context<Self>) {
        for to in cx.sample(1).iter() {
            let message = match self.config.spread {
                ReplicationMode::State if self.state.is_empty() => None,
                ReplicationMode::State => {
                    Some(Message::State { state: Rc::new(self.state.clone()), up_to: None })
                }
                ReplicationMode::Delta => self.sync_message(cx, to),
            };
            if let Some(message) = message {
                cx.send(to, message);
            }
        }
        cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
    }

    /// Builds a single message containing all changes that the peer `to` has not acknowledged. If some of these changes
    /// are no longer buffered, the message contains the full state instead.
    fn sync_message(&mut self, cx: &mut Context<Self>, to: NodeId) -> Option<Message> {
        let DeltaBuffer { last, deltas, .. } = &self.changes;
        let (up_to, others) = (*last, cx.peers().len());
        let missing = last.saturating_sub(self.changes.acknowledged(to));
        let missing = usize::try_from(missing).unwrap_or(usize::MAX);
        if missing == 0 {
            return None;
        }
        if self.needs_full_state(missing, deltas.len()) {
            cx.reached("full_state_sent");
            return Some(Message::State { state: Rc::new(self.state.clone()), up_to: Some(up_to) });
        }
        let mut delta = CrdtState::default();
        // Leave out the changes that came from the recipient, which already has them (Enes et al. 2019).
        for (from, change) in deltas.iter().skip(deltas.len().saturating_sub(missing)) {
            if *from != to {
                delta.absorb(change);
            }
        }
        if self.is_received(&delta) {
            self.changes.acknowledge(to, up_to, others);
        }
        (!delta.is_empty()).then(|| Message::Delta { delta: Rc::new(delta), up_to })
    }

    /// Merges a full state or a delta received from a peer.
    pub(super) fn on_state(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        state: &CrdtState,
        up_to: Option<u64>,
    ) {
        if self.state.register.ties_with(state.register) {
            cx.reached("timestamp_tie");
        }
        if self.state.set.has_surviving_addition(&state.set, &state.known) {
            cx.reached("addition_won");
        }
        let unseen = self.state.join(state, self.config.flaw);
        self.metrics.received(cx.now(), state.len(), unseen.as_ref().map_or(0, CrdtState::len));
        if let Some(unseen) = unseen {
            let delta = Rc::new(unseen);
            cx.write(Record { delta: Rc::clone(&delta), update: None });
            self.make_merge_durable(cx);
            self.buffer_delta(from, delta);
        } else {
            cx.reached("duplicate_update");
        }
        if let Some(up_to) = up_to {
            cx.send(from, Message::Acknowledged { up_to });
        }
    }

    /// Handles a peer's acknowledgement of all changes through `up_to`.
    pub(super) fn on_acknowledged(&mut self, cx: &Context<Self>, from: NodeId, up_to: u64) {
        self.changes.acknowledge(from, up_to, cx.peers().len());
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Node, node, pair};
    use super::super::{Command, Flaw};
    use super::*;

    /// Fires the anti-entropy timer and returns the resulting effects, omitting the final effect that sets the timer
    /// again.
    fn sync_effects(node: &mut Node) -> Vec<String> {
        let mut effects = node.fire_timer(Timer::AntiEntropy);
        assert_eq!(effects.pop().expect("the timer is reset"), "timer AntiEntropy in 200ms");
        effects
    }

    #[test]
    fn a_replica_is_sent_what_it_has_not_acknowledged() {
        let [mut one, mut other] = pair(None);
        one.deliver_request(1, Command::Increment(5));
        assert_eq!(sync_effects(&mut one), ["-> n1 Delta 1(n0+5; of ..1/n0)"]);
        one.deliver_request(2, Command::Increment(3));
        assert_eq!(
            sync_effects(&mut one),
            ["-> n1 Delta 2(n0+8; of ..2/n0)"],
            "nothing is acknowledged"
        );
        let delta = Rc::new(one.state().clone());
        let expected = ["write Heard(n0+8; of ..2/n0)", "flush", "-> n0 Acknowledged 2"];
        assert_eq!(other.deliver_message(0, Message::Delta { delta, up_to: 2 }), expected);
        assert!(sync_effects(&mut other).is_empty(), "a delta is not sent back to its source");
        one.deliver_message(1, Message::Acknowledged { up_to: 2 });
        assert!(sync_effects(&mut one).is_empty());
        one.deliver_request(3, Command::Decrement(1));
        assert_eq!(sync_effects(&mut one), ["-> n1 Delta 3(n0+8-1; of 3/n0)"]);
    }

    #[test]
    fn after_a_crash_the_whole_state_takes_the_place_of_the_deltas() {
        let record = |flaw| {
            let [mut before, mut after] = [pair(flaw)[0].clone(), pair(flaw)[0].clone()];
            before.deliver_request(1, Command::Increment(5));
            let delta = Rc::new(before.state().clone());
            after.restart_from([Record { delta, update: None }]);
            sync_effects(&mut after)
        };
        assert_eq!(record(None), ["reached full_state_sent", "-> n1 State(n0+5; of ..1/n0)"]);
        assert!(record(Some(Flaw::RestartDropsUnsentDeltas)).is_empty());
    }

    #[test]
    fn a_replica_that_was_away_for_long_gets_the_whole_state() {
        let [mut one, _] = pair(None);
        for number in 1..=1_000 {
            one.deliver_request(number, Command::Increment(1));
        }
        assert_eq!(sync_effects(&mut one), ["-> n1 Delta 1000(n0+1000; of ..1000/n0)"]);
        one.deliver_request(1_001, Command::Increment(1));
        let all = ["reached full_state_sent", "-> n1 State(n0+1001; of ..1001/n0)"];
        assert_eq!(sync_effects(&mut one), all);
    }

    #[test]
    fn deltas_are_kept_until_all_others_have_them() {
        let mut node = node(0, None);
        node.deliver_request(1, Command::Increment(5));
        node.deliver_message(1, Message::Acknowledged { up_to: 1 });
        assert_eq!(node.changes.deltas.len(), 1);
        node.deliver_message(2, Message::Acknowledged { up_to: 1 });
        assert!(node.changes.deltas.is_empty());
    }
}
