//! The leader's side of replication: appending records, serving fetches, and committing records once all in-sync
//! replicas have them.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyValidator;

use super::broker::Broker;
use super::config::Acks;
use super::operations::{Reply, Request};
use super::wire::{Epoch, LogEnd, Message, Record, Timer};
use super::{CONTROLLER, ReplicatedLogNode};

/// The volatile state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct LeaderState {
    /// The log end offset at the time this broker became leader. A previous leader may already have committed the
    /// records before this offset, even if they are above this broker's high watermark.
    pub(super) start: u64,
    followers: SortedMap<NodeId, FollowerProgress>,
    /// The set of in-sync replicas that this leader has requested from the controller, or `None` if no `AlterIsr`
    /// request is pending.
    pub(super) requested_isr: Option<NodeSet>,
    /// The produce requests waiting for their records to be committed, keyed by offset.
    waiting: SortedMap<u64, RequestId>,
}

/// The leader's view of a follower's progress.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct FollowerProgress {
    /// The number of records that the follower has replicated.
    end: u64,
    /// The offset that the follower must reach to count as caught up.
    due: u64,
    /// Whether the follower's fetch is being held until new records arrive.
    waits: bool,
}

/// Serving clients.
impl Broker {
    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<ReplicatedLogNode>,
        id: RequestId,
        request: Request,
    ) {
        if !self.is_leader() {
            return cx.redirect(id, self.state.leader.filter(|leader| *leader != self.me));
        }
        match request {
            Request::Produce(value) => self.produce(cx, id, value),
            Request::Consume(offset) => self.consume(cx, id, offset),
        }
    }

    /// Appends a record, unless the request is a retry and its record is in the log.
    fn produce(&mut self, cx: &mut Context<ReplicatedLogNode>, id: RequestId, value: u64) {
        let known = self.known(cx, id);
        let too_few = self.state.isr.len() < self.config.min_insync_replicas.get();
        if known.is_none() && too_few && self.config.acks == Acks::All {
            cx.reached("too_few_in_sync");
            return cx.redirect(id, None);
        }
        let offset = known.unwrap_or_else(|| {
            let offset = self.log.end().offset;
            self.append(cx, Record { offset, epoch: self.state.epoch, id, value });
            cx.flush();
            self.answer_waiting_fetches(cx);
            offset
        });
        if self.config.acks == Acks::Leader || offset < self.high_watermark {
            return cx.reply(id, Reply::Offset(offset));
        }
        if let Some(leadership) = &mut self.leadership {
            leadership.waiting.insert(offset, id);
        }
        self.advance(cx);
    }

    /// Reads the record at `offset`. If `offset` is `None`, reads the latest record that consumers are allowed to see.
    fn consume(&self, cx: &mut Context<ReplicatedLogNode>, id: RequestId, offset: Option<u64>) {
        let end = self.readable();
        let offset = offset.or_else(|| end.checked_sub(1)).filter(|offset| *offset < end);
        let record = offset.and_then(|offset| {
            Some(Reply::Record { value: self.log.get(self.position_of(offset))?.value, offset })
        });
        cx.reply(id, record.unwrap_or(Reply::Nothing));
    }
}

/// Checks that each reply matches the leader's log, and that consumers can read every record below the high watermark.
impl ReplyValidator for ReplicatedLogNode {
    fn account(&self, id: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        let Self::Broker(Broker { log, high_watermark, .. }) = self else { return Ok(()) };
        let is_right = match (*request, *reply) {
            (Request::Produce(value), Reply::Offset(offset)) => {
                log.get(offset).is_some_and(|record| (record.id, record.value) == (id, value))
            }
            (Request::Consume(asked), Reply::Record { value, offset }) => {
                asked.map_or(offset + 1 >= *high_watermark, |asked| asked == offset)
                    && log.get(offset).is_some_and(|record| record.value == value)
            }
            (Request::Consume(asked), Reply::Nothing) => asked.unwrap_or(0) >= *high_watermark,
            _ => false,
        };
        let shown = |offset: u64| {
            log.get(offset).map_or_else(|| "nothing".into(), |record| format!("{record:?}"))
        };
        match (is_right, *reply) {
            (true, _) => Ok(()),
            (false, Reply::Offset(offset) | Reply::Record { offset, .. }) => {
                Err(format!("its log contained `{}` at that offset", shown(offset)))
            }
            (false, Reply::Nothing) => Err(format!("{high_watermark} records are committed")),
        }
    }
}

