//! Proof of work (Nakamoto 2008): a permissionless ledger, in which hash power decides who adds the
//! next block.
//!
//! `README.md`, which `sim list nakamoto` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Any node may join, and no node has to know all the others. Each node mines on the known chain with the most total
//! work. No coin is spent twice on a chain, and while the network is healthy, all nodes agree on everything except the
//! last few blocks. **No payment is ever final.** As long as honest miners have more than half of the hash power, each
//! confirmation makes a reversal less likely. Otherwise, any payment can be reversed, regardless of its confirmations.
//!
//! # How it works
//!
//! Each block refers to its parent and is expensive to mine: the time needed is exponentially distributed, and
//! inversely proportional to the hash power. A miner broadcasts each block that it finds, and all miners then build on
//! it. Two blocks found at about the same time create a fork, which the next block resolves. The losing branch is
//! abandoned, and its payments return to the mempool. A payee therefore waits until enough blocks confirm a payment
//! (`confirmations`) before it ships the goods.
//!
//! A double-spending attacker (role `thief`) makes a payment, and then mines a secret chain in which it pays the same
//! coin to itself. It publishes the secret chain once it has received the goods and that chain has more work than the
//! public chain. Another kind of attacker, the selfish miner, withholds its blocks so that other miners waste their
//! work.
//!
//! # Differences from the paper
//!
//! * All coins exist from the start. Each coin is spent only once, so a payee never spends the coins that it receives.
//!   There is no block reward. Instead, a miner's revenue is measured as its share of the blocks.
//! * Miners do not actually search for a hash. The time needed to mine a block is chosen at random instead. A block's
//!   ID is still the hash of its content.
//! * The difficulty is computed from the exact time taken to mine the last `retarget` blocks. Bitcoin uses a window of
//!   2,016 blocks, but only measures the time taken by 2,015 of them.
//! * An attacker's chain needs strictly more work than the public chain, because in a tie, nodes keep the chain that
//!   they saw first. The attacker gives up when it falls `max_deficit` blocks behind.

mod block;
mod checks;
mod config;
mod double_spend;
mod flaw;
mod gossip;
mod highlight;
mod ledger;
mod miner;
pub mod predictions;
mod quantities;
mod renames;
mod rules;
mod secret;
mod selfish;
mod subject;
#[cfg(test)]
mod testing;
mod tree;
mod usage;
mod validation;
mod wallet;
mod wire;

use sim_core::check::Aspect;
use sim_protocol_parts::prelude::*;

use self::double_spend::DoubleSpendAttack;
use self::secret::PrivateChain;
use self::wallet::Wallet;

pub use self::block::{Block, BlockHeader, BlockId, CoinId, Payment};
pub use self::checks::{
    ChainConvergence, FirstSeenRule, HeaviestChainRule, MiningFairness, NoDoubleSpend,
    NoUnconfirmedShipments, PaymentFinality,
};
pub use self::config::{Config, MiningStrategy, TieBreakRule};
pub use self::flaw::Flaw;
pub use self::subject::NakamotoSubject;
pub use self::tree::BlockTree;
pub use self::wire::{Message, Record, Reply, Request, Timer};

sim_protocol_parts::engine!(NakamotoSubject);

/// A node of a proof-of-work blockchain, which validates, relays and optionally mines blocks.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct NakamotoNode {
    me: NodeId,
    config: Config,
    peers: NodeSet,
    tree: BlockTree,
    /// Blocks whose parent is unknown.
    orphans: BTreeMap<BlockId, Rc<Block>>,
    /// The blocks that this node has rejected.
    refused: BTreeSet<BlockId>,
    /// The payments that are not yet on this node's chain. If several payments spend the same coin, only the first is
    /// kept.
    mempool: BTreeMap<CoinId, Payment>,
    wallet: Wallet,
    secret: Option<PrivateChain>,
    attack: Option<DoubleSpendAttack>,
}

impl Protocol for NakamotoNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    const ASPECTS: &'static [Aspect<Self>] =
        &[Aspect::new(checks::TIP, |node| content(&node.tree().tip()))];

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let names = |one: NodeId, other: NodeId| match &cluster.config(one).peers {
            Some(peers) => peers.contains(&other.0),
            None => true,
        };
        let is_peer = |other: &NodeId| names(me, *other) || names(*other, me);
        let config = cluster.config(me).clone();
        Self {
            me,
            config,
            peers: cluster.peers(me).into_iter().filter(is_peer).collect(),
            tree: BlockTree::new(),
            orphans: BTreeMap::new(),
            refused: BTreeSet::new(),
            mempool: BTreeMap::new(),
            wallet: Wallet::default(),
            secret: None,
            attack: None,
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        let mut shipped = BTreeSet::new();
        for record in found.records() {
            match record {
                Record::Block(block) => self.restore_block(block),
                Record::Shipped(payment) => drop(shipped.insert(payment.coin)),
            }
        }
        self.restore_wallet(shipped);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if self.config.strategy == MiningStrategy::Selfish {
            self.secret = Some(PrivateChain::on(self.tree.tip()));
        }
        self.settle(cx, |_| true);
        self.mine(cx);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Payment(payment) => self.on_payment(cx, from, payment),
            Message::Block(block) => self.on_block(cx, from, block),
            Message::Ask(block) => self.on_block_request(cx, from, block),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Found => self.on_block_mined(cx),
            Timer::Goods => self.on_goods_received(cx),
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, Request(payment): Request) {
        self.on_payment_request(cx, id, payment);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self.config.strategy {
            MiningStrategy::Selfish => "selfish",
            MiningStrategy::DoubleSpend if self.attack.is_some() => "thief",
            _ if self.config.hash_power.is_never() => "node",
            _ => "miner",
        }
    }
}

/// Accessors for invariants and tests.
impl NakamotoNode {
    /// Returns the node's configuration.
    #[must_use]
    pub const fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the tree of accepted blocks.
    #[must_use]
    pub const fn tree(&self) -> &BlockTree {
        &self.tree
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_are_connected_if_one_of_them_names_the_other() {
        let of = |next| Config { peers: Some(BTreeSet::from([next])), ..Config::default() };
        let ring = Cluster::new(vec![of(1), of(2), of(3), of(0)]);
        let peers = |me| NakamotoNode::new(NodeId(me), &ring).peers.iter().collect::<Vec<_>>();
        assert_eq!(peers(0), [NodeId(1), NodeId(3)]);
        assert_eq!(peers(2), [NodeId(1), NodeId(3)]);
    }
}
