//! Handles client requests. A server executes a command if it owns the key, and otherwise redirects the client to the
//! key's owner.

use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::wire::{KeyEntry, Record};
use super::{HashRingNode, Reply, Server};

impl Server {
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<HashRingNode>,
        id: RequestId,
        command: &Command,
    ) {
        let key = command.key();
        if !self.place.answers_for(key) {
            let owner = self.place.owner(key).filter(|owner| *owner != cx.me());
            if owner.is_none() {
                cx.reached("key_in_transit");
            }
            return cx.redirect(id, owner);
        }
        let empty = KeyEntry::default();
        if let Some(output) = self.entries.get(&key).unwrap_or(&empty).kv.read(command) {
            return cx.reply(id, Reply::Applied(output));
        }
        let mut entry = self.entries.get_mut(&key).map_or(empty, std::mem::take);
        if entry.sessions.is_past(id) {
            cx.reached("duplicate_request");
        } else {
            entry.sessions.apply(&mut entry.kv, id, command);
            self.persist(cx, Record::Entry { key, entry: entry.clone() });
        }
        self.answer(cx, id, &entry);
        self.entries.insert(key, entry);
    }

    /// Sends the reply cached in the client's session, unless the client has since sent a later request.
    fn answer(&self, cx: &mut Context<HashRingNode>, id: RequestId, entry: &KeyEntry) {
        if let Some(output) = entry.sessions.output(id) {
            cx.reply(id, Reply::<Output>::Applied(*output));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{node, owns, put};
    use sim_protocol_parts::kv::Key;

    #[test]
    fn it_executes_a_command_once_and_redirects_to_other_owners() {
        let mut server = node(1, None);
        let mine = (0..100)
            .map(Key)
            .find(|key| owns(1, &[1, 2, 3], *key))
            .expect("the node owns one of the first 100 keys");
        let others = (0..100)
            .map(Key)
            .find(|key| owns(2, &[1, 2, 3], *key))
            .expect("the node owns one of the first 100 keys");
        let effects = server.deliver_request(1, put(mine));
        assert_eq!(effects, [&format!("write Entry({mine:?} = 7)"), "flush", "=> c1#1 done"]);
        assert_eq!(
            server.deliver_request(1, put(mine)),
            ["reached duplicate_request", "=> c1#1 done"]
        );
        assert_eq!(server.deliver_request(2, put(others)), ["=> c1#2 ask n2"]);
    }
}
