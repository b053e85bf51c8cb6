//! Replicates edits. Every edit is delivered to all nodes, and a node only applies an edit after the edits that it
//! depends on.

use sim_protocol_parts::prelude::*;

use super::wire::{Edit, EditId, Message, Record, TextChange, Timer};
use super::{Config, PropagationMode, SharedTextNode};

/// The result of receiving an edit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ApplyOutcome {
    /// The edit was applied.
    New,
    /// The edit had already been applied.
    Known,
    /// The edit depends on another edit that has not arrived yet.
    TooEarly,
}

impl SharedTextNode {
    /// Asks a random peer for missing edits, or sends it the full state, depending on the configuration.
    pub(super) fn sync_with_peer(&mut self, cx: &mut Context<Self>) {
        let Config { spread, collect_tombstones, anti_entropy, .. } = self.config;
        let another = cx.sample(1);
        if collect_tombstones {
            self.clean_up(cx);
        }
        if spread == PropagationMode::State {
            cx.multicast(another.clone(), Message::Edits(self.edits.as_slice().into()));
        }
        if spread == PropagationMode::Edits || collect_tombstones {
            self.report(cx, another);
        }
        cx.set_timer(Timer::AntiEntropy, anti_entropy);
    }

    /// Sends this node's version vector to peers, which reply with any missing edits.
    fn report(&self, cx: &mut Context<Self>, to: NodeSet) {
        if self.config.collect_tombstones {
            // Flush before sending the version vector. Peers use it to decide which tombstones to discard, so the edits
            // that it covers must not be lost in a crash.
            cx.flush();
        }
        cx.multicast(to, Message::Known(self.known.as_slice().into()));
    }

    /// Handles a peer's version vector by sending the edits that the peer is missing.
    pub(super) fn on_known(&mut self, cx: &mut Context<Self>, from: NodeId, known: &[u32]) {
        let Config { spread, collect_tombstones, .. } = self.config;
        if collect_tombstones {
            self.note_report(from, known);
        }
        if spread == PropagationMode::State {
            return;
        }
        // Search backwards from the newest edit, and stop once all missing edits have been found.
        let missing = self.known.iter().zip(known).map(|(has, had)| has.saturating_sub(*had));
        let missing = missing.map(|edits| edits as usize).sum();
        let lacks = |edit: &&Edit| edit.name.number > known[edit.name.by.index()];
        let mut edits: Vec<Edit> =
            self.edits.iter().rev().filter(lacks).take(missing).copied().collect();
        edits.reverse();
        if edits.is_empty() {
            // If the peer has edits that this node lacks, request them by replying with this node's version vector.
            // This makes the exchange push-pull gossip, which spreads an edit to all nodes in a logarithmic number of
            // rounds.
            if self.known.iter().zip(known).any(|(has, other)| has < other) {
                self.report(cx, NodeSet::from_iter([from]));
            }
        } else {
            self.resend(cx, from, edits);
        }
    }

    /// Applies and stores edits received from a peer.
    pub(super) fn on_edits(&mut self, cx: &mut Context<Self>, edits: &[Edit]) {
        let mut new = Vec::new();
        for edit in edits {
            match self.apply(edit) {
                ApplyOutcome::New => {
                    self.note_concurrency(cx, edit);
                    new.push(*edit);
                }
                ApplyOutcome::Known => cx.reached("duplicate_update"),
                // Drop the edit, because its dependencies are missing. Anti-entropy will deliver it again, together
                // with those dependencies.
                ApplyOutcome::TooEarly => cx.reached("dependency_missing"),
            }
        }
        if !new.is_empty() {
            // No flush is needed. The nodes that made these edits have them on disk, so if this copy is lost in a
            // crash, anti-entropy will deliver them again.
            cx.write(Record { edits: new.into(), asked: None });
        }
    }

    /// Records coverage points for concurrent edits at the same position.
    fn note_concurrency(&self, cx: &mut Context<Self>, edit: &Edit) {
        let TextChange::Type { after, before, side, .. } = edit.change else { return };
        if self.text.is_contested(after, before, side) {
            cx.reached("concurrent_insert");
        }
        if [Some(after), before].into_iter().flatten().any(|letter| self.text.is_erased(letter)) {
            cx.reached("insert_beside_tombstone");
        }
    }

    /// Applies an edit, unless it is a duplicate or its dependencies are missing.
    pub(super) fn apply(&mut self, edit: &Edit) -> ApplyOutcome {
        let EditId { number, by } = edit.name;
        let known = self.known[by.index()];
        if number <= known {
            self.known[by.index()] = self.version_after_duplicate(known);
            return ApplyOutcome::Known;
        }
        if !self.is_next(number, known) || !self.change(edit) {
            return ApplyOutcome::TooEarly;
        }
        self.known[by.index()] = number;
        self.edits.push(*edit);
        ApplyOutcome::New
    }

