//! Replication: every edit reaches all nodes, and is applied after those that it builds on.

use sim_protocol_parts::prelude::*;

use super::wire::{Change, Edit, Message, Name, Record, Timer};
use super::{Configures, Settings, SharedText, Spread};

/// The result of receiving an edit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Received {
    /// The edit was applied.
    New,
    /// The edit was known.
    Known,
    /// The edit builds on one that is not known yet.
    TooEarly,
}

impl<C: Configures> SharedText<C> {
    /// Asks another node for the edits that this one lacks, or sends it the state.
    pub(super) fn ask_another(&mut self, cx: &mut Context<Self>) {
        let Settings { spread, collect_tombstones, anti_entropy, .. } = self.settings();
        let another = cx.sample(1);
        if collect_tombstones {
            self.clean_up(cx);
        }
        if spread == Spread::State {
            cx.multicast(another.clone(), Message::Edits(self.edits.as_slice().into()));
        }
        if spread == Spread::Edits || collect_tombstones {
            self.report(cx, another);
        }
        cx.set_timer(Timer::AntiEntropy, anti_entropy);
    }

    /// Reports the known edits to other nodes, and so asks for those that this one lacks.
    fn report(&self, cx: &mut Context<Self>, to: NodeSet) {
        if self.settings().collect_tombstones {
            // The others rely on it that this node will never forget an edit that it reports.
            cx.flush();
        }
        cx.multicast(to, Message::Known(self.known.as_slice().into()));
    }

    /// Another node knows so many edits of each node, and asks for the others.
    pub(super) fn on_known(&mut self, cx: &mut Context<Self>, from: NodeId, known: &[u32]) {
        let Settings { spread, collect_tombstones, .. } = self.settings();
        if collect_tombstones {
            self.note_report(from, known);
        }
        if spread == Spread::State {
            return;
        }
        // The latest edits are the last ones, so the search ends with the oldest missing one.
        let missing = self.known.iter().zip(known).map(|(has, had)| has.saturating_sub(*had));
        let missing = missing.map(|edits| edits as usize).sum();
        let lacks = |edit: &&Edit| edit.name.number > known[edit.name.by.index()];
        let mut edits: Vec<Edit> =
            self.edits.iter().rev().filter(lacks).take(missing).copied().collect();
        edits.reverse();
        if edits.is_empty() {
            // A node that is only behind asks in return. So an edit spreads from both ends, and
            // reaches all nodes after a logarithmic number of rounds.
            if self.known.iter().zip(known).any(|(has, other)| has < other) {
                self.report(cx, NodeSet::from_iter([from]));
            }
        } else {
            self.tell_again(cx, from, edits);
        }
    }

    /// Another node sends edits.
    pub(super) fn on_edits(&mut self, cx: &mut Context<Self>, edits: &[Edit]) {
        let mut new = Vec::new();
        for edit in edits {
            match self.apply(edit) {
                Received::New => {
                    self.note_concurrency(cx, edit);
                    new.push(*edit);
                }
                Received::Known => cx.reached("heard_again"),
                // Anti-entropy will bring this edit again, together with the missing ones.
                Received::TooEarly => cx.reached("heard_too_early"),
            }
        }
        if !new.is_empty() {
            // No flush: the node that made the edits has them on disk, so anti-entropy brings them
            // again after a crash.
            cx.write(Record { edits: new.into(), asked: None });
        }
    }

    /// Notes edits that were made concurrently at one place.
    fn note_concurrency(&self, cx: &mut Context<Self>, edit: &Edit) {
        let Change::Type { after, before, side, .. } = edit.change else { return };
        if self.text.is_contested(after, before, side) {
            cx.reached("typed_at_one_place");
        }
        if [Some(after), before].into_iter().flatten().any(|letter| self.text.is_erased(letter)) {
            cx.reached("typed_beside_erased");
        }
    }

    /// Applies an edit once, and only after those that it builds on.
    pub(super) fn apply(&mut self, edit: &Edit) -> Received {
        let Name { number, by } = edit.name;
        let known = self.known[by.index()];
        if number <= known {
            self.known[by.index()] = self.known_after_copy(known);
            return Received::Known;
        }
        if !self.is_next(number, known) || !self.change(edit) {
            return Received::TooEarly;
        }
        self.known[by.index()] = number;
        self.edits.push(*edit);
        Received::New
    }

