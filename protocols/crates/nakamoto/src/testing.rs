//! Test helpers that create nodes, blocks and payments.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::{Block, BlockHeader, BlockId, CoinId, Config, Message, NakamotoNode, Payment};

pub(super) type Node = TestNode<NakamotoNode>;

/// Returns node 0 of a three-node cluster.
pub(super) fn node(config: Config) -> Node {
    Node::new(0, 3, config)
}

pub(super) const fn pay(coin: u64, to: u32) -> Payment {
    Payment { coin: CoinId(coin), to: NodeId(to) }
}

/// Returns a child of `parent` that node 1 mined `secs` seconds into the run.
pub(super) fn block(
    node: &NakamotoNode,
    parent: BlockId,
    secs: u64,
    payments: Vec<Payment>,
) -> Block {
    let header = BlockHeader {
        parent,
        height: node.tree.height(parent) + 1,
        miner: NodeId(1),
        time: Time::ZERO + Duration::from_secs(secs),
        work: node.next_difficulty(parent),
    };
    Block::new(header, payments)
}

/// Creates a block whose parent is `on`, delivers it to `node`, and returns the new block's ID.
pub(super) fn grow(node: &mut Node, on: BlockId, secs: u64, payments: Vec<Payment>) -> BlockId {
    let found = block(node, on, secs, payments);
    let id = found.id();
    node.deliver_message(1, Message::Block(Rc::new(found)));
    id
}
