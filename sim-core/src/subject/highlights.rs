//! Lets a protocol select the parts of a node's state that the HTML view displays.

use std::fmt::{Debug, Display};
use std::ops::RangeInclusive;

use crate::observe::events::Payload;
use crate::values::id::NodeId;

/// Collects the parts of a node's state to display in the HTML view, which shows all nodes side by side. See
/// [`Subject::highlight`](super::Subject::highlight).
///
/// ```
/// use sim_core::subject::StateSummaryWriter;
///
/// struct Replica {
///     epoch: u64,
///     /// Each command with the epoch in which it was proposed. The first one has index 1.
///     log: Vec<(u64, String)>,
///     committed: u64,
/// }
///
/// fn highlight(replica: &Replica, highlights: &mut dyn StateSummaryWriter) {
///     highlights.field("epoch", &replica.epoch);
///     highlights.log(1..=replica.log.len() as u64, Some(replica.committed), &|index| {
///         let (epoch, command) = replica.log.get(index as usize - 1)?;
///         Some((*epoch, command))
///     });
/// }
/// ```
pub trait StateSummaryWriter {
    /// Displays `value` with the label `name`. Fields are displayed in the order in which they are added.
    fn field(&mut self, name: &str, value: &dyn Debug);

    /// Displays the node's replicated log. The logs of all nodes are aligned by index. Each process can display at most
    /// one log.
    ///
    /// `indexes` is the range of entries that the process still holds. `committed` is the last index that the process
    /// knows to be final, if the protocol tracks that.
    ///
    /// `entry` takes an index and returns that entry's term (or view or ballot) and its content, or `None` if the log
    /// has a gap there. A term of zero means that the entry has no term. Two entries are considered equal if their
    /// contents have the same `Debug` output.
    fn log<'a>(
        &mut self,
        indexes: RangeInclusive<u64>,
        committed: Option<u64>,
        entry: &dyn Fn(u64) -> Option<(u64, &'a dyn Payload)>,
    );

    /// Displays `value` as a field, and plots it over time with one line for each node. Use it for the one or two
    /// numbers that explain a run, such as a ballot or the length of a queue.
    ///
    /// ```
    /// # use sim_core::subject::StateSummaryWriter;
    /// fn highlight(queue: &[String], highlights: &mut dyn StateSummaryWriter) {
    ///     highlights.number("queue length", queue.len() as u64);
    /// }
    /// ```
    fn number(&mut self, name: &str, value: u64) {
        self.field(name, &value);
    }

    /// Displays `value` as a field, and as a bar over time below the node's roles. Use it for a part of a node that
    /// moves between a few named states, such as a circuit breaker.
    ///
    /// ```
    /// # use sim_core::subject::StateSummaryWriter;
    /// fn highlight(is_open: bool, highlights: &mut dyn StateSummaryWriter) {
    ///     highlights.phase("circuit", if is_open { "open" } else { "closed" });
    /// }
    /// ```
    fn phase(&mut self, name: &str, value: &str) {
        self.field(name, &format_args!("{value}"));
    }

    /// Adds a cell to a table that has a row for each key and a column for each node. A row is marked if a node
    /// lacks the key or its values have different `Debug` output, so leave out anything that differs between nodes that
    /// agree.
    ///
    /// Only the first 64 keys of a process are displayed. Stop there, because this is called after every step.
    ///
    /// ```
    /// # use sim_core::subject::StateSummaryWriter;
    /// fn highlight(store: &[(String, u64)], highlights: &mut dyn StateSummaryWriter) {
    ///     for (key, value) in store.iter().take(64) {
    ///         highlights.key(key, value);
    ///     }
    /// }
    /// ```
    fn key(&mut self, key: &dyn Display, value: &dyn Debug) {
        let _ = (key, value);
    }

    /// Places a token (a virtual node) of `owner` on this process's view of a ring. The owner is responsible for the
    /// arc from the previous token up to this one.
    ///
    /// The ring covers the whole range of `u64`, so shift a shorter hash to the left. Only the first 1,024 tokens of a
    /// process are displayed.
    ///
    /// ```
    /// # use sim_core::subject::StateSummaryWriter;
    /// fn highlight(tokens: &[(u32, String)], highlights: &mut dyn StateSummaryWriter) {
    ///     for (hash, server) in tokens {
    ///         highlights.ring_token(u64::from(*hash) << 32, server);
    ///     }
    /// }
    /// ```
    fn ring_token(&mut self, position: u64, owner: &dyn Display) {
        let _ = (position, owner);
    }