/// Replicating records to followers and committing them.
impl Broker {
    /// Becomes the leader of the current epoch.
    pub(super) fn lead(&mut self, cx: &mut Context<ReplicatedLogNode>) {
        let (followers, waiting) = (SortedMap::new(), SortedMap::new());
        let start = self.log.end().offset;
        self.leadership = Some(LeaderState { start, followers, requested_isr: None, waiting });
        for follower in self.state.isr.iter().filter(|replica| *replica != self.me) {
            cx.set_timer(Timer::Lag(follower), self.config.replica_lag);
        }
        self.advance(cx);
    }

    /// Handles a follower's fetch request.
    pub(super) fn on_fetch(
        &mut self,
        cx: &mut Context<ReplicatedLogNode>,
        from: NodeId,
        epoch: Epoch,
        end: LogEnd,
    ) {
        if !self.is_leader() || epoch > self.state.epoch {
            return;
        }
        if epoch < self.state.epoch {
            // Ignore a fetch from an earlier epoch, because the follower may have truncated its log since sending it
            // (KIP-320).
            cx.reached("old_fetch");
            return;
        }
        let shared = self.log.end_of(end.epoch);
        if shared.epoch != end.epoch {
            cx.reached("unknown_epoch");
        }
        let agrees = self.agrees(shared, end);
        if !agrees {
            cx.send(from, Message::Diverged { epoch: self.state.epoch, after: end, shared });
        }
        if !self.counts(agrees) {
            return;
        }
        let follower_end = self.count(cx, from, end.offset);
        self.advance(cx);
        if agrees {
            self.answer_fetch(cx, from, follower_end);
        }
    }

    /// Notes that a follower has replicated `follower_end` records. Returns the largest number of records that this
    /// follower has reported so far.
    fn count(
        &mut self,
        cx: &mut Context<ReplicatedLogNode>,
        from: NodeId,
        follower_end: u64,
    ) -> u64 {
        let Some(leadership) = &mut self.leadership else { return follower_end };
        let new = FollowerProgress { end: 0, due: leadership.start, waits: false };
        let follower = leadership.followers.entry(from).or_insert(new);
        follower.end = follower.end.max(follower_end);
        let end = follower.end;
        if end >= follower.due {
            follower.due = self.log.end().offset;
            cx.set_timer(Timer::Lag(from), self.config.replica_lag);
        }
        if !self.state.isr.contains(from) && self.may_join(end) {
            let mut isr = self.state.isr.clone();
            isr.insert(from);
            cx.set_timer(Timer::Lag(from), self.config.replica_lag);
            self.request_isr(cx, isr);
        }
        end
    }

    /// Sends a follower the records that it is missing. If it has all of them, delays the reply until a new record is
    /// appended or the follower fetches again.
    fn answer_fetch(
        &mut self,
        cx: &mut Context<ReplicatedLogNode>,
        from: NodeId,
        follower_end: u64,
    ) {
        let end = self.log.end().offset;
        let leadership = self.leadership.as_mut();
        let Some(follower) = leadership.and_then(|leads| leads.followers.get_mut(&from)) else {
            return;
        };
        follower.waits = follower_end == end && !follower.waits;
        if !follower.waits {
            cx.send(from, self.fetched(follower_end));
        }
    }

