//! The home moves: when it is lost, or when a client says so.

use sim_protocol_parts::prelude::*;

use super::home::Home;
use super::{
    Asked, Claim, Cx, Entry, Epoch, Message, Part, Record, Server, Shard, Updated, Write, rules,
};

impl Server {
    /// The number of nodes that claim a shard before this one. The turn passes on with each epoch.
    pub(super) fn rank(&self, shard: Shard) -> u64 {
        let (replica, nodes) = (&self.replicas[&shard], u64::from(self.nodes));
        let next = replica.promised.max(replica.heard).0 + 1;
        (u64::from(self.me.0) + nodes - next % nodes) % nodes
    }

    /// Gives the home, or a claim, the time of a lease. Then all nodes have their turns within the time of another one.
    pub(super) fn wait_for_turn(&mut self, cx: &Cx, shard: Shard) {
        let lease = self.config.lease.as_nanos();
        let after = lease + lease / u64::from(self.nodes) * self.rank(shard);
        self.replica(shard).turn = cx.now().saturating_add(Duration::from_nanos(after));
    }

    /// Claims a shard without a home when it is the turn of this node. A home without a lease does so too, if it knows
    /// of a later epoch.
    pub(super) fn claim_in_turn(&mut self, cx: &mut Cx, shard: Shard) {
        let (now, clock, has_lease) = (cx.now(), self.clock(cx), self.has_lease(shard, cx.now()));
        let replica = self.replica(shard);
        if has_lease {
            replica.fresh = clock;
            self.wait_for_turn(cx, shard);
        } else if now >= replica.turn && now >= replica.lease {
            match replica.duty {
                None => self.claim(cx, shard, None, None),
                Some(_) if replica.heard > replica.accepted => {
                    let epoch = replica.accepted;
                    self.claim(cx, shard, Some(epoch), None);
                }
                Some(_) => {}
            }
        }
    }

    /// Claims a shard, in an epoch above all that this node has heard of. No other node claims it in that one.
    pub(super) fn claim(
        &mut self,
        cx: &mut Cx,
        shard: Shard,
        given_up: Option<Epoch>,
        asked: Option<Asked>,
    ) {
        let (epoch, others) = (self.next_epoch(shard), self.others(shard));
        let replica = self.replica(shard);
        let committed = replica.rows.version.length;
        let claim = Claim { epoch, given_up, asked, committed };
        (replica.lease, replica.duty, replica.home) = (cx.now(), None, None);
        // Some may promise this epoch, and refuse it the next time.
        replica.heard = epoch;
        replica.claim = Some((claim, BTreeMap::new()));
        for to in others {
            cx.send(to, Message::Claim(shard, claim));
        }
        self.wait_for_turn(cx, shard);
        self.take_over(cx, shard);
    }

    /// Another node claims a shard. This one promises to obey no older home, unless one still has its lease.
    pub(super) fn on_claim(&mut self, cx: &mut Cx, from: NodeId, shard: Shard, claim: Claim) {
        let now = cx.now();
        let Some(replica) = self.replicas.get_mut(&shard) else { return };
        replica.heard = replica.heard.max(claim.epoch);
        let replica = &self.replicas[&shard];
        let is_lost = now >= replica.lease && !self.has_lease(shard, now);
        let is_free = is_lost || claim.given_up == Some(replica.promised);
        if !is_free {
            return;
        }
        if replica.claim.as_ref().is_some_and(|(own, _)| own.epoch > claim.epoch) {
            return; // Its own claim wins.
        }
        if !self.is_later(shard, claim.epoch) {
            let (epoch, clock) = (replica.promised, now);
            let answer = Updated { epoch, length: 0, sent: Time::ZERO, clock };
            return cx.send(from, Message::Updated(shard, answer));
        }
        let replica = self.replica(shard);
        (replica.promised, replica.lease) = (claim.epoch, now);
        (replica.home, replica.duty, replica.claim) = (None, None, None);
        let part = replica.part(claim.committed);
        cx.persist(Record::Promised(shard, claim.epoch));
        cx.send(from, Message::Promise(shard, claim.epoch, Rc::new(part)));
        self.wait_for_turn(cx, shard);
    }

    /// Another node has made a promise to this one.
    pub(super) fn on_promise(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        shard: Shard,
        epoch: Epoch,
        part: Rc<Part>,
    ) {
        let Some((claim, promises)) = &mut self.replica(shard).claim else { return };
        if claim.epoch == epoch {
            promises.insert(from, part);
            self.take_over(cx, shard);
        }
    }

