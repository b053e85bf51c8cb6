//! Records a node's highlights, which are the fields and shapes that its protocol selects for display. They are
//! stored as extra entries of the node's state:
//!
//! | path | value |
//! |---|---|
//! | `@field NAME` | the value of a field |
//! | `@log first`, `@log last`, `@log committed` | an index |
//! | `@log INDEX` | the term of an entry, a space, and its content |
//! | `@number NAME` | a number to plot |
//! | `@phase NAME` | a field to draw as a bar |
//! | `@key KEY` | the value of a key |
//! | `@ring tokens` | a line for each token, with its position (the upper 32 bits), a space, and its owner |
//! | `@ring key KEY` | the position of a key |
//! | `@chain tip`, `@chain secret` | the ID of a block |
//! | `@block ID` | lines with the parent's ID, the label and the creator, and then two lines for each transaction |
//! | `@note ID`, `@transaction TEXT` | what the node has done with a block, or because of a transaction |
//! | `@is attacker` | nothing |
//!
//! A block is recorded once in a run, by the first process that displays it. Other values are recorded when they change.
//!
//! These paths cannot collide with those of ordinary state fields, which never contain a space.

use std::any::Any;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Debug, Display, Write as _};
use std::ops::RangeInclusive;
use std::rc::Rc;

use sim_core::internal::events::ProcessView;
use sim_core::subject::{BlockSummary, Payload, StateSummaryWriter};

use super::StateFieldChange;
use super::highlighted_keys::HighlightedKeys;
use super::highlighted_values::HighlightedValues;
use crate::trace::named_environment::EnvironmentWithNames;
use crate::trace::state::on_one_line;

/// A function, supplied by the protocol, that reports which fields and log entries of a node's state to display.
pub(super) type DisplayedStateFn = fn(&dyn Any, &mut dyn StateSummaryWriter);

/// The displayed fields and log entries of one process, as of its most recent step.
#[derive(Default)]
pub(super) struct DisplayedState {
    values: HighlightedValues,
    /// The term and the hash of each log entry.
    entries: BTreeMap<u64, (u64, u64)>,
    committed: Option<u64>,
    tokens: Vec<RingToken>,
    keys: HighlightedKeys,
}

/// A token of the ring. A ring has hundreds and rarely changes, so a token only gets its line again when it differs.
struct RingToken {
    position: u64,
    /// The owner, with node IDs in place of names.
    owner: String,
    line: String,
}

/// The IDs of the blocks that a run has recorded. All processes share them, so that a restart does not record a whole
/// chain again.
pub(super) type RecordedBlocks = BTreeSet<u64>;

impl DisplayedState {
    /// Reads the displayed fields and log entries after a step, and returns those that have changed.
    pub(super) fn update(
        &mut self,
        highlight: DisplayedStateFn,
        process: &ProcessView<'_>,
        environment: &EnvironmentWithNames,
        blocks: &mut RecordedBlocks,
    ) -> Vec<StateFieldChange> {
        let mut update = StateChangeCollector::of(self, environment, blocks);
        highlight(process.state, &mut update);
        update.finish()
    }
}

/// Receives the fields and log entries that a protocol reports for display, and collects the changes since the previous
/// step.
struct StateChangeCollector<'a> {
    known: &'a mut DisplayedState,
    environment: &'a EnvironmentWithNames,
    changed: Vec<StateFieldChange>,
    blocks: &'a mut RecordedBlocks,
    /// The number of tokens that have been reported, and whether one of them has changed.
    token_count: usize,
    has_new_token: bool,
    /// A buffer for the owner of a token.
    owner: String,
    /// The number of items that have been reported for each prefix of a path.
    item_counts: BTreeMap<&'static str, usize>,
}