    /// Sends the latest records to each follower whose fetch request is being held.
    fn answer_waiting_fetches(&mut self, cx: &mut Context<ReplicatedLogNode>) {
        let Some(leadership) = &mut self.leadership else { return };
        let mut waiting = Vec::new();
        for (&node, follower) in &mut leadership.followers {
            if std::mem::take(&mut follower.waits) {
                waiting.push((node, follower.end));
            }
        }
        for (node, follower_end) in waiting {
            cx.send(node, self.fetched(follower_end));
        }
    }

    fn fetched(&self, follower_end: u64) -> Message {
        let (epoch, high_watermark) = (self.state.epoch, self.high_watermark);
        let records = self.log.from(follower_end).into();
        Message::Fetched { epoch, after: follower_end, records, high_watermark }
    }

    /// Commits the records that have reached every in-sync replica, and acknowledges them to their producers.
    pub(super) fn advance(&mut self, cx: &mut Context<ReplicatedLogNode>) {
        let Some(leadership) = &self.leadership else { return };
        if self.state.isr.len() < self.config.min_insync_replicas.get() {
            return;
        }
        let followers = self.required_replicas(leadership);
        let follower_end =
            |node| leadership.followers.get(&node).map_or(0, |follower| follower.end);
        let ends = followers.iter().filter(|node| *node != self.me).map(follower_end);
        let replicated = self.replicated(ends);
        self.commit_up_to(cx, replicated.unwrap_or_else(|| self.log.end().offset));
        let Some(leadership) = &mut self.leadership else { return };
        while let Some(first) = leadership.waiting.first_entry()
            && *first.key() < self.high_watermark
        {
            let (offset, id) = first.remove_entry();
            cx.reply(id, Reply::Offset(offset));
        }
    }
}

/// Maintaining the set of in-sync replicas.
impl Broker {
    /// Returns whether a follower with `follower_end` records may join the in-sync replicas.
    fn may_join(&self, follower_end: u64) -> bool {
        let Some(leadership) = &self.leadership else { return false };
        leadership.requested_isr.is_none() && self.has_caught_up(leadership, follower_end)
    }

    /// Asks the controller to remove a lagging follower from the in-sync replicas.
    pub(super) fn on_lag(&mut self, cx: &mut Context<ReplicatedLogNode>, follower: NodeId) {
        let Some(leadership) = &self.leadership else { return };
        if leadership.requested_isr.is_some() {
            return cx.set_timer(Timer::Lag(follower), self.config.heartbeat);
        }
        let mut isr = self.state.isr.clone();
        if isr.remove(follower) && self.removes_lagging_followers() {
            self.request_isr(cx, isr);
        }
    }

    fn request_isr(&mut self, cx: &mut Context<ReplicatedLogNode>, isr: NodeSet) {
        if let Some(leadership) = &mut self.leadership {
            leadership.requested_isr = Some(isr.clone());
            cx.send(CONTROLLER, Message::AlterIsr { version: self.state.version, isr });
        }
    }

