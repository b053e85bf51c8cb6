//! Transfers a shard's lease to another node, either on request or because the leaseholder has failed.

use sim_protocol_parts::prelude::*;

use super::leaseholder::LeaseholderState;
use super::{
    Cx, Entry, Epoch, ForwardedRequest, LeaseClaim, LogSuffix, Message, Record, Server,
    ShardCommand, ShardId, UpdateAck, rules,
};

impl Server {
    /// Returns this node's position in the order in which nodes try to claim the shard's lease, where 0 is first. The
    /// order rotates with each epoch.
    pub(super) fn rank(&self, shard: ShardId) -> u64 {
        let (replica, nodes) = (&self.replicas[&shard], u64::from(self.nodes));
        let next = replica.promised.max(replica.highest_epoch).0 + 1;
        (u64::from(self.me.0) + nodes - next % nodes) % nodes
    }

    /// Schedules this node's next attempt to claim the lease. The delay is between one and two lease periods, depending
    /// on the node's `rank`, so that the nodes do not all try at once.
    pub(super) fn wait_for_turn(&mut self, cx: &Cx, shard: ShardId) {
        let lease = self.config.lease.as_nanos();
        let after = lease + lease / u64::from(self.nodes) * self.rank(shard);
        self.replica(shard).next_claim_at = cx.now().saturating_add(Duration::from_nanos(after));
    }

    /// Claims the shard's lease if it has expired and it is this node's turn to try. If this node held the expired
    /// lease itself, it only makes a new claim if it has seen a later epoch.
    pub(super) fn claim_in_turn(&mut self, cx: &mut Cx, shard: ShardId) {
        let (now, clock, has_lease) = (cx.now(), self.clock(cx), self.has_lease(shard, cx.now()));
        let replica = self.replica(shard);
        if has_lease {
            replica.fresh = clock;
            self.wait_for_turn(cx, shard);
        } else if now >= replica.next_claim_at && now >= replica.lease {
            match replica.leaseholder_state {
                None => self.claim(cx, shard, None, None),
                Some(_) if replica.highest_epoch > replica.accepted => {
                    let epoch = replica.accepted;
                    self.claim(cx, shard, Some(epoch), None);
                }
                Some(_) => {}
            }
        }
    }

    /// Asks the other replicas to make this node the shard's leaseholder. The claim uses a new epoch that no other node
    /// can choose, and that is higher than any epoch this node has seen.
    pub(super) fn claim(
        &mut self,
        cx: &mut Cx,
        shard: ShardId,
        given_up: Option<Epoch>,
        asked: Option<ForwardedRequest>,
    ) {
        let epoch = self.next_epoch(shard);
        let replica = self.replica(shard);
        let committed = replica.rows.version.length;
        let claim = LeaseClaim { epoch, given_up, asked, committed };
        (replica.lease, replica.leaseholder_state, replica.leaseholder) = (cx.now(), None, None);
        // Remember this epoch, so that the next claim uses a higher epoch. A replica that has already promised this
        // epoch would reject a second claim for it.
        replica.highest_epoch = epoch;
        replica.claim = Some((claim, SortedMap::new()));
        for to in self.others(shard) {
            cx.send(to, Message::Claim(shard, claim));
        }
        self.wait_for_turn(cx, shard);
        self.take_over(cx, shard);
    }

    /// Handles another node's attempt to claim the lease. Unless an existing lease is still valid, this replica
    /// promises to reject all epochs older than the claimed epoch.
    pub(super) fn on_claim(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        shard: ShardId,
        claim: LeaseClaim,
    ) {
        let now = cx.now();
        let Some(replica) = self.replicas.get_mut(&shard) else { return };
        replica.highest_epoch = replica.highest_epoch.max(claim.epoch);
        let replica = &self.replicas[&shard];
        let is_lost = now >= replica.lease && !self.has_lease(shard, now);
        let is_free = is_lost || claim.given_up == Some(replica.promised);
        if !is_free {
            return;
        }
        if replica.claim.as_ref().is_some_and(|(own, _)| own.epoch > claim.epoch) {
            return; // This node's own claim wins.
        }
        if !self.is_later(shard, claim.epoch) {
            let (epoch, clock) = (replica.promised, now);
            let answer = UpdateAck { epoch, length: 0, sent: Time::ZERO, clock };
            return cx.send(from, Message::Updated(shard, answer));
        }
        let replica = self.replica(shard);
        (replica.promised, replica.lease) = (claim.epoch, now);
        (replica.leaseholder, replica.leaseholder_state, replica.claim) = (None, None, None);
        let part = replica.part(claim.committed);
        cx.persist(Record::Promised(shard, claim.epoch));
        cx.send(from, Message::Promise(shard, claim.epoch, Rc::new(part)));
        self.wait_for_turn(cx, shard);
    }

    /// Records a replica's promise in response to this node's claim.
    pub(super) fn on_promise(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        shard: ShardId,
        epoch: Epoch,
        part: Rc<LogSuffix>,
    ) {
        let Some((claim, promises)) = &mut self.replica(shard).claim else { return };
        if claim.epoch == epoch {
            promises.insert(from, part);
            self.take_over(cx, shard);
        }
    }

