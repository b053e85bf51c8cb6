//! Random sampling of peers, and formatting of node lists.

use crate::prelude::*;

/// Picks `count` peers uniformly at random, excluding the nodes in `left_out`. If fewer than `count` peers are
/// eligible, returns all eligible peers.
pub fn sample_without<P: Protocol>(
    cx: &mut Context<P>,
    count: usize,
    left_out: &NodeSet,
) -> NodeSet {
    let me = cx.me();
    let eligible = cx.peers().len() - left_out.iter().filter(|node| *node != me).count();
    let mut picked = NodeSet::new();
    // Use Floyd's sampling algorithm (Bentley and Floyd 1987), which needs only one random number per chosen peer.
    for last in eligible - eligible.min(count)..eligible {
        let position = usize::try_from(cx.choose(last as u64 + 1))
            .expect("the value is less than a usize bound");
        if !picked.insert(nth(cx, position, left_out)) {
            picked.insert(nth(cx, last, left_out));
        }
    }
    picked
}

/// Returns the peer at index `position`, counting only peers that are not in `left_out`.
fn nth<P: Protocol>(cx: &Context<P>, mut position: usize, left_out: &NodeSet) -> NodeId {
    let me = cx.me();
    for node in left_out.iter().filter(|node| *node != me) {
        let before = node.index() - usize::from(node > me);
        if before > position {
            break;
        }
        position += 1;
    }
    cx.peers().get(position)
}

/// Formats a list of nodes, abbreviating long ones: `n0, n1, n2, n3, n4 and 7 more`.
#[must_use]
pub fn names(nodes: &[NodeId]) -> String {
    const FEW: usize = 5;
    let named: Vec<String> = nodes.iter().take(FEW).map(NodeId::to_string).collect();
    match &named[..] {
        named if nodes.len() > FEW => {
            format!("{} and {} more", named.join(", "), nodes.len() - FEW)
        }
        [before @ .., last] if !before.is_empty() => format!("{} and {last}", before.join(", ")),
        named => named.concat(),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use sim_core::internal::example::MaxGossipNode;

    use super::*;

    #[test]
    fn each_peer_that_is_not_left_out_can_be_drawn() {
        let left_out: NodeSet = [0, 2, 3].map(NodeId).into_iter().collect();
        let mut drawn = BTreeSet::new();
        for place in 0..3 {
            let mut cx = Context::<MaxGossipNode>::bare(NodeId(2), 6);
            cx.script(vec![place]);
            drawn.extend(sample_without(&mut cx, 1, &left_out).iter());
        }
        assert_eq!(drawn, [1, 4, 5].map(NodeId).into());
        let all = sample_without(&mut Context::<MaxGossipNode>::bare(NodeId(2), 6), 7, &left_out);
        assert!(all.iter().eq(drawn), "no more than there are");
    }

    #[test]
    fn a_few_nodes_are_named_and_the_others_counted() {
        let names = |count| names(&(0..count).map(NodeId).collect::<Vec<_>>());
        assert_eq!([0, 1, 2, 3].map(names), ["", "n0", "n0 and n1", "n0, n1 and n2"]);
        assert_eq!(names(12), "n0, n1, n2, n3, n4 and 7 more");
    }
}
