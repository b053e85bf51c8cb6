//! The membership manager, which adds and removes ring members one change at a time.

use sim_protocol_parts::prelude::*;

use super::wire::{Message, Record, Timer};
use super::{AdminCommand, Config, HashRingNode, KEEPER, Reply, Ring, RingChange};

/// The node that manages ring membership.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct MembershipManager {
    pub(super) config: Config,
    pub(super) change: RingChange,
    /// The nodes that have not yet reported finishing the key transfers for the current ring change.
    unsettled: NodeSet,
    /// The nodes involved in the current change that have been declared permanently failed.
    lost: NodeSet,
    /// The requests to reply to when the current change completes.
    waiting: BTreeSet<RequestId>,
}

impl MembershipManager {
    pub(super) fn new(config: Config, ring: Ring) -> Self {
        let change = RingChange { before: ring.clone(), now: ring };
        let (unsettled, lost, waiting) = (NodeSet::new(), NodeSet::new(), BTreeSet::new());
        Self { config, change, unsettled, lost, waiting }
    }

    /// Returns the current ring.
    #[must_use]
    pub const fn ring(&self) -> &Ring {
        &self.change.now
    }

    /// Returns the nodes that have not yet reported that their key transfers are complete.
    #[must_use]
    pub const fn unsettled(&self) -> &NodeSet {
        &self.unsettled
    }

    pub(super) fn restore(&mut self, record: Record) {
        if let Record::Ring(change) = record {
            self.enter(change);
        }
    }

    fn enter(&mut self, change: RingChange) {
        if let Some(lost) = change.lost() {
            for node in lost.iter() {
                self.unsettled.remove(node);
            }
            return self.lost.extend(&lost);
        }
        self.lost.clear();
        self.unsettled = change.before.members.iter().chain(change.now.members.iter()).collect();
        self.change = change;
    }

    /// Handles an administrator's request to change the membership. The request may be a retry.
    pub(super) fn on_admin_request(
        &mut self,
        cx: &mut Context<HashRingNode>,
        id: RequestId,
        order: &AdminCommand,
    ) {
        let Some(members) = self.members_after(order) else { return cx.redirect(id, None) };
        self.declare_failed(cx, order);
        let is_unchanged = members == self.ring().members;
        if is_unchanged && self.unsettled.is_empty() {
            return cx.reply(id, Reply::Done);
        }
        if !is_unchanged {
            if !self.may_change() {
                // Another change is in progress, so drop the request. The administrator will retry it.
                return cx.reached("change_during_transfer");
            }
            let before = self.ring().clone();
            let now = Ring { number: before.number + 1, members, places: before.places };
            let change = RingChange { before, now };
            cx.persist(Record::Ring(change.clone()));
            self.enter(change);
            self.declare_failed(cx, order);
            self.announce(cx);
        }
        self.waiting.insert(id);
    }

    /// If `order` is a `members` request, stops waiting for any node that it does not list. Omitting a node is how the
    /// administrator declares that the node has failed permanently.
    fn declare_failed(&mut self, cx: &mut Context<HashRingNode>, order: &AdminCommand) {
        let AdminCommand::Members(members) = order else { return };
        let lost: NodeSet = self.unsettled.iter().filter(|node| !members.contains(*node)).collect();
        if !lost.is_empty() {
            let notice = self.change.without(&lost);
            cx.persist(Record::Ring(notice.clone()));
            self.enter(notice);
            self.announce(cx);
            self.finish(cx);
        }
    }

    /// Returns the membership that `order` would produce, or `None` if the request is invalid or would leave the ring
    /// empty.
    fn members_after(&self, order: &AdminCommand) -> Option<NodeSet> {
        let mut members = self.ring().members.clone();
        match order {
            AdminCommand::Add(node) if *node != KEEPER => drop(members.insert(*node)),
            AdminCommand::Remove(node) => drop(members.remove(*node)),
            // Filter out the membership manager. The request may list it, but it is never part of the ring.
            AdminCommand::Members(all) => {
                members = all.iter().filter(|node| *node != KEEPER).collect()
            }
            _ => return None,
        }
        (!members.is_empty()).then_some(members)
    }