    /// Becomes the home if a majority has promised to obey it.
    fn take_over(&mut self, cx: &mut Cx, shard: Shard) {
        let (me, majority) = (self.me, self.majority(shard));
        let Some((claim, promises)) = &self.replicas[&shard].claim else { return };
        if promises.len() + 1 < majority || !self.is_later(shard, claim.epoch) {
            return;
        }
        let (epoch, from, asked) = (claim.epoch, claim.committed, claim.asked);
        let mine = Rc::new(self.replicas[&shard].part(from));
        let latest = rules::latest(promises.values().chain([&mine]), self.flaw);
        let mut part = Part::clone(latest.unwrap_or(&mine));
        part.epoch = epoch;
        part.entries.push(Entry { epoch, write: Write::Home(me, asked.map(|it| it.id)) });
        let replica = self.replica(shard);
        replica.take_in(&part);
        (replica.home, replica.claim) = (Some(me), None);
        let mut home = Home::new(replica.rows.locks.keys());
        home.writing.entry(replica.length()).or_default().extend(asked);
        replica.duty = Some(home);
        cx.reached("moved");
        cx.persist(Record::Log(shard, part));
        self.update(cx, shard);
        self.count(cx, shard);
    }

    /// The home gives a shard up, so that another node need not wait for the end of its lease. If that node is down, the
    /// shard stays.
    pub(super) fn hand_over(
        &mut self,
        cx: &mut Cx,
        shard: Shard,
        to: NodeId,
        asked: Option<Asked>,
    ) {
        let clock = self.clock(cx);
        let (lease, replica) = (self.config.lease, self.replica(shard));
        if !replica.duty.as_ref().is_some_and(|home| home.hears(to, cx.now(), lease)) {
            return;
        }
        (replica.home, replica.duty, replica.fresh) = (None, None, clock);
        let epoch = replica.accepted;
        self.wait_for_turn(cx, shard);
        cx.reached("handed_over");
        let busy = Message::TakeOver(shard, epoch);
        cx.send(to, asked.map_or(busy, |asked| Message::HandOver(shard, epoch, asked)));
    }

    /// This node is to be the home.
    pub(super) fn on_hand_over(
        &mut self,
        cx: &mut Cx,
        shard: Shard,
        epoch: Epoch,
        asked: Option<Asked>,
    ) {
        if self.replicas.get(&shard).is_some_and(|replica| replica.promised == epoch) {
            self.claim(cx, shard, Some(epoch), asked);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Ask;
    use super::super::flaw::Flaw;
    use super::super::testing::{log, node, put, update};
    use super::*;
    use sim_protocol_parts::kv::Key;
    use sim_protocol_parts::testing::request;

    const X: Shard = Shard(0);

    #[test]
    fn a_replica_promises_itself_when_the_lease_is_over_or_given_up() {
        let promises = |given_up| {
            let claim = Claim { epoch: Epoch(2), given_up, asked: None, committed: 0 };
            !node(1, None).hears(2, Message::Claim(X, claim)).is_empty()
        };
        assert!(!promises(None));
        assert!(promises(Some(Epoch(1))));
        assert!(!promises(Some(Epoch(0))), "the lease of a later home");
    }

    #[test]
    fn a_new_home_takes_over_the_latest_log() {
        let takes_over = |flaw| {
            let mut node = node(1, flaw);
            node.hears(0, update(log(1, &[put(1, 1), put(1, 2), put(1, 3)]), 0));
            let given_up = Some(Epoch(1));
            let claim = Claim { epoch: Epoch(2), given_up, asked: None, committed: 0 };
            node.hears(2, Message::Claim(X, claim));
            let asked = Asked { id: request(1), by: NodeId(2), ask: Ask::Move(Key(0), NodeId(1)) };
            node.hears(2, Message::HandOver(X, Epoch(2), asked));
            let later = log(2, &[put(2, 4)]);
            node.hears(2, Message::Promise(X, Epoch(4), Rc::new(later)));
            node.replicas[&X].log.len()
        };
        assert_eq!(takes_over(None), 2, "one entry, and the new home");
        assert_eq!(takes_over(Some(Flaw::LongestLogWins)), 4);
    }
    #[test]
    fn where_two_claims_meet_the_later_one_wins() {
        let promises = |me, other, epoch| {
            let mut node = node(me, None);
            let ask = Ask::Move(Key(0), NodeId(me));
            let asked = Asked { id: request(1), by: NodeId(0), ask };
            node.hears(0, Message::HandOver(X, Epoch(1), asked));
            let given_up = Some(Epoch(1));
            let claim = Claim { epoch: Epoch(epoch), given_up, asked: None, committed: 0 };
            !node.hears(other, Message::Claim(X, claim)).is_empty()
        };
        assert!(promises(2, 1, 4));
        assert!(!promises(1, 2, 2));
    }
}
