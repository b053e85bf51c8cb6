//! Handles client requests, which each node serves from its own replica.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::wire::{Message, Record, Request, WriteMetadata};
use super::{CausalStore, Siblings, VersionVector};

impl CausalStore {
    /// Returns the local copy of `key`, or an empty copy if there is none.
    pub(super) fn copy_of(&self, key: Key) -> Siblings {
        self.copies.get(&key).cloned().unwrap_or_default()
    }

    /// Executes a request, unless it is a retry of a write.
    pub(super) fn serve(&mut self, cx: &mut Context<Self>, id: RequestId, request: &Request) {
        let Request { command, seen } = request;
        let key = command.key();
        match *command {
            Command::Get { .. } => self.read(cx, id, key, seen),
            Command::Put { value, .. } => self.write(cx, id, key, seen, Some(value)),
            Command::Delete { .. } => self.write(cx, id, key, seen, None),
            // Compare-and-set is not supported: it requires consensus, because no single node is sure to have the
            // latest value.
            Command::CompareAndSet { .. } => cx.redirect(id, None),
        }
    }

    /// Replies with all concurrent values (siblings) of the key. The reply is delayed until this node has every write
    /// that the client has already seen.
    fn read(&mut self, cx: &mut Context<Self>, id: RequestId, key: Key, seen: &VersionVector) {
        let local = self.copy_of(key);
        if !local.seen.covers(seen) {
            cx.reached("replica_behind_client");
        }
        if self.has_seen(&local, seen) {
            return cx.reply(id, local);
        }
        self.waiting.insert(id, (key, seen.clone()));
        cx.broadcast(self.root());
    }

    /// Answers each delayed read if this node has now received all the writes that the read's client had seen.
    pub(super) fn reply_to_waiting_reads(&mut self, cx: &mut Context<Self>) {
        let copies = &self.copies;
        self.waiting.retain(|&id, (key, seen)| {
            let local = copies.get(key).filter(|local| local.seen.covers(seen));
            if let Some(local) = local {
                cx.reply(id, local.clone());
            }
            local.is_none()
        });
    }

    /// Executes a write, replacing the values that the client had seen.
    fn write(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        seen: &VersionVector,
        value: Option<u64>,
    ) {
        let last = self.written.get(&id.client);
        if last.is_some_and(|(_, write)| write.id.number >= id.number) {
            cx.reached("duplicate_request");
        }
        let mut siblings = self.copy_of(key);
        if self.is_duplicate(id) {
            return cx.reply(id, siblings);
        }
        let dot = siblings.write(self.me, &self.replaced(&siblings, seen), value);
        if siblings.values.len() > 1 {
            cx.reached("siblings_created");
        }
        let write = WriteMetadata { id, dot, over: seen.clone() };
        self.written.insert(id.client, (key, write.clone()));
        self.persist(cx, Record { key, siblings: siblings.clone(), write: Some(write) });
        self.store(key, siblings.clone());
        self.update_tree_after_write(key);
        cx.broadcast(Message::Copies(Rc::new(BTreeMap::from([(key, siblings.clone())]))));
        cx.reply(id, siblings);
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{node, put, request_for};
    use super::*;

    #[test]
    fn a_write_is_durable_before_it_is_sent_and_executed_once() {
        let mut node = node(0, None);
        let expected = [
            "write Written(c1#1, x = 7 (1/n0))",
            "flush",
            "-> * Copies({x: 7 (1/n0)})",
            "=> c1#1 7 (1/n0)",
        ];
        let write = put(7, &VersionVector::default());
        assert_eq!(node.deliver_request(1, write.clone()), expected);
        assert_eq!(
            node.deliver_request(1, write),
            ["reached duplicate_request", "=> c1#1 7 (1/n0)"]
        );
    }

    #[test]
    fn a_write_keeps_the_values_that_its_client_has_not_seen() {
        let beside = ["reached siblings_created", "write Written(c1#2, x = 7 (1/n0), 8 (2/n0))"];
        let unseen = VersionVector::default();
        let mut correct = node(0, None);
        correct.deliver_request(1, put(7, &unseen));
        assert_eq!(correct.deliver_request(2, put(8, &unseen))[..2], beside);
        let seen = correct.copies()[&Key(0)].seen.clone();
        assert_eq!(
            correct.deliver_request(3, put(9, &seen))[0],
            "write Written(c1#3, x = 9 (3/n0))"
        );
        let mut flawed = node(0, Some(Flaw::OverwritesConcurrentValues));
        flawed.deliver_request(1, put(7, &unseen));
        assert_eq!(
            flawed.deliver_request(2, put(8, &unseen))[0],
            "write Written(c1#2, x = 8 (2/n0))"
        );
    }

    #[test]
    fn a_read_waits_for_the_writes_that_its_client_has_seen() {
        let (mut local, mut behind) = (node(0, None), node(1, None));
        local.deliver_request(1, put(7, &VersionVector::default()));
        let seen = local.copies()[&Key(0)].seen.clone();
        let effects = behind.deliver_request(2, request_for(Command::Get { key: Key(0) }, &seen));
        assert_eq!(effects[0], "reached replica_behind_client");
        assert!(effects[1].starts_with("-> * Hashes(root "), "{effects:?}");
        let copies = Message::Copies(Rc::new(local.copies().clone()));
        let effects = ["write Copy(x = 7 (1/n0))", "flush", "=> c1#2 7 (1/n0)"];
        assert_eq!(behind.deliver_message(0, copies), effects);
    }
}