    /// Sends the current ring change to the nodes that have not yet finished their key transfers.
    pub(super) fn announce(&self, cx: &mut Context<HashRingNode>) {
        if !self.unsettled.is_empty() {
            cx.multicast(self.unsettled.clone(), Message::Ring(self.change.clone()));
            if !self.lost.is_empty() {
                let notice = self.change.without(&self.lost);
                cx.multicast(self.unsettled.clone(), Message::Ring(notice));
            }
            cx.set_timer(Timer::Retry, self.config.retry);
        }
    }

    /// Records that a node has finished its key transfers. The ring change is complete once all nodes have done so.
    pub(super) fn on_settled(&mut self, cx: &mut Context<HashRingNode>, from: NodeId, ring: u64) {
        if ring != self.ring().number {
            return;
        }
        if self.unsettled.remove(from) {
            self.finish(cx);
        }
    }

    /// Replies to the administrator if all transfers are complete.
    fn finish(&mut self, cx: &mut Context<HashRingNode>) {
        if self.unsettled.is_empty() {
            cx.reached("rebalanced");
            cx.cancel_timer(Timer::Retry);
            std::mem::take(&mut self.waiting).into_iter().for_each(|id| cx.reply(id, Reply::Done));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Request;
    use super::super::testing::node;
    use super::*;

    fn order(order: AdminCommand) -> Request<sim_protocol_parts::kv::Command> {
        Request::Order(order)
    }

    #[test]
    fn the_ring_changes_again_when_all_nodes_have_settled() {
        let mut keeper = node(0, None);
        let effects = keeper.deliver_request(1, order(AdminCommand::Remove(NodeId(2))));
        assert_eq!(effects[0], "write Ring(2: {n1, n3})");
        assert_eq!(effects[2], "-> {n1, n2, n3} Ring(2: {n1, n3})");
        let add = || order(AdminCommand::Add(NodeId(2)));
        assert_eq!(keeper.deliver_request(2, add()), ["reached change_during_transfer"]);
        for node in [1, 2] {
            assert!(keeper.deliver_message(node, Message::Settled { ring: 2 }).is_empty());
        }
        assert!(
            keeper.deliver_message(3, Message::Settled { ring: 1 }).is_empty(),
            "the report is about ring 1"
        );
        let done = ["reached rebalanced", "cancel Retry", "=> c1#1 done"];
        assert_eq!(keeper.deliver_message(3, Message::Settled { ring: 2 }), done);
        assert_eq!(
            keeper.deliver_request(1, order(AdminCommand::Remove(NodeId(2)))),
            ["=> c1#1 done"]
        );
        assert_eq!(keeper.deliver_request(2, add())[0], "write Ring(3: {n1, n2, n3})");
    }

    #[test]
    fn a_change_does_not_wait_for_a_permanently_failed_member() {
        let mut keeper = node(0, None);
        keeper.deliver_request(1, order(AdminCommand::Remove(NodeId(2))));
        let settles = |node| (node, Message::Settled { ring: 2 });
        for (node, settled) in [1, 3].map(settles) {
            assert!(keeper.deliver_message(node, settled).is_empty(), "n2 has not answered");
        }
        let rest: NodeSet = [1, 3].map(NodeId).into_iter().collect();
        let effects = keeper.deliver_request(2, order(AdminCommand::Members(rest)));
        let expected = ["write Ring(2: {n1, n3})", "flush", "reached rebalanced", "cancel Retry"];
        assert_eq!(effects[..4], expected);
        assert_eq!(effects[4..], ["=> c1#1 done", "=> c1#2 done"]);
    }

    #[test]
    fn the_ring_is_never_empty() {
        let mut keeper = node(0, None);
        for (number, gone) in [(1, 1), (2, 2)] {
            keeper.deliver_request(number, order(AdminCommand::Remove(NodeId(gone))));
            let ring = u64::from(number) + 1;
            (1..=3).for_each(|node| drop(keeper.deliver_message(node, Message::Settled { ring })));
        }
        assert_eq!(
            keeper.deliver_request(3, order(AdminCommand::Remove(NodeId(3)))),
            ["=> c1#3 ask another"]
        );
        assert_eq!(
            keeper.deliver_request(4, order(AdminCommand::Add(KEEPER))),
            ["=> c1#4 ask another"]
        );
    }
}