impl<'a> StateChangeCollector<'a> {
    fn of(
        known: &'a mut DisplayedState,
        environment: &'a EnvironmentWithNames,
        blocks: &'a mut RecordedBlocks,
    ) -> Self {
        Self {
            known,
            environment,
            changed: Vec::new(),
            blocks,
            token_count: 0,
            has_new_token: false,
            owner: String::new(),
            item_counts: BTreeMap::new(),
        }
    }

    fn finish(mut self) -> Vec<StateFieldChange> {
        const RING: &str = "@ring tokens";
        self.known.keys.finish(&mut self.changed);
        if !self.has_new_token && self.token_count == self.known.tokens.len() {
            self.known.values.keep(RING);
        } else {
            self.known.tokens.truncate(self.token_count);
            let lines: Vec<&str> = self.known.tokens.iter().map(|token| &*token.line).collect();
            if !lines.is_empty() {
                self.set([RING, ""], &lines.join("\n"));
            }
        }
        self.known.values.finish(&mut self.changed);
        self.changed
    }

    /// Sets the value of a path, which is given as a prefix and a name.
    fn set(&mut self, path: [&str; 2], value: &str) {
        self.changed.extend(self.known.values.report(path, value, |value| value.into()));
    }

    /// Counts one more item of a collection, and returns whether the collection has room for it.
    fn has_room(&mut self, prefix: &'static str) -> bool {
        let count = self.item_counts.entry(prefix).or_default();
        *count += 1;
        *count <= MAX_ITEMS
    }

    /// Sets one item of a collection, unless the collection is full.
    fn set_item(&mut self, prefix: &'static str, name: &dyn Display, value: &str) {
        if self.has_room(prefix) {
            let path = self.environment.names.format(format_args!("{prefix} {name}"));
            self.set([&path, ""], value);
        }
    }

    /// Like `set_item`, for the collections that are usually full.
    fn set_key(&mut self, prefix: &'static str, key: &dyn Display, value: &dyn Debug) {
        if self.has_room(prefix) {
            let names = &self.environment.names;
            self.known.keys.report(format_args!("{prefix} {key}\n{value:#?}"), || {
                let value = on_one_line(&names.format(format_args!("{value:#?}")));
                (names.format(format_args!("{prefix} {key}")), value)
            });
        }
    }

    /// Sets the tip of a chain, and records its new blocks, each after its parent.
    fn set_chain(&mut self, path: &str, tip: u64, block: &dyn Fn(u64) -> Option<BlockSummary>) {
        let start = self.changed.len();
        let mut id = tip;
        while !self.blocks.contains(&id) {
            let lines = BlockLines { id, block, parent: Cell::new(None) };
            let text = self.environment.names.format(format_args!("{lines}"));
            let Some(parent) = lines.parent.get() else { break };
            self.blocks.insert(id);
            self.changed.push(StateFieldChange {
                path: format!("@block {id}").into(),
                is: Some(text.into()),
            });
            id = parent;
        }
        self.changed[start..].reverse();
        self.set([path, ""], &tip.to_string());
    }

    fn set_entry(&mut self, index: u64, text: Option<String>) {
        let path = format!("@log {index}").into();
        self.changed.push(StateFieldChange { path, is: text.map(Rc::from) });
    }
}

/// Prints the value of `@block ID`. The protocol describes the block during formatting, because node IDs are only
/// replaced with names if they are printed then.
struct BlockLines<'a> {
    id: u64,
    block: &'a dyn Fn(u64) -> Option<BlockSummary>,
    /// Receives the ID of the parent, if the block exists.
    parent: Cell<Option<u64>>,
}

impl Display for BlockLines<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(block) = (self.block)(self.id) else { return Ok(()) };
        self.parent.set(Some(block.parent));
        write!(f, "{}", block.parent)?;
        let creator = block.creator.map(|node| node.to_string()).unwrap_or_default();
        let transactions = block.transactions.into_iter().flat_map(<[String; 2]>::from);
        let mut lines = [block.label, creator].into_iter().chain(transactions);
        lines.try_for_each(|line| write!(f, "\n{}", line.replace('\n', " ")))
    }
}

