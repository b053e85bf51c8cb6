//! Invariants for the collaborative text editor. They are checked against disk records, replies to clients, and each
//! node's copy of the text.

use std::borrow::Cow;

use sim_protocol_parts::copies::ConvergentReplica;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::SharedTextNode;
use super::edit_map::EditMap;
use super::wire::{Edit, Reply, TextChange};

/// The interface through which the generic invariants inspect a collaborative editor. It allows them to check other
/// editor implementations too.
pub trait CollaborativeEditor: ConvergentReplica<Copy = String> {
    /// Returns a version vector, which is equal on two nodes exactly when they have received the same edits.
    fn knows(&self) -> Cow<'_, [u32]>;
    /// Returns the number of edits that must survive a crash once this node confirms an edit.
    fn keeps(&self) -> u32;
    /// Whether a reply confirms an edit.
    fn confirms(reply: &Self::Reply) -> bool;
}

impl CollaborativeEditor for SharedTextNode {
    fn knows(&self) -> Cow<'_, [u32]> {
        self.known().into()
    }

    fn keeps(&self) -> u32 {
        self.known()[self.me.index()]
    }

    fn confirms(reply: &Reply) -> bool {
        *reply == Reply::Done
    }
}

/// `unique_edit_ids`: no two edits have the same ID.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UniqueEditIds {
    edits: EditMap<Edit>,
}

impl Invariant<SharedTextNode> for UniqueEditIds {
    fn observe(&mut self, step: &Step<'_, SharedTextNode>) -> Result<(), String> {
        for edit in edits(step) {
            let first = self.edits.get_or_insert(edit.name, *edit);
            if first != edit {
                return Err(format!(
                    "{} stored the edit ({edit:?}), but its ID had already been used for \
                     ({first:?})",
                    step.node
                ));
            }
        }
        Ok(())
    }
}

/// `acknowledged_writes_durable`: after a crash, a node still has every edit that it confirmed to its users.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostEdits {
    /// For each node, the number of edits that it had made at the time of its most recent confirmation to a user.
    acknowledged: SortedMap<NodeId, u32>,
}

impl<E: CollaborativeEditor> Invariant<E> for NoLostEdits {
    fn observe(&mut self, step: &Step<'_, E>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (node, has) = (step.node, state.keeps());
        if let Some(&acknowledged) = self.acknowledged.get(&node)
            && has < acknowledged
        {
            return Err(format!(
                "{node} had acknowledged {acknowledged} of its edits, but retained only {has}"
            ));
        }
        if step.replies().any(|(_, reply)| E::confirms(reply)) {
            self.acknowledged.insert(node, has);
        }
        Ok(())
    }
}

/// `strong_convergence`: nodes that have received the same edits have the same text, regardless
/// of the order of arrival.
///
/// This is *strong eventual consistency* (Shapiro et al. 2011).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct StrongConvergence {
    /// Each node's version vector and text after its last change.
    nodes: SortedMap<NodeId, (Vec<u32>, String)>,
}

impl<E: CollaborativeEditor> Invariant<E> for StrongConvergence {
    fn observe(&mut self, step: &Step<'_, E>) -> Result<(), String> {
        let Some(state) = step.state.filter(|_| step.records().next().is_some()) else {
            return Ok(());
        };
        let (node, known) = (step.node, state.knows());
        // Comparing a long text after every edit would take quadratic time, so only compare it at certain edit counts.
        // Divergence is still detected, because all nodes are checked at the same counts, and texts that have diverged
        // stay different.
        let number: u64 = known.iter().map(|edits| u64::from(*edits)).sum();
        if !number.is_multiple_of(1 + number / 2_000) {
            return Ok(());
        }
        let text = state.copy();
        for (other, (knew, had)) in &self.nodes {
            if *other != node && *knew == *known && *had != text {
                return Err(format!(
                    "{node} and {other} had received the same edits, but their texts \
                     differed: {text:?} and {had:?}"
                ));
            }
        }
        self.nodes.insert(node, (known.into_owned(), text));
        Ok(())
    }
}

