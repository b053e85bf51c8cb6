//! Proof of work (Nakamoto 2008): a permissionless ledger, in which hash power decides who adds the
//! next block.
//!
//! # Guarantees
//!
//! Any node may join, and no node has to know all others. Each node works on the chain with the
//! most work that it knows (*most work*). No coin is spent twice on a chain, and while the network
//! is calm all nodes have the same chain but for its last blocks. **No payment is ever final.** The
//! probability that a payment is reversed falls with each confirmation, as long as honest miners
//! have more than half of the hash power. Otherwise any payment can be reversed, however many
//! confirmations it has.
//!
//! # How it works
//!
//! A block names its parent, and is hard to find: the time that it takes is drawn without memory,
//! and half the hash power takes twice as long. A miner that finds a block broadcasts it, and all
//! miners go on from there. Two blocks that are found at about the same time make a fork, and the
//! next block resolves it: miners on the other branch abandon that, and its payments wait for
//! another block. So a payee waits until enough blocks confirm the payment (`confirmations`), and
//! then ships.
//!
//! An attacker (role `thief`) pays, and mines a secret chain on which the coin goes back to itself.
//! If that has more work than the public chain, the attacker publishes it once it has the goods. A
//! selfish miner withholds blocks, so that others waste their work.
//!
//! # Assumptions
//!
//! Most of the hash power is honest, and blocks spread much faster than they are found. Nodes crash
//! and restart with their disks; messages are lost, delayed and duplicated. A partition splits the
//! ledger in two, and one of the two is void when it heals.
//!
//! # Differences from the paper
//!
//! * Coins exist from the beginning, and each is spent once: a payee does not pass them on. Blocks
//!   bring no reward: a miner's share of the blocks says as much.
//! * The time to find a hash is drawn, and no hash is searched. The id of a block is the hash of
//!   its content all the same.
//! * The difficulty follows exactly the time that the last `retarget` blocks took; Bitcoin's rule
//!   covers 2,016 blocks, and leaves out one of them.
//! * An attacker needs more work than the public chain has, not as much: nodes keep the chain that
//!   they saw first. It gives up when it is `gives_up` blocks behind.
//!
//! # Read first
//!
//! Satoshi Nakamoto, *Bitcoin: A Peer-to-Peer Electronic Cash System* (2008). Meni Rosenfeld,
//! *Analysis of Hashrate-Based Double-Spending* (2012). Ittay Eyal and Emin Gün Sirer, *Majority is
//! not Enough: Bitcoin Mining is Vulnerable*, Financial Cryptography 2014. On the fork of March
//! 2013: BIP 50.

mod block;
mod checks;
mod config;
mod double_spend;
pub mod flaw;
mod gossip;
pub mod laws;
mod ledger;
mod miner;
mod quantities;
mod released;
mod rules;
mod secret;
mod selfish;
mod subject;
#[cfg(test)]
mod testing;
mod tree;
mod validation;
mod wallet;
mod wire;

use sim_protocol_parts::prelude::*;

use self::double_spend::Attack;
use self::secret::Secret;
use self::wallet::Wallet;

pub use self::block::{Block, BlockId, Coin, Header, Payment};
pub use self::checks::{
    FairShare, FirstSeenKept, MostWork, OneChain, ShippedGoodsStayPaid, ShipsWhenConfirmed,
    SpentOnce,
};
pub use self::config::{Config, Strategy, Ties};
pub use self::released::Flaw;
pub use self::subject::ProofOfWork;
pub use self::tree::Tree;
pub use self::wire::{Message, Record, Reply, Request, Timer};

sim_protocol_parts::engine!(ProofOfWork);

/// A node of the network.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Nakamoto {
    me: NodeId,
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    peers: NodeSet,
    tree: Tree,
    /// Blocks whose parent is unknown.
    orphans: BTreeMap<BlockId, Rc<Block>>,
    /// Blocks that it rejected.
    refused: BTreeSet<BlockId>,
    /// Payments that are in no block of its chain; of each coin, the first one.
    mempool: BTreeMap<Coin, Payment>,
    wallet: Wallet,
    secret: Option<Secret>,
    attack: Option<Attack>,
}

impl Protocol for Nakamoto {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let names = |one: NodeId, other: NodeId| match &cluster.config(one).peers {
            Some(peers) => peers.contains(&other.0),
            None => true,
        };
        let is_peer = |other: &NodeId| names(me, *other) || names(*other, me);
        let config = cluster.config(me).clone();
        Self {
            me,
            flaw: released::flaw_of(cluster.mutant(me), config.flaw),
            config,
            peers: cluster.peers(me).into_iter().filter(is_peer).collect(),
            tree: Tree::new(),
            orphans: BTreeMap::new(),
            refused: BTreeSet::new(),
            mempool: BTreeMap::new(),
            wallet: Wallet::default(),
            secret: None,
            attack: None,
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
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
        if self.config.strategy == Strategy::Selfish {
            self.secret = Some(Secret::on(self.tree.tip()));
        }
        self.settle(cx, |_| true);
        self.mine(cx);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Payment(payment) => self.on_payment(cx, from, payment),
            Message::Block(block) => self.on_block(cx, from, block),
            Message::Ask(block) => self.on_ask(cx, from, block),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Found => self.on_found(cx),
            Timer::Goods => self.on_goods(cx),
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, Request(payment): Request) {
        self.on_payment_request(cx, id, payment);
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self.config.strategy {
            Strategy::Selfish => "selfish",
            Strategy::DoubleSpend if self.attack.is_some() => "thief",
            _ if self.config.hash_power.is_never() => "node",
            _ => "miner",
        }
    }
}

/// Accessors for invariants and tests.
impl Nakamoto {
    /// Its configuration.
    #[must_use]
    pub const fn config(&self) -> &Config {
        &self.config
    }

    /// The blocks that it accepted.
    #[must_use]
    pub const fn tree(&self) -> &Tree {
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
        let peers = |me| Nakamoto::new(NodeId(me), &ring).peers.iter().collect::<Vec<_>>();
        assert_eq!(peers(0), [NodeId(1), NodeId(3)]);
        assert_eq!(peers(2), [NodeId(1), NodeId(3)]);
    }
}