    /// Becomes the leaseholder if a majority has promised the claimed epoch.
    fn take_over(&mut self, cx: &mut Cx, shard: ShardId) {
        let (me, majority) = (self.me, self.majority(shard));
        let Some((claim, promises)) = &self.replicas[&shard].claim else { return };
        if promises.len() + 1 < majority || !self.is_later(shard, claim.epoch) {
            return;
        }
        let (epoch, from, asked) = (claim.epoch, claim.committed, claim.asked);
        let mine = Rc::new(self.replicas[&shard].part(from));
        let latest = rules::latest(promises.values().chain([&mine]), self.config.flaw);
        let mut part = LogSuffix::clone(latest.unwrap_or(&mine));
        part.epoch = epoch;
        part.entries
            .push(Entry { epoch, write: ShardCommand::Home(me, asked.map(|asked| asked.id)) });
        let replica = self.replica(shard);
        replica.merge_log(&part);
        (replica.leaseholder, replica.claim) = (Some(me), None);
        let mut leaseholder = LeaseholderState::new(replica.rows.locks.keys());
        leaseholder.writing.entry(replica.length()).or_default().extend(asked);
        replica.leaseholder_state = Some(leaseholder);
        cx.reached("leaseholder_changed");
        cx.persist(Record::Log(shard, part));
        self.update(cx, shard);
        self.advance_commit(cx, shard);
    }

    /// Gives up the shard's lease, so that the node `to` can claim it immediately instead of waiting for it to expire.
    /// Does nothing if `to` is unresponsive.
    pub(super) fn hand_over(
        &mut self,
        cx: &mut Cx,
        shard: ShardId,
        to: NodeId,
        asked: Option<ForwardedRequest>,
    ) {
        let clock = self.clock(cx);
        let (lease, replica) = (self.config.lease, self.replica(shard));
        if !replica
            .leaseholder_state
            .as_ref()
            .is_some_and(|leaseholder| leaseholder.is_responsive(to, cx.now(), lease))
        {
            return;
        }
        (replica.leaseholder, replica.leaseholder_state, replica.fresh) = (None, None, clock);
        let epoch = replica.accepted;
        self.wait_for_turn(cx, shard);
        cx.reached("lease_transferred");
        let busy = Message::TakeOver(shard, epoch);
        cx.send(to, asked.map_or(busy, |asked| Message::HandOver(shard, epoch, asked)));
    }

    /// Claims a shard that its leaseholder has handed over to this node.
    pub(super) fn on_hand_over(
        &mut self,
        cx: &mut Cx,
        shard: ShardId,
        epoch: Epoch,
        asked: Option<ForwardedRequest>,
    ) {
        if self.replicas.get(&shard).is_some_and(|replica| replica.promised == epoch) {
            self.claim(cx, shard, Some(epoch), asked);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::ClientOperation;
    use super::super::flaw::Flaw;
    use super::super::testing::{log, node, put, update};
    use super::*;
    use sim_protocol_parts::kv::Key;
    use sim_protocol_parts::testing::request;

    const X: ShardId = ShardId(0);

    #[test]
    fn a_replica_promises_only_after_the_lease_ends() {
        let promises = |given_up| {
            let claim = LeaseClaim { epoch: Epoch(2), given_up, asked: None, committed: 0 };
            !node(1, None).deliver_message(2, Message::Claim(X, claim)).is_empty()
        };
        assert!(!promises(None));
        assert!(promises(Some(Epoch(1))));
        assert!(!promises(Some(Epoch(0))), "a later lease is still in force");
    }

    #[test]
    fn a_new_leaseholder_adopts_the_latest_log() {
        let takes_over = |flaw| {
            let mut node = node(1, flaw);
            node.deliver_message(0, update(log(1, &[put(1, 1), put(1, 2), put(1, 3)]), 0));
            let given_up = Some(Epoch(1));
            let claim = LeaseClaim { epoch: Epoch(2), given_up, asked: None, committed: 0 };
            node.deliver_message(2, Message::Claim(X, claim));
            let asked = ForwardedRequest {
                id: request(1),
                by: NodeId(2),
                ask: ClientOperation::Move(Key(0), NodeId(1)),
            };
            node.deliver_message(2, Message::HandOver(X, Epoch(2), asked));
            let later = log(2, &[put(2, 4)]);
            node.deliver_message(2, Message::Promise(X, Epoch(4), Rc::new(later)));
            node.replicas[&X].log.len()
        };
        assert_eq!(takes_over(None), 2, "the adopted entry and the new epoch's");
        assert_eq!(takes_over(Some(Flaw::LongestLogWins)), 4);
    }
    #[test]
    fn where_two_claims_meet_the_later_one_wins() {
        let promises = |me, other, epoch| {
            let mut node = node(me, None);
            let ask = ClientOperation::Move(Key(0), NodeId(me));
            let asked = ForwardedRequest { id: request(1), by: NodeId(0), ask };
            node.deliver_message(0, Message::HandOver(X, Epoch(1), asked));
            let given_up = Some(Epoch(1));
            let claim = LeaseClaim { epoch: Epoch(epoch), given_up, asked: None, committed: 0 };
            !node.deliver_message(other, Message::Claim(X, claim)).is_empty()
        };
        assert!(promises(2, 1, 4));
        assert!(!promises(1, 2, 2));
    }
}
