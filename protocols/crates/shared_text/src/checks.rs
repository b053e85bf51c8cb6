//! The invariants of a shared text, checked against records, replies and copies.

use std::borrow::Cow;

use sim_protocol_parts::copies::HasCopy;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::waiting::Waiting;

use super::wire::{Change, Edit, Name, Reply};
use super::{Configures, SharedText};

/// A node of an implementation of a shared text, as those invariants see it that judge other implementations too.
pub trait Editor: HasCopy<Copy = String> {
    /// Numbers that are equal on two nodes exactly if these know the same edits.
    fn knows(&self) -> Cow<'_, [u32]>;
    /// The number of edits that it may not lose, as soon as it has confirmed one of them.
    fn keeps(&self) -> u32;
    /// Whether a reply confirms an edit.
    fn confirms(reply: &Self::Reply) -> bool;
}

impl<C: Configures> Editor for SharedText<C> {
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

/// `one_edit_per_name`: no two edits have the same ID.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneEditPerName {
    edits: BTreeMap<Name, Edit>,
}

impl<C: Configures> Invariant<SharedText<C>> for OneEditPerName {
    fn observe(&mut self, step: &Step<'_, SharedText<C>>) -> Result<(), String> {
        for edit in edits(step) {
            let first = self.edits.entry(edit.name).or_insert(*edit);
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

/// `answered_is_kept`: after a crash, a node still has every edit that it confirmed to its users.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AnsweredIsKept {
    /// The number of its own edits that each node had when it last confirmed one.
    told: BTreeMap<NodeId, u32>,
}

impl<E: Editor> Invariant<E> for AnsweredIsKept {
    fn observe(&mut self, step: &Step<'_, E>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (node, has) = (step.node, state.keeps());
        if let Some(&told) = self.told.get(&node)
            && has < told
        {
            return Err(format!(
                "{node} had acknowledged {told} of its edits, but retained only {has}"
            ));
        }
        if step.replies().any(|(_, reply)| E::confirms(reply)) {
            self.told.insert(node, has);
        }
        Ok(())
    }
}

/// `same_edits_same_text`: nodes that have received the same edits have the same text, regardless
/// of the order of arrival.
///
/// This is *strong eventual consistency* (Shapiro et al. 2011).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct SameEditsSameText {
    /// The known edits and the text of each node after its last change.
    nodes: BTreeMap<NodeId, (Vec<u32>, String)>,
}

impl<E: Editor> Invariant<E> for SameEditsSameText {
    fn observe(&mut self, step: &Step<'_, E>) -> Result<(), String> {
        let Some(state) = step.state.filter(|_| step.records().next().is_some()) else {
            return Ok(());
        };
        let (node, known) = (step.node, state.knows());
        // To look at each edit of a long text would take a time that grows with the square of its length. All nodes
        // look at the same numbers of edits, and texts that differ go on to differ.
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

/// `shows_what_was_typed`: a node shows exactly the letters that it has received and that have not
/// been erased.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ShowsWhatWasTyped {
    nodes: BTreeMap<NodeId, (u32, BTreeSet<Name>)>,
}

impl<C: Configures> Invariant<SharedText<C>> for ShowsWhatWasTyped {
    fn observe(&mut self, step: &Step<'_, SharedText<C>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let shown = || state.text().letters().iter().filter(|letter| !letter.is_erased);
        let (incarnation, typed) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            // The node restarted, with the letters on its disk.
            (*incarnation, *typed) =
                (step.incarnation, shown().map(|letter| letter.name).collect());
            return Ok(());
        }
        for edit in edits(step) {
            match edit.change {
                Change::Type { .. } => typed.insert(edit.name),
                Change::Erase(letter) => typed.remove(&letter),
            };
        }
        let (node, shows, typed) = (step.node, state.text().visible(), typed.len());
        if edits(step).next().is_none() || shows == typed {
            return Ok(());
        }
        Err(format!("{node} displayed {shows} letters, but {typed} had been typed and not erased"))
    }
}

/// `keeps_its_place`: a letter stays between the two letters that were its neighbours when it was
/// typed.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct KeepsItsPlace;

impl<C: Configures> Invariant<SharedText<C>> for KeepsItsPlace {
    fn observe(&mut self, step: &Step<'_, SharedText<C>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        for edit in edits(step) {
            let Change::Type { letter, after, before, .. } = edit.change else { continue };
            let [left, here, right] =
                [Some(after), Some(edit.name), before].map(|name| state.text().place(name?));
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

/// `words_stay_whole`: consecutively typed letters stay adjacent, unless other letters were inserted at the same
/// position.
///
/// So words do not interleave (*forward non-interleaving*; Weidner and Kleppmann 2023, Definition 2). Where erased
/// letters are dropped this is no promise: concurrent words are ordered by the letters that they were typed after, and
/// those may be gone.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WordsStayWhole;

impl<C: Configures> Invariant<SharedText<C>> for WordsStayWhole {
    fn observe(&mut self, step: &Step<'_, SharedText<C>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        if state.settings().collect_tombstones {
            return Ok(());
        }
        let text = state.text();
        for edit in edits(step) {
            let Some(here) = text.place(edit.name) else { continue };
            // Two pairs of neighbours may be new: this letter with the one before it, and with the
            // next.
            if [here - 1, here].into_iter().any(|place| text.is_torn(place)) {
                let (node, text) = (step.node, text.shown());
                return Err(format!("{node} interleaved the letters of different words: {text:?}"));
            }
        }
        Ok(())
    }
}

/// `few_tombstones`: with `collect_tombstones`, no running node retains more erased letters than
/// visible ones.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FewTombstones {
    /// The nodes that keep more, each with its numbers of erased and of visible letters.
    many: Waiting<(usize, usize)>,
}

impl<C: Configures> Goal<SharedText<C>> for FewTombstones {
    fn observe(&mut self, step: &Step<'_, SharedText<C>>) {
        let Some(text) = step.state.map(SharedText::text) else { return };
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
        let mut told = self.many.nodes().map(|(node, (erased, visible))| {
            format!("{node} retains more erased letters ({erased}) than visible ones ({visible})")
        });
        told.join("; ")
    }
}

/// The edits that a node made or received in a step.
fn edits<'a, C: Configures>(step: &'a Step<'_, SharedText<C>>) -> impl Iterator<Item = &'a Edit> {
    step.records().flat_map(|record| record.edits.iter())
}

#[cfg(test)]
mod tests {
    use sim_core::context::Effect;