    /// Returns whether this node has received every character that `edit` refers to.
    pub(super) fn knows_letters_of(&self, edit: &Edit) -> bool {
        let knows = |letter: EditId| letter.number <= self.known[letter.by.index()];
        match edit.change {
            TextChange::Type { after, before, .. } => knows(after) && before.is_none_or(knows),
            TextChange::Erase(letter) => knows(letter),
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_protocol_parts::testing::TestNode;

    use super::super::flaw::Flaw;
    use super::super::testing::{node, typed};
    use super::super::wire::Command;
    use super::*;

    #[test]
    fn an_edit_that_arrives_too_early_is_ignored() {
        let mut writer = node(0, None);
        let (a, b) = (typed(&mut writer, 1, "a", 0), typed(&mut writer, 2, "b", 1));
        let mut other = node(1, None);
        assert_eq!(other.deliver_message(0, b.clone()), ["reached dependency_missing"]);
        assert_eq!(
            other.deliver_message(0, a.clone()),
            ["write Edits(a 1/n0 after the beginning)"]
        );
        assert_eq!(other.deliver_message(0, b), ["write Edits(b 2/n0 after 1/n0)"]);
        assert_eq!(other.deliver_message(0, a), ["reached duplicate_update"]);
        assert_eq!(other.text().shown(), "ab");
    }

    #[test]
    fn anti_entropy_sends_the_missing_edits() {
        let (mut writer, mut other) = (node(0, None), node(1, None));
        let a = typed(&mut writer, 1, "a", 0);
        other.deliver_message(0, a);
        typed(&mut writer, 2, "b", 1);
        assert!(other.fire_timer(Timer::AntiEntropy)[0].ends_with("Known([1, 0, 0])"));
        let effects = writer.deliver_message(1, Message::Known([1, 0, 0].into()));
        assert_eq!(effects, ["reached edits_resent", "-> n1 Edits(b 2/n0 after 1/n0)"]);
        assert!(writer.deliver_message(1, Message::Known([2, 0, 0].into())).is_empty());
        // The receiver is behind, so it replies with its own version vector.
        let effects = other.deliver_message(0, Message::Known([2, 0, 0].into()));
        assert_eq!(effects, ["-> {n0} Known([1, 0, 0])"]);
    }

    #[test]
    fn states_are_merged_in_any_order_and_any_number_of_times() {
        let config = Config { spread: PropagationMode::State, ..Config::default() };
        let mut nodes = [0, 1, 2].map(|me| TestNode::<SharedTextNode>::new(me, 3, config));
        let types = |word: &str| Command::Type { word: word.into(), at: 0 };
        let does = nodes[0].deliver_request(1, types("ab"));
        assert_eq!(does.len(), 3, "it writes, flushes and replies: {does:?}");
        nodes[1].deliver_request(1, types("c"));
        nodes[1].deliver_request(2, Command::Erase { letters: 1, at: 0 });
        let [one, other] = [0, 1].map(|at| Message::Edits(nodes[at].edits.as_slice().into()));
        for (from, state) in [(1, &other), (0, &one), (1, &other)] {
            nodes[2].deliver_message(from, state.clone());
        }
        nodes[0].deliver_message(1, other);
        nodes[1].deliver_message(0, one);
        for node in &nodes {
            assert_eq!((node.known(), node.text().shown().as_str()), (&[2, 2, 0][..], "ab"));
        }
        assert!(nodes[0].fire_timer(Timer::AntiEntropy)[0].contains("Edits(a 1/n0"));
    }

    #[test]
    fn an_erased_letter_is_dropped_when_all_nodes_have_the_erasure_on_disk() {
        let config = Config { collect_tombstones: true, ..Config::default() };
        let mut nodes = [0, 1, 2].map(|me| TestNode::<SharedTextNode>::new(me, 3, config));
        nodes[0].deliver_request(1, Command::Type { word: "abc".into(), at: 0 });
        nodes[0].deliver_request(2, Command::Erase { letters: 1, at: 1 });
        let edits = Message::Edits(nodes[0].edits.as_slice().into());
        nodes[1].deliver_message(0, edits.clone());
        nodes[2].deliver_message(0, edits);
        let d = Command::Type { word: "d".into(), at: 0 };
        nodes[2].deliver_request(1, d);
        let tombstones = |nodes: &mut [TestNode<SharedTextNode>; 3]| {
            nodes[0].fire_timer(Timer::AntiEntropy);
            nodes[0].text().tombstones()
        };
        nodes[0].deliver_message(1, Message::Known([4, 0, 0].into()));
        assert_eq!(tombstones(&mut nodes), 1, "the third node has not reported");
        // The third node's version vector shows an edit that node 0 has not received. That edit might refer to the
        // deleted character, so the tombstone must be kept.
        nodes[0].deliver_message(2, Message::Known([4, 0, 1].into()));
        assert_eq!(tombstones(&mut nodes), 1, "an edit of the third node is missing");
        let d = Message::Edits(nodes[2].edits[4..].into());
        nodes[0].deliver_message(2, d);
        nodes[0].deliver_message(2, Message::Known([4, 0, 1].into()));
        assert_eq!((tombstones(&mut nodes), nodes[0].edits.len()), (0, 1));
        assert_eq!(nodes[0].text().shown(), "dac");
    }

    #[test]
    fn a_node_that_takes_the_latest_edit_never_receives_earlier_ones() {
        let mut writer = node(0, None);
        let (a, b) = (typed(&mut writer, 1, "a", 0), typed(&mut writer, 2, "b", 0));
        let mut flawed = node(1, Some(Flaw::AcksMissingEdits));
        let effects_of_b = flawed.deliver_message(0, b);
        assert_eq!(effects_of_b[0], "reached dependency_missing", "b depends on a");
        flawed.deliver_message(0, a);
        let erases = typed(&mut writer, 3, "c", 9);
        flawed.deliver_message(0, erases);
        assert_eq!((flawed.known(), flawed.text().shown().as_str()), (&[3, 0, 0][..], "ac"));
    }
}