    /// Whether every letter that an edit refers to is known.
    pub(super) fn knows_letters_of(&self, edit: &Edit) -> bool {
        let knows = |letter: Name| letter.number <= self.known[letter.by.index()];
        match edit.change {
            Change::Type { after, before, .. } => knows(after) && before.is_none_or(knows),
            Change::Erase(letter) => knows(letter),
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_protocol_parts::testing::Alone;

    use super::super::flaw::Flaw;
    use super::super::testing::{node, typed};
    use super::super::wire::Command;
    use super::*;

    #[test]
    fn an_edit_that_arrives_too_early_is_ignored() {
        let mut writer = node(0, None);
        let (a, b) = (typed(&mut writer, 1, "a", 0), typed(&mut writer, 2, "b", 1));
        let mut other = node(1, None);
        assert_eq!(other.hears(0, b.clone()), ["reached heard_too_early"]);
        assert_eq!(other.hears(0, a.clone()), ["write Edits(a 1/n0 after the beginning)"]);
        assert_eq!(other.hears(0, b), ["write Edits(b 2/n0 after 1/n0)"]);
        assert_eq!(other.hears(0, a), ["reached heard_again"]);
        assert_eq!(other.text().shown(), "ab");
    }

    #[test]
    fn anti_entropy_sends_the_missing_edits() {
        let (mut writer, mut other) = (node(0, None), node(1, None));
        let a = typed(&mut writer, 1, "a", 0);
        other.hears(0, a);
        typed(&mut writer, 2, "b", 1);
        assert!(other.rings(Timer::AntiEntropy)[0].ends_with("Known([1, 0, 0])"));
        let told = writer.hears(1, Message::Known([1, 0, 0].into()));
        assert_eq!(told, ["reached told_again", "-> n1 Edits(b 2/n0 after 1/n0)"]);
        assert!(writer.hears(1, Message::Known([2, 0, 0].into())).is_empty());
        // It is behind, and asks in return.
        let told = other.hears(0, Message::Known([2, 0, 0].into()));
        assert_eq!(told, ["-> {n0} Known([1, 0, 0])"]);
    }

    #[test]
    fn states_are_merged_in_any_order_and_any_number_of_times() {
        let settings = Settings { spread: Spread::State, ..Settings::default() };
        let mut nodes = [0, 1, 2].map(|me| Alone::<SharedText<Settings>>::new(me, 3, settings));
        let types = |word: &str| Command::Type { word: word.into(), at: 0 };
        let does = nodes[0].asked(1, types("ab"));
        assert_eq!(does.len(), 3, "it writes, flushes and replies: {does:?}");
        nodes[1].asked(1, types("c"));
        nodes[1].asked(2, Command::Erase { letters: 1, at: 0 });
        let [one, other] = [0, 1].map(|at| Message::Edits(nodes[at].edits.as_slice().into()));
        for (from, state) in [(1, &other), (0, &one), (1, &other)] {
            nodes[2].hears(from, state.clone());
        }
        nodes[0].hears(1, other);
        nodes[1].hears(0, one);
        for node in &nodes {
            assert_eq!((node.known(), node.text().shown().as_str()), (&[2, 2, 0][..], "ab"));
        }
        assert!(nodes[0].rings(Timer::AntiEntropy)[0].contains("Edits(a 1/n0"));
    }

    #[test]
    fn an_erased_letter_is_dropped_when_all_nodes_have_the_erasure_on_disk() {
        let settings = Settings { collect_tombstones: true, ..Settings::default() };
        let mut nodes = [0, 1, 2].map(|me| Alone::<SharedText<Settings>>::new(me, 3, settings));
        nodes[0].asked(1, Command::Type { word: "abc".into(), at: 0 });
        nodes[0].asked(2, Command::Erase { letters: 1, at: 1 });
        let edits = Message::Edits(nodes[0].edits.as_slice().into());
        nodes[1].hears(0, edits.clone());
        nodes[2].hears(0, edits);
        let d = Command::Type { word: "d".into(), at: 0 };
        nodes[2].asked(1, d);
        let tombstones = |nodes: &mut [Alone<SharedText<Settings>>; 3]| {
            nodes[0].rings(Timer::AntiEntropy);
            nodes[0].text().tombstones()
        };
        nodes[0].hears(1, Message::Known([4, 0, 0].into()));
        assert_eq!(tombstones(&mut nodes), 1, "the third node has not reported");
        // It had typed something before, perhaps beside the erased letter.
        nodes[0].hears(2, Message::Known([4, 0, 1].into()));
        assert_eq!(tombstones(&mut nodes), 1, "an edit of the third node is missing");
        let d = Message::Edits(nodes[2].edits[4..].into());
        nodes[0].hears(2, d);
        nodes[0].hears(2, Message::Known([4, 0, 1].into()));
        assert_eq!((tombstones(&mut nodes), nodes[0].edits.len()), (0, 1));
        assert_eq!(nodes[0].text().shown(), "dac");
    }

    #[test]
    fn a_node_that_takes_the_latest_edit_never_receives_earlier_ones() {
        let mut writer = node(0, None);
        let (a, b) = (typed(&mut writer, 1, "a", 0), typed(&mut writer, 2, "b", 0));
        let mut flawed = node(1, Some(Flaw::TakesTheLatest));
        let hears_b = flawed.hears(0, b);
        assert_eq!(hears_b[0], "reached heard_too_early", "it stands before a");
        flawed.hears(0, a);
        let erases = typed(&mut writer, 3, "c", 9);
        flawed.hears(0, erases);
        assert_eq!((flawed.known(), flawed.text().shown().as_str()), (&[3, 0, 0][..], "ac"));
    }
}