    use super::super::flaw::Flaw;
    use super::super::testing::{Node, node, typed};
    use super::super::{Message, Record};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    fn writes(message: &Message) -> [Effect<SharedText>; 1] {
        let Message::Edits(edits) = message else { panic!("these are no edits") };
        [Effect::Write { record: Record { edits: edits.clone(), asked: None } }]
    }

    /// Two nodes type a word each, and a third receives both.
    fn two_words(flaw: Option<Flaw>) -> (Node, Message) {
        let mut nodes = [0, 1, 2].map(|me| node(me, flaw));
        let words = [typed(&mut nodes[0], 1, "Hello", 0), typed(&mut nodes[1], 1, "World", 0)];
        let [.., mut third] = nodes;
        let [hello, world] = words;
        third.hears(0, hello);
        third.hears(1, world.clone());
        (third, world)
    }

    #[test]
    fn two_words_are_not_mixed() {
        let (correct, world) = two_words(None);
        assert_eq!(WordsStayWhole.observe(&step(2, &correct, &writes(&world))), Ok(()));
        let (flawed, world) = two_words(Some(Flaw::InterleavesWords));
        let error = WordsStayWhole.observe(&step(2, &flawed, &writes(&world)));
        assert_eq!(
            error.expect_err("mixed"),
            "n2 interleaved the letters of different words: \"HWeolrllod\""
        );
    }

    #[test]
    fn nodes_that_know_the_same_edits_have_the_same_text() {
        let mut nodes = [0, 1].map(|me| node(me, Some(Flaw::TieByArrival)));
        let words = [typed(&mut nodes[0], 1, "a", 0), typed(&mut nodes[1], 1, "b", 0)];
        let mut check = SameEditsSameText::default();
        assert_eq!(check.observe(&step(0, &*nodes[0], &writes(&words[0]))), Ok(()));
        nodes[0].hears(1, words[1].clone());
        assert_eq!(check.observe(&step(0, &*nodes[0], &writes(&words[1]))), Ok(()));
        nodes[1].hears(0, words[0].clone());
        let error =
            check.observe(&step(1, &*nodes[1], &writes(&words[0]))).expect_err("by arrival");
        assert_eq!(
            error,
            "n1 and n0 had received the same edits, but their texts differed: \"ba\" and \"ab\""
        );
    }

    #[test]
    fn a_name_is_given_once_and_confirmed_edits_are_kept() {
        let mut before = node(0, None);
        let mut after = node(0, None);
        let [a, b] = [typed(&mut before, 1, "a", 0), typed(&mut after, 1, "b", 0)];
        let mut names = OneEditPerName::default();
        assert_eq!(names.observe(&step(0, &*before, &writes(&a))), Ok(()));
        assert_eq!(names.observe(&step(1, &*before, &writes(&a))), Ok(()));
        assert!(names.observe(&step(0, &*after, &writes(&b))).is_err());
        let mut kept = AnsweredIsKept::default();
        let answers = [Effect::Reply { request: request(1), reply: Reply::Done }];
        assert_eq!(kept.observe(&step(0, &*before, &answers)), Ok(()));
        let error = kept.observe(&step(0, &*node(0, None), &[])).expect_err("forgotten");
        assert_eq!(error, "n0 had acknowledged 1 of its edits, but retained only 0");
    }

    #[test]
    fn letters_are_shown_where_they_were_typed() {
        let mut writer = node(0, None);
        let a = typed(&mut writer, 1, "ab", 0);
        let mut shows = ShowsWhatWasTyped::default();
        assert_eq!(shows.observe(&step(0, &writer, &writes(&a))), Ok(()));
        assert_eq!(KeepsItsPlace.observe(&step(0, &writer, &writes(&a))), Ok(()));
        let c = typed(&mut writer, 2, "c", 1);
        let other = node(1, None);
        assert!(shows.observe(&step(0, &other, &writes(&c))).is_err(), "nothing is shown");
        assert!(KeepsItsPlace.observe(&step(0, &other, &writes(&c))).is_err(), "it is nowhere");
    }
}