    /// Places a key that this process stores on the ring of [`ring_token`](Self::ring_token). Only the first 64 keys of
    /// a process are displayed.
    ///
    /// ```
    /// # use sim_core::subject::StateSummaryWriter;
    /// fn highlight(keys: &[(u64, String)], highlights: &mut dyn StateSummaryWriter) {
    ///     for (hash, key) in keys.iter().take(64) {
    ///         highlights.ring_key(*hash, key);
    ///     }
    /// }
    /// ```
    fn ring_key(&mut self, position: u64, key: &dyn Display) {
        let _ = (position, key);
    }

    /// Displays the node's current chain, which ends in the block with the ID `tip`. The chains of all nodes are drawn
    /// as one tree, which also keeps the branches that they have abandoned.
    ///
    /// `block` describes the block with a given ID, or returns `None` for the genesis block. A block must never change,
    /// because only new blocks are requested.
    ///
    /// ```
    /// # use sim_core::subject::{BlockSummary, StateSummaryWriter};
    /// fn highlight(tip: u64, parents: &[u64], highlights: &mut dyn StateSummaryWriter) {
    ///     highlights.chain(tip, &|id| {
    ///         (id != 0).then(|| BlockSummary::new(format!("b{id}"), parents[id as usize]))
    ///     });
    /// }
    /// ```
    fn chain(&mut self, tip: u64, block: &dyn Fn(u64) -> Option<BlockSummary>) {
        let _ = (tip, block);
    }

    /// Displays a chain that the node is withholding, in the same tree as [`chain`](Self::chain). Its blocks are drawn
    /// as secret until they are part of some node's current chain.
    ///
    /// ```
    /// # use sim_core::subject::{BlockSummary, StateSummaryWriter};
    /// fn highlight(tip: u64, blocks: &[BlockSummary], highlights: &mut dyn StateSummaryWriter) {
    ///     highlights.secret_chain(tip, &|id| blocks.get(id as usize).cloned());
    /// }
    /// ```
    fn secret_chain(&mut self, tip: u64, block: &dyn Fn(u64) -> Option<BlockSummary>) {
        let _ = (tip, block);
    }

    /// Reports what the node has done because of a transaction, which the tree of blocks then follows for the rest of
    /// the run. `transaction` must be printed as it is in [`BlockSummary::transactions`]. Only the first 64
    /// transactions of a process are read in each step.
    ///
    /// ```
    /// # use sim_core::subject::StateSummaryWriter;
    /// fn highlight(payment: &str, highlights: &mut dyn StateSummaryWriter) {
    ///     highlights.transaction(&payment, "shipped the goods");
    /// }
    /// ```
    fn transaction(&mut self, transaction: &dyn Display, action: &str) {
        let _ = (transaction, action);
    }

    /// Reports what the node has done with a block, which the tree of blocks displays beside that block. Only the first
    /// 64 notes of a process are read in each step.
    ///
    /// ```
    /// # use sim_core::subject::StateSummaryWriter;
    /// fn highlight(invalid: u64, highlights: &mut dyn StateSummaryWriter) {
    ///     highlights.block_note(invalid, "rejected this block");
    /// }
    /// ```
    fn block_note(&mut self, block: u64, action: &str) {
        let _ = (block, action);
    }

    /// Marks the node as an attacker, which has a colour of its own. A node that a fault makes Byzantine is marked
    /// without this call.
    fn attacker(&mut self) {}
}

/// Describes one block for [`StateSummaryWriter::chain`].
///
/// ```
/// use sim_core::subject::BlockSummary;
/// use sim_core::NodeId;
///
/// let mut block = BlockSummary::new("b7", 6);
/// block.creator = Some(NodeId(2));
/// block.transactions.push(("coin 1".into(), "coin 1 to the shop".into()));
/// ```
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct BlockSummary {
    /// A short name, such as the first digits of the block's hash.
    pub label: String,
    /// The ID of the block that this block extends.
    pub parent: u64,
    /// The node that mined or proposed the block.
    pub creator: Option<NodeId>,
    /// What each transaction spends, and its description. Different transactions that spend the same thing are
    /// displayed as a conflict.
    pub transactions: Vec<(String, String)>,
}

impl BlockSummary {
    /// Describes a block that has no creator and no transactions.
    #[must_use]
    pub fn new(label: impl Into<String>, parent: u64) -> Self {
        Self { label: label.into(), parent, creator: None, transactions: Vec::new() }
    }
}