/// `text_matches_edits`: a node shows exactly the letters that it has received and that have not
/// been erased.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct TextIntegrity {
    nodes: SortedMap<NodeId, (u32, EditMap<()>)>,
}

impl Invariant<SharedTextNode> for TextIntegrity {
    fn observe(&mut self, step: &Step<'_, SharedTextNode>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let shown = || state.text().letters().iter().filter(|letter| !letter.is_erased);
        let (incarnation, typed) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            // The node has restarted, so reset the checker's record of its letters to the letters that it recovered
            // from disk.
            (*incarnation, *typed) = (step.incarnation, EditMap::default());
            for letter in shown() {
                typed.get_or_insert(letter.name, ());
            }
            return Ok(());
        }
        for edit in edits(step) {
            match edit.change {
                TextChange::Type { .. } => {
                    typed.get_or_insert(edit.name, ());
                }
                TextChange::Erase(letter) => typed.remove(letter),
            }
        }
        let (node, shows, typed) = (step.node, state.text().visible(), typed.len());
        if edits(step).next().is_none() || shows == typed {
            return Ok(());
        }
        Err(format!("{node} displayed {shows} letters, but {typed} had been typed and not erased"))
    }
}

/// `insertion_order_preserved`: a letter stays between the two letters that were its neighbours when it was
/// typed.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct StableCharacterOrder;

impl Invariant<SharedTextNode> for StableCharacterOrder {
    fn observe(&mut self, step: &Step<'_, SharedTextNode>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        for edit in edits(step) {
            let TextChange::Type { letter, after, before, .. } = edit.change else { continue };
            let [left, here, right] =
                [Some(after), Some(edit.name), before].map(|name| state.text().position(name?));
            if left >= here || right.is_some_and(|right| here > Some(right)) {
                let node = step.node;
                return Err(format!(
                    "{node} displayed the letter `{letter}` in a different place from \
                     where it had been typed"
                ));
            }
        }
        Ok(())
    }
}

/// `no_interleaving`: consecutively typed letters stay adjacent, unless other letters were inserted at the same
/// position.
///
/// This is *forward non-interleaving* (Weidner and Kleppmann 2023, Definition 2). It is not guaranteed if tombstones
/// are garbage collected. The order of concurrently typed words depends on the letter after which each word was typed,
/// and garbage collection may have removed that letter.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoInterleaving;

impl Invariant<SharedTextNode> for NoInterleaving {
    fn observe(&mut self, step: &Step<'_, SharedTextNode>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        if state.config.collect_tombstones {
            return Ok(());
        }
        let text = state.text();
        for edit in edits(step) {
            let Some(here) = text.position(edit.name) else { continue };
            // An insertion creates two new adjacent pairs, one on each side of the letter.
            if [here - 1, here].into_iter().any(|position| text.is_interleaved(position)) {
                let (node, text) = (step.node, text.shown());
                return Err(format!("{node} interleaved the letters of different words: {text:?}"));
            }
        }
        Ok(())
    }
}

/// `bounded_tombstones`: with `collect_tombstones`, no running node retains more erased letters than
/// visible ones.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct BoundedTombstones {
    /// The nodes with too many tombstones, each with its counts of erased and visible letters.
    many: BlockedNodeTracker<(usize, usize)>,
}

impl LivenessChecker<SharedTextNode> for BoundedTombstones {
    fn observe(&mut self, step: &Step<'_, SharedTextNode>) {
        let Some(text) = step.state.map(SharedTextNode::text) else { return };
        let (erased, visible) = (text.tombstones(), text.visible());
        self.many.see(step.time, step.node, (erased > visible).then_some((erased, visible)));
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.many.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.many.nobody_since()
    }

    fn waiting_for(&self) -> String {
        let mut reasons = self.many.nodes().map(|(node, (erased, visible))| {
            format!("{node} retains more erased letters ({erased}) than visible ones ({visible})")
        });
        reasons.join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("tombstones")
    }
}

