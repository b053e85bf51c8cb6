//! The follower's side of replication: fetching missing records and truncating divergent ones.

use sim_protocol_parts::prelude::*;

use super::ReplicatedLogNode;
use super::broker::Broker;
use super::wire::{DiskRecord, Epoch, LogEnd, Message, Record, Timer};

impl Broker {
    /// Starts following the leader, in a new epoch or after a restart.
    pub(super) fn follow(&mut self, cx: &mut Context<ReplicatedLogNode>) {
        self.begin_to_follow(cx);
        self.fetch(cx);
    }

    /// Requests more records from the leader. The request also acknowledges the records that this follower has already
    /// stored.
    pub(super) fn fetch(&self, cx: &mut Context<ReplicatedLogNode>) {
        let Some(leader) = self.state.leader.filter(|leader| *leader != self.me) else { return };
        cx.send(leader, Message::Fetch { epoch: self.state.epoch, end: self.log.end() });
        cx.set_timer(Timer::Fetch, self.config.fetch_wait);
    }

    /// Appends the records fetched from the leader.
    pub(super) fn on_fetched(
        &mut self,
        cx: &mut Context<ReplicatedLogNode>,
        epoch: Epoch,
        after: u64,
        records: &Rc<[Record]>,
        high_watermark: u64,
    ) {
        if !self.is_current_response(cx, epoch, self.starts_at_log_end(after)) {
            return;
        }
        for record in records.iter() {
            self.append(cx, *record);
        }
        if !records.is_empty() {
            self.make_durable(cx);
        }
        self.commit_up_to(cx, high_watermark.min(self.log.end().offset));
        self.fetch(cx);
    }

    /// Truncates the log to the end of the latest epoch that it shares with the leader's log (KIP-101). If the two logs
    /// still differ, the next fetch detects the remaining divergence (KIP-279).
    pub(super) fn on_diverged(
        &mut self,
        cx: &mut Context<ReplicatedLogNode>,
        epoch: Epoch,
        after: LogEnd,
        shared: LogEnd,
    ) {
        if !self.is_current_response(cx, epoch, after == self.log.end()) {
            return;
        }
        cx.reached("truncated");
        self.remove_from(cx, self.log.end_of(shared.epoch).offset.min(shared.offset));
        self.fetch(cx);
    }

    /// Returns whether a response belongs to the current fetch. An older response may contain records that the follower
    /// already has, or refer to records that it has since truncated.
    fn is_current_response(
        &self,
        cx: &mut Context<ReplicatedLogNode>,
        epoch: Epoch,
        is_next: bool,
    ) -> bool {
        if epoch == self.state.epoch && !is_next {
            cx.reached("stale_reply");
        }
        epoch == self.state.epoch && is_next
    }

    pub(super) fn remove_from(&mut self, cx: &mut Context<ReplicatedLogNode>, offset: u64) {
        self.truncate(offset);
        cx.persist(DiskRecord::Truncated(offset));
    }
}

#[cfg(test)]
mod tests {
    use super::super::ReplicatedLogNode;
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, end, node, record, registered};
    use super::*;

    /// Creates a broker that follows n1 in epoch 1. It has fetched two records, and only the first is committed.
    fn follower(flaw: Option<Flaw>) -> Node {
        let mut node = node(2, flaw);
        node.deliver_message(0, Message::LeaderAndIsr(registered(1, 1, &[1, 2, 3])));
        node.deliver_message(1, fetched(1, 0, &[record(0, 1), record(1, 1)], 1));
        node
    }

    fn fetched(epoch: u64, after: u64, records: &[Record], high_watermark: u64) -> Message {
        Message::Fetched { epoch: Epoch(epoch), after, records: records.into(), high_watermark }
    }

    fn length(node: &Node) -> u64 {
        let ReplicatedLogNode::Broker(broker) = &**node else { panic!("expected a broker") };
        broker.log().end().offset
    }

    #[test]
    fn a_follower_has_on_disk_what_its_next_fetch_acknowledges() {
        let mut node = follower(None);
        let takes = node.deliver_message(1, fetched(1, 2, &[record(2, 1)], 2));
        let next = [
            "write Appended(c1#3 = 3 at 2 (epoch 1))",
            "flush",
            "write HighWatermark(2)",
            "-> n1 Fetch(epoch 1, from 3 (epoch 1))",
            "timer Fetch in 100ms",
        ];
        assert_eq!(takes, next);
        let again = node.deliver_message(1, fetched(1, 2, &[record(2, 1)], 2));
        assert_eq!(again, ["reached stale_reply"]);
    }

    #[test]
    fn a_new_follower_removes_only_what_the_leader_lacks() {
        let follows = || Message::LeaderAndIsr(registered(2, 3, &[2, 3]));
        let mut node = follower(None);
        assert_eq!(node.deliver_message(0, follows())[2], "-> n3 Fetch(epoch 2, from 2 (epoch 1))");
        let mut flawed = follower(Some(Flaw::TruncatesToHighWatermark));
        flawed.deliver_message(0, follows());
        assert_eq!((length(&node), length(&flawed)), (2, 1), "the second one may be committed");

        let diverged = |after, shared| Message::Diverged { epoch: Epoch(2), after, shared };
        let removes = node.deliver_message(3, diverged(end(2, 1), end(1, 1)));
        assert_eq!(removes[..2], ["reached truncated", "write Truncated(from 1)"]);
        assert_eq!(removes[3], "-> n3 Fetch(epoch 2, from 1 (epoch 1))");
        node.deliver_message(3, fetched(2, 1, &[record(1, 2)], 1));
        let late = node.deliver_message(3, diverged(end(2, 1), end(1, 1)));
        assert_eq!(late, ["reached stale_reply"], "a duplicate must not remove the new record");
    }

    #[test]
    fn after_a_crash_it_follows_in_the_epoch_that_it_knew() {
        let mut node = node(2, None);
        let state = DiskRecord::LeaderAndIsr(registered(5, 3, &[2, 3]));
        let starts = node.restart_from([state, DiskRecord::Appended(record(0, 1))]);
        assert_eq!(starts[0], "-> n3 Fetch(epoch 5, from 1 (epoch 1))");
        assert!(
            node.deliver_message(0, Message::LeaderAndIsr(registered(4, 1, &[1, 2]))).is_empty()
        );
    }
}