impl StateSummaryWriter for StateChangeCollector<'_> {
    fn field(&mut self, name: &str, value: &dyn Debug) {
        let printed = self.environment.names.format(format_args!("{value:#?}"));
        let shown = |printed: &str| on_one_line(printed).into();
        self.changed.extend(self.known.values.report(["@field ", name], &printed, shown));
    }

    fn log<'a>(
        &mut self,
        indexes: RangeInclusive<u64>,
        committed: Option<u64>,
        entry: &dyn Fn(u64) -> Option<(u64, &'a dyn Payload)>,
    ) {
        let (first, last) = (*indexes.start(), *indexes.end());
        let commit = committed.map(|index| ("committed", index));
        for (name, index) in [("first", first), ("last", last)].into_iter().chain(commit) {
            self.set(["@log ", name], &index.to_string());
        }
        while let Some(truncated) =
            self.known.entries.last_entry().filter(|entry| *entry.key() > last)
        {
            let (index, _) = truncated.remove_entry();
            self.set_entry(index, None);
        }
        for index in indexes.rev().take(MAX_COMPARED) {
            let now = entry(index);
            let identity = now.map(|(term, content)| (term, content.content()));
            let before = match identity {
                Some(identity) => self.known.entries.insert(index, identity),
                None => self.known.entries.remove(&index),
            };
            if before != identity {
                let text = now
                    .map(|(term, content)| format!("{term} {}", self.environment.print(content)));
                self.set_entry(index, text);
            } else if Some(index) <= self.known.committed {
                // We scan backwards and stop at the first committed entry that is unchanged, because comparing the
                // whole log after every step would take quadratic time. This does not hide bugs that overwrite a
                // committed entry: all later entries are replaced as well, so the scan still reaches it.
                break;
            }
        }
        self.known.committed = committed;
    }

    fn number(&mut self, name: &str, value: u64) {
        self.set(["@number ", name], &value.to_string());
    }

    fn phase(&mut self, name: &str, value: &str) {
        self.set(["@phase ", name], value);
    }

    fn key(&mut self, key: &dyn Display, value: &dyn Debug) {
        self.set_key("@key", key, value);
    }

    fn ring_token(&mut self, position: u64, owner: &dyn Display) {
        let index = self.token_count;
        self.owner.clear();
        if index == MAX_TOKENS || write!(self.owner, "{owner}").is_err() {
            return;
        }
        self.token_count += 1;
        let is_same = |known: &RingToken| known.position == position && known.owner == self.owner;
        if !self.known.tokens.get(index).is_some_and(is_same) {
            let line = self.environment.names.format(format_args!("{} {owner}", position >> 32));
            let line = line.replace('\n', " ");
            self.known.tokens.truncate(index);
            self.known.tokens.push(RingToken { position, owner: self.owner.clone(), line });
            self.has_new_token = true;
        }
    }

    fn ring_key(&mut self, position: u64, key: &dyn Display) {
        self.set_key("@ring key", key, &(position >> 32));
    }

    fn chain(&mut self, tip: u64, block: &dyn Fn(u64) -> Option<BlockSummary>) {
        self.set_chain("@chain tip", tip, block);
    }

    fn secret_chain(&mut self, tip: u64, block: &dyn Fn(u64) -> Option<BlockSummary>) {
        self.set_chain("@chain secret", tip, block);
    }

    fn transaction(&mut self, transaction: &dyn Display, action: &str) {
        self.set_item("@transaction", transaction, action);
    }

    fn block_note(&mut self, block: u64, action: &str) {
        self.set_item("@note", &block, action);
    }

    fn attacker(&mut self) {
        self.set(["@is ", "attacker"], "");
    }
}

/// The maximum number of keys, transactions or notes of a process, which keeps the cost of a step constant.
const MAX_ITEMS: usize = 64;

/// The maximum number of tokens on a ring.
const MAX_TOKENS: usize = 1_024;