/// The edits that a node made or received in a step.
fn edits<'a>(step: &'a Step<'_, SharedTextNode>) -> impl Iterator<Item = &'a Edit> {
    step.records().flat_map(|record| record.edits.iter())
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Effect;

    use super::super::flaw::Flaw;
    use super::super::testing::{Node, node, typed};
    use super::super::{Message, Record};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    fn writes(message: &Message) -> [Effect<SharedTextNode>; 1] {
        let Message::Edits(edits) = message else { panic!("expected an `Edits` message") };
        [Effect::Write { record: Record { edits: edits.clone(), asked: None } }]
    }

    /// Makes two nodes each type a word concurrently. Returns a third node that has received both words, along with the
    /// message that carried the second word.
    fn two_words(flaw: Option<Flaw>) -> (Node, Message) {
        let mut nodes = [0, 1, 2].map(|me| node(me, flaw));
        let words = [typed(&mut nodes[0], 1, "Hello", 0), typed(&mut nodes[1], 1, "World", 0)];
        let [.., mut third] = nodes;
        let [hello, plan] = words;
        third.deliver_message(0, hello);
        third.deliver_message(1, plan.clone());
        (third, plan)
    }

    #[test]
    fn two_words_are_not_mixed() {
        let (correct, plan) = two_words(None);
        assert_eq!(NoInterleaving.observe(&step(2, &correct, &writes(&plan))), Ok(()));
        let (flawed, plan) = two_words(Some(Flaw::InterleavesWords));
        let error = NoInterleaving.observe(&step(2, &flawed, &writes(&plan)));
        assert_eq!(
            error.expect_err("mixed"),
            "n2 interleaved the letters of different words: \"HWeolrllod\""
        );
    }

    #[test]
    fn nodes_that_know_the_same_edits_have_the_same_text() {
        let mut nodes = [0, 1].map(|me| node(me, Some(Flaw::TiesBrokenByArrival)));
        let words = [typed(&mut nodes[0], 1, "a", 0), typed(&mut nodes[1], 1, "b", 0)];
        let mut check = StrongConvergence::default();
        assert_eq!(check.observe(&step(0, &*nodes[0], &writes(&words[0]))), Ok(()));
        nodes[0].deliver_message(1, words[1].clone());
        assert_eq!(check.observe(&step(0, &*nodes[0], &writes(&words[1]))), Ok(()));
        nodes[1].deliver_message(0, words[0].clone());
        let error =
            check.observe(&step(1, &*nodes[1], &writes(&words[0]))).expect_err("by arrival");
        assert_eq!(
            error,
            "n1 and n0 had received the same edits, but their texts differed: \"ba\" and \"ab\""
        );
    }

    #[test]
    fn edit_ids_are_unique_and_confirmed_edits_are_kept() {
        let mut before = node(0, None);
        let mut after = node(0, None);
        let [a, b] = [typed(&mut before, 1, "a", 0), typed(&mut after, 1, "b", 0)];
        let mut names = UniqueEditIds::default();
        assert_eq!(names.observe(&step(0, &*before, &writes(&a))), Ok(()));
        assert_eq!(names.observe(&step(1, &*before, &writes(&a))), Ok(()));
        assert!(names.observe(&step(0, &*after, &writes(&b))).is_err());
        let mut kept = NoLostEdits::default();
        let answers = [Effect::Reply { request: request(1), reply: Reply::Done }];
        assert_eq!(kept.observe(&step(0, &*before, &answers)), Ok(()));
        let error = kept.observe(&step(0, &*node(0, None), &[])).expect_err("forgotten");
        assert_eq!(error, "n0 had acknowledged 1 of its edits, but retained only 0");
    }

    #[test]
    fn letters_are_shown_where_they_were_typed() {
        let mut writer = node(0, None);
        let a = typed(&mut writer, 1, "ab", 0);
        let mut shows = TextIntegrity::default();
        assert_eq!(shows.observe(&step(0, &writer, &writes(&a))), Ok(()));
        assert_eq!(StableCharacterOrder.observe(&step(0, &writer, &writes(&a))), Ok(()));
        let c = typed(&mut writer, 2, "c", 1);
        let other = node(1, None);
        assert!(shows.observe(&step(0, &other, &writes(&c))).is_err(), "nothing is shown");
        assert!(
            StableCharacterOrder.observe(&step(0, &other, &writes(&c))).is_err(),
            "the letter is missing"
        );
    }
}
