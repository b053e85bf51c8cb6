//! Retirement: before a node is shut down, it hands its writes over to another node.

use sim_causal_store::{Dot, VersionVector};
use sim_protocol_parts::prelude::*;

use super::CausalMemoryNode;
use super::wire::{Message, Reply, Write};

/// How far a node has got in retiring, that is, permanently leaving the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum RetirementStatus {
    /// The node accepts writes.
    Member,
    /// The node rejects new writes, and is waiting until a non-retiring node has received all of its data. Holds the ID
    /// of the `retire` request, which is answered at that point. After a restart, the ID is `None` until the
    /// administrator retries the request.
    Retiring(Option<RequestId>),
    /// A non-retiring node has received all of this node's writes, so this node can safely be shut down.
    Retired,
}

impl CausalMemoryNode {
    pub(super) fn accepts_writes(&self) -> bool {
        self.retirement == RetirementStatus::Member
    }

    /// Starts leaving the cluster: stops accepting writes, and begins an anti-entropy exchange with every peer.
    pub(super) fn retire(&mut self, cx: &mut Context<Self>, id: RequestId) {
        if self.may_retire() {
            self.retirement = RetirementStatus::Retired;
            return cx.reply(id, Reply::default());
        }
        if self.accepts_writes() {
            let dot = Dot { number: self.known.latest(self.me) + 1, by: self.me };
            let last = Rc::new(Write::retirement(dot, id, self.known.clone(), self.clock + 1));
            // Persist the fact that this node is retiring. Otherwise, after a restart, it could execute a write that it
            // had already rejected.
            cx.persist(Rc::clone(&last));
            self.apply(last);
        }
        self.retirement = RetirementStatus::Retiring(Some(id));
        cx.broadcast(Message::Known(self.known.clone()));
    }

    /// Completes this node's retirement if the peer `from` is not itself retiring, and its version vector shows that it
    /// has all of this node's writes.
    pub(super) fn try_finish_retirement(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        theirs: &VersionVector,
    ) {
        if let RetirementStatus::Retiring(id) = self.retirement
            && theirs.covers(&self.known)
            && self.is_staying(from, theirs)
        {
            self.retirement = RetirementStatus::Retired;
            if let Some(id) = id {
                cx.reply(id, Reply::default());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol as _;
    use sim_core::protocol::{RecoveredEntry, RecoveredRecords};

    use super::super::Flaw;
    use super::super::testing::{Node, TestClient, node};
    use super::*;

    /// Returns a node that has written `x` and started to retire.
    fn retiring(me: u32, flaw: Option<Flaw>) -> Node {
        let mut node = node(me, flaw);
        TestClient::default().execute(&mut node, "put x 1");
        node.deliver_request(2, TestClient::default().request_for("retire"));
        node
    }

    #[test]
    fn a_node_retires_when_another_one_has_all_its_writes() {
        let mut node = node(0, None);
        TestClient::default().execute(&mut node, "put x 1");
        let effects = node.deliver_request(2, TestClient::default().request_for("retire"));
        assert_eq!(effects, ["write n0 retires (2/n0) after 1/n0", "flush", "-> * Known(2/n0)"]);
        assert_eq!(
            node.deliver_request(3, TestClient::default().request_for("put x 2")),
            ["=> c1#3 ask another"]
        );
        assert_eq!(
            node.deliver_request(4, TestClient::default().request_for("get x")),
            ["=> c1#4 1"]
        );
        let nothing = Message::Known(VersionVector::default());
        let lacks = "-> n1 Missing(x = 1 (1/n0), n0 retires (2/n0) after 1/n0; of 2/n0)";
        assert_eq!(node.deliver_message(1, nothing), [lacks]);
        assert!(!node.is_retired());
        assert_eq!(
            node.deliver_message(1, Message::Known(node.known.clone())),
            ["=> c1#2 nothing"]
        );
        assert!(node.is_retired());
    }

    #[test]
    fn two_nodes_that_retire_do_not_rely_on_each_other() {
        for (flaw, is_fooled) in [(None, false), (Some(Flaw::HandsOffToRetiringNode), true)] {
            let [mut one, mut other] = [0, 1].map(|me| retiring(me, flaw));
            let writes = [&one, &other].map(|node| node.missing_in(&VersionVector::default()));
            one.deliver_message(1, Message::Writes(Rc::clone(&writes[1])));
            other.deliver_message(0, Message::Writes(Rc::clone(&writes[0])));
            one.deliver_message(1, Message::Known(other.known.clone()));
            assert_eq!(one.is_retired(), is_fooled);
            let mut third = node(2, flaw);
            third.deliver_message(0, Message::Writes(Rc::clone(&writes[0])));
            third.deliver_message(1, Message::Writes(Rc::clone(&writes[1])));
            one.deliver_message(2, Message::Known(third.known.clone()));
            assert!(one.is_retired());
        }
    }

    #[test]
    fn a_node_may_have_retired_with_a_write_that_is_not_here_yet() {
        let [mut one, mut other] = [0, 1].map(|me| retiring(me, None));
        other.deliver_message(0, Message::Writes(one.missing_in(&VersionVector::default())));
        assert!(other.known.covers(&one.known));
        one.deliver_message(1, Message::Known(other.known.clone()));
        assert!(!one.is_retired());
    }

    #[test]
    fn a_node_that_retires_takes_no_writes_after_a_restart() {
        let before = retiring(0, None);
        let records = before.log.values().cloned().map(RecoveredEntry::Record);
        let mut node = node(0, None);
        node.restore(RecoveredRecords::new(records.collect()));
        assert_eq!(
            node.deliver_request(1, TestClient::default().request_for("put x 1")),
            ["=> c1#1 ask another"]
        );
        node.deliver_message(1, Message::Known(node.known.clone()));
        assert!(node.is_retired());
        assert_eq!(
            node.deliver_request(2, TestClient::default().request_for("retire")),
            ["=> c1#2 nothing"]
        );
    }
}
