//! Handles requests from a node's local users.

use sim_protocol_parts::prelude::*;

use super::wire::{Command, Edit, EditId, Message, Record, Reply, TextChange};
use super::{PropagationMode, SharedTextNode};

impl SharedTextNode {
    /// Executes a request locally without waiting for other nodes, and broadcasts the resulting edits.
    pub(super) fn edit(&mut self, cx: &mut Context<Self>, id: RequestId, command: &Command) {
        if self.done.get(&id.client).is_some_and(|done| *done >= id.number) {
            cx.reached("duplicate_request");
            return cx.reply(id, Reply::Done);
        }
        let edits = match command {
            Command::Read => return cx.reply(id, Reply::Text(self.text.shown())),
            Command::Type { word, at } => self.type_word(word, *at),
            Command::Erase { letters, at } => self.erase(*letters, *at),
        };
        self.done.insert(id.client, id.number);
        self.persist(cx, Record { edits: Rc::clone(&edits), asked: Some(id) });
        if self.config.spread == PropagationMode::Edits {
            cx.broadcast(Message::Edits(edits));
        }
        cx.reply(id, Reply::Done);
    }

    /// Inserts `word` at position `at`, creating one edit per letter.
    fn type_word(&mut self, word: &str, at: u32) -> Rc<[Edit]> {
        let (mut after, before) = self.text.gap(at);
        let letters = word.chars().map(|letter| {
            let side = self.text.side(after, before);
            let edit = self.next_edit(TextChange::Type { letter, after, before, side });
            after = edit.name;
            edit
        });
        letters.collect()
    }

    fn erase(&mut self, letters: u32, at: u32) -> Rc<[Edit]> {
        let erased: Vec<EditId> = self.text.shown_from(at, letters).collect();
        erased.into_iter().map(|letter| self.next_edit(TextChange::Erase(letter))).collect()
    }

    /// Creates a local edit with the next sequence number, and applies it.
    fn next_edit(&mut self, change: TextChange) -> Edit {
        let number = self.known[self.me.index()] + 1;
        let edit = Edit { name: EditId { number, by: self.me }, change };
        self.apply(&edit);
        edit
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::node;
    use super::*;

    fn command(text: &str) -> Command {
        super::super::subject::command(text).expect("the command is valid")
    }

    #[test]
    fn an_edit_is_visible_at_once_and_on_disk_before_it_is_broadcast() {
        let mut node = node(0, None);
        let edits = "Edits(h 1/n0 after the beginning, i 2/n0 after 1/n0)";
        let does = [
            format!("write {edits}"),
            "flush".into(),
            format!("-> * {edits}"),
            "=> c1#1 done".into(),
        ];
        assert_eq!(node.deliver_request(1, command("type hi at 0")), does);
        assert_eq!(node.deliver_request(2, command("read")), ["=> c1#2 hi"]);
        let again = ["reached duplicate_request", "=> c1#1 done"];
        assert_eq!(node.deliver_request(1, command("type hi at 0")), again);
    }

    #[test]
    fn an_erased_letter_is_hidden_and_keeps_its_place() {
        let mut node = node(0, None);
        node.deliver_request(1, command("type hello at 0"));
        node.deliver_request(2, command("erase 3 at 1"));
        assert_eq!(node.deliver_request(3, command("read")), ["=> c1#3 ho"]);
        node.deliver_request(4, command("type app at 1"));
        node.deliver_request(5, command("erase 9 at 4"));
        assert_eq!(node.text().shown(), "happ");
        assert_eq!(node.text().letters().len(), 9);
    }
}
