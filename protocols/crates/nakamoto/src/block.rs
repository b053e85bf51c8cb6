//! Blocks, and the payments in them.

use sim_protocol_parts::prelude::*;

/// The ID of a coin, which can be spent only once.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display, CustomDebug)]
#[display("coin {_0}")]
#[debug("{self}")]
pub struct CoinId(pub u64);

/// A payment that transfers one coin to a node. Two payments conflict if they spend the same coin.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display, CustomDebug)]
#[display("{coin} to {to}")]
#[debug("{self}")]
pub struct Payment {
    /// The coin being spent.
    pub coin: CoinId,
    /// The node that receives the coin.
    pub to: NodeId,
}

/// The id of a block: the hash of its content.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{self}")]
pub struct BlockId(pub(super) u64);

impl BlockId {
    /// The genesis block, which all nodes know.
    pub const GENESIS: Self = Self(0);
}

/// A mined block, consisting of a header and a list of payments.
#[derive(Clone, PartialEq, Eq)]
pub struct Block {
    id: BlockId,
    header: BlockHeader,
    payments: Vec<Payment>,
}

/// The fields of a block other than its payments.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BlockHeader {
    /// The block that this block extends.
    pub parent: BlockId,
    /// The block's position in its chain, where the genesis block has height 0.
    pub height: u32,
    /// The node that mined the block.
    pub miner: NodeId,
    /// When the block was mined, according to the miner's clock.
    pub time: Time,
    /// The block's difficulty: the expected amount of work needed to mine it.
    pub work: u64,
}

impl Block {
    /// Creates a block and computes its ID.
    #[must_use]
    pub fn new(header: BlockHeader, payments: Vec<Payment>) -> Self {
        let id = BlockId(content(&(header, &payments)));
        Self { id, header, payments }
    }

    /// Returns the block's ID, which is the hash of its content.
    #[must_use]
    pub const fn id(&self) -> BlockId {
        self.id
    }

    /// Returns the block's header.
    #[must_use]
    pub const fn header(&self) -> &BlockHeader {
        &self.header
    }

    /// Returns the payments in the block.
    #[must_use]
    pub fn payments(&self) -> &[Payment] {
        &self.payments
    }
}

/// Hashes only the ID, which is already a hash of the whole block.
impl Hash for Block {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.id.hash(state);
    }
}

/// Prints the first five hexadecimal digits, which are enough to tell the blocks of a run apart.
impl fmt::Display for BlockId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::GENESIS => f.write_str("genesis"),
            Self(hash) => write!(f, "{:05x}", hash >> 44),
        }
    }
}

impl fmt::Debug for Block {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let BlockHeader { parent, height, miner, .. } = self.header;
        write!(f, "{} at {height}, by {miner}, on {parent}", self.id)?;
        self.payments.iter().try_for_each(|payment| write!(f, ", {payment}"))
    }
}