/// The maximum number of log entries to compare in one step. The limit is needed because a Byzantine node can make a
/// log's last index arbitrarily large.
const MAX_COMPARED: usize = 10_000;

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the changes that are detected in what `highlight` reports.
    fn changes(
        known: &mut DisplayedState,
        blocks: &mut RecordedBlocks,
        highlight: impl FnOnce(&mut dyn StateSummaryWriter),
    ) -> Vec<String> {
        let environment = EnvironmentWithNames::anonymous();
        let mut update = StateChangeCollector::of(known, &environment, blocks);
        highlight(&mut update);
        let line =
            |StateFieldChange { path, is }| format!("{path}: {}", is.as_deref().unwrap_or("gone"));
        update.finish().into_iter().map(line).collect()
    }

    /// Reports a log whose entries have the given terms, and returns the changes that are detected.
    fn step(known: &mut DisplayedState, terms: &[u64], committed: u64) -> Vec<String> {
        changes(known, &mut RecordedBlocks::new(), |update| {
            update.field("vote", &Some(7));
            update.log(1..=terms.len() as u64, Some(committed), &|index| {
                Some((terms[index as usize - 1], &'x'))
            });
        })
    }

    #[test]
    fn a_value_keeps_the_word_before_a_colon() {
        let changed =
            changes(&mut DisplayedState::default(), &mut RecordedBlocks::new(), |update| {
                update.key(&"x", &format_args!("locked: 1"));
            });
        assert_eq!(changed, ["@key x: locked: 1"]);
    }

    #[test]
    fn a_block_is_recorded_once_for_all_processes_and_after_its_parent() {
        let mut blocks = RecordedBlocks::new();
        let mut start_at = |tip| {
            changes(&mut DisplayedState::default(), &mut blocks, |update| {
                update.chain(tip, &|id| Some(BlockSummary::new("a\nb", id.checked_sub(1)?)));
            })
        };
        assert_eq!(start_at(2), ["@block 1: 0\na b\n", "@block 2: 1\na b\n", "@chain tip: 2"]);
        assert_eq!(start_at(3), ["@block 3: 2\na b\n", "@chain tip: 3"]);
    }

    #[test]
    fn keys_and_tokens_are_limited_and_recorded_when_they_change() {
        let mut known = DisplayedState::default();
        let mut report = |count: u64| {
            changes(&mut known, &mut RecordedBlocks::new(), |update| {
                for index in 0..count {
                    update.key(&index, &'x');
                    update.ring_token(index << 32, &"A");
                }
            })
        };
        assert_eq!(report(2), ["@key 0: 'x'", "@key 1: 'x'", "@ring tokens: 0 A\n1 A"]);
        assert_eq!(report(1), ["@key 1: gone", "@ring tokens: 0 A"]);
        assert_eq!(report(2_000).len(), MAX_ITEMS);
        assert_eq!(report(3_000), [""; 0]);
    }

    #[test]
    fn only_changes_are_recorded() {
        let mut known = DisplayedState::default();
        let all = ["@field vote: 7", "@log first: 1", "@log last: 1", "@log committed: 0"];
        assert_eq!(step(&mut known, &[1], 0), [&all[..], &["@log 1: 1 'x'"]].concat());
        assert_eq!(step(&mut known, &[1], 0), [""; 0]);
        let appended = ["@log last: 2", "@log committed: 1", "@log 2: 1 'x'"];
        assert_eq!(step(&mut known, &[1, 1], 1), appended);
    }

    #[test]
    fn overwritten_entries_are_recorded_even_if_they_were_committed() {
        let mut known = DisplayedState::default();
        step(&mut known, &[1, 2, 2, 2], 3);
        let overwritten = ["@log last: 3", "@log 4: gone", "@log 3: 3 'x'", "@log 2: 3 'x'"];
        assert_eq!(step(&mut known, &[1, 3, 3], 3), overwritten);
    }
}
