//! Group membership, which determines the peers that a node gossips with.

use super::GossipNode;
use super::wire::ItemKey;

impl GossipNode {
    /// Updates the set of non-members if `item` is a membership entry.
    pub(super) fn note_member(&mut self, item: ItemKey, value: Option<u64>) {
        match item {
            ItemKey::Member(node) if node == self.me => {}
            ItemKey::Member(node) if value == Some(1) => drop(self.non_members.remove(node)),
            ItemKey::Member(node) => drop(self.non_members.insert(node)),
            ItemKey::Key(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use sim_core::{Context, NodeId};

    use super::super::testing::node;
    use super::*;

    #[test]
    fn a_node_gossips_with_any_other_member_and_with_no_one_else() {
        let mut node = node(2, None);
        for (number, member) in [(0, 0), (3, 0), (4, 0), (4, 1), (2, 0)] {
            node.note_member(ItemKey::Member(NodeId(number)), Some(member));
        }
        let mut met = BTreeSet::new();
        for place in 0..3 {
            let mut cx = Context::bare(NodeId(2), 6);
            cx.script(vec![place]);
            met.extend(node.pick_peers(&mut cx, 1).iter());
        }
        assert_eq!(met, [1, 4, 5].map(NodeId).into());
        let all = node.pick_peers(&mut Context::bare(NodeId(2), 6), 7);
        assert!(all.iter().eq(met), "the sample is limited to the other members");
    }
}