    /// Handles a change to the set of in-sync replicas. The new set may differ from the set that this leader requested.
    /// Any pending `AlterIsr` request is dropped, because it refers to an outdated version.
    pub(super) fn on_isr(&mut self, cx: &mut Context<ReplicatedLogNode>) {
        if let Some(leadership) = &mut self.leadership {
            leadership.requested_isr = None;
            self.advance(cx);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, end, node, record, registered};
    use super::super::wire::DiskRecord;
    use super::*;

    /// Returns a broker that is the leader in epoch 5. Its log is recovered from disk, and `epochs` gives the epoch of
    /// each record in it.
    fn leader(epochs: &[u64], isr: &[u32], flaw: Option<Flaw>) -> Node {
        let mut node = node(1, flaw);
        let records = (0..).zip(epochs).map(|(offset, epoch)| record(offset, *epoch));
        node.restart_from(records.map(DiskRecord::Appended));
        node.deliver_message(0, Message::LeaderAndIsr(registered(5, 1, isr)));
        node
    }

    fn fetches(node: &mut Node, from: u32, offset: u64, epoch: u64) -> Vec<String> {
        let end = end(offset, epoch);
        let mut effects = node.deliver_message(from, Message::Fetch { epoch: Epoch(5), end });
        effects.retain(|effect| !effect.starts_with("timer"));
        effects
    }

    #[test]
    fn a_record_is_committed_when_all_in_sync_replicas_have_it() {
        let mut node = leader(&[], &[1, 2, 3], None);
        assert!(fetches(&mut node, 2, 0, 0).is_empty(), "there is nothing to send yet");
        let produces = node.deliver_request(1, Request::Produce(7));
        let sends = "-> n2 Fetched(epoch 5, 1 from 0, high watermark 0)";
        assert_eq!(produces[1..], ["flush", sends]);
        assert_eq!(node.deliver_request(2, Request::Consume(None)), ["=> c1#2 nothing"]);
        assert!(fetches(&mut node, 2, 1, 5).is_empty());
        let commits = ["write HighWatermark(1)", "=> c1#1 offset 0"];
        assert_eq!(fetches(&mut node, 3, 1, 5), commits);
        assert_eq!(node.deliver_request(3, Request::Consume(None)), ["=> c1#3 7 at 0"]);
        assert_eq!(
            node.deliver_request(1, Request::Produce(7)),
            ["reached duplicate_request", "=> c1#1 offset 0"]
        );
        let repeats = ["-> n2 Fetched(epoch 5, 0 from 1, high watermark 1)"];
        assert_eq!(fetches(&mut node, 2, 1, 5), repeats);
    }

    #[test]
    fn a_follower_with_records_of_an_unknown_epoch_must_remove_them() {
        // The follower's last record is from epoch 2, but the leader's record at the same offset is from epoch 1.
        let diverges = |node: &mut Node| fetches(node, 2, 3, 2);
        let mut node = leader(&[1, 1, 1, 5], &[1, 2], None);
        let shared = "-> n2 Diverged(epoch 5, 3 (epoch 2), shared up to 3 (epoch 1))";
        assert_eq!(diverges(&mut node), ["reached unknown_epoch", shared]);
        let mut flawed = leader(&[1, 1, 1, 5], &[1, 2], Some(Flaw::NoLeaderEpochCheck));
        let sends = "-> n2 Fetched(epoch 5, 1 from 3, high watermark 3)";
        assert_eq!(diverges(&mut flawed).last().expect("the node replies"), sends);
    }

    #[test]
    fn a_follower_joins_when_it_has_all_that_may_be_committed() {
        let joins = "-> n0 AlterIsr(version 5, {n1, n2, n3})";
        let mut node = leader(&[1, 1], &[1, 2], None);
        assert!(!fetches(&mut node, 3, 1, 1).contains(&joins.into()), "it lacks the second record");
        assert!(fetches(&mut node, 3, 2, 1).contains(&joins.into()));
        let mut flawed = leader(&[1, 1], &[1, 2], Some(Flaw::JoinsIsrAtStaleWatermark));
        assert!(fetches(&mut flawed, 3, 1, 1).contains(&joins.into()));
    }

    #[test]
    fn a_slow_follower_counts_until_the_controller_has_removed_it() {
        for (flaw, answers) in [(None, false), (Some(Flaw::ShrinksIsrWithoutController), true)] {
            let mut node = leader(&[], &[1, 2], flaw);
            let asks = node.fire_timer(Timer::Lag(NodeId(2)));
            assert_eq!(asks, ["-> n0 AlterIsr(version 5, {n1})"]);
            let effects = node.deliver_request(1, Request::Produce(7));
            assert_eq!(effects.contains(&"=> c1#1 offset 0".into()), answers, "{flaw:?}");
            let isr = [1].map(NodeId).into_iter().collect();
            let state = super::super::LeaderAndIsr { version: 6, isr, ..registered(5, 1, &[]) };
            let effects = node.deliver_message(0, Message::LeaderAndIsr(state));
            assert_eq!(effects.contains(&"=> c1#1 offset 0".into()), !answers, "{flaw:?}");
        }
    }
}
