//! Client requests, which a node serves without contacting its peers.

use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyValidator;

use super::GossipNode;
use super::wire::{ItemKey, Record, Request, Version, VersionedValue};

impl GossipNode {
    /// Handles a client request, which may be a retry.
    pub(super) fn serve(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match request {
            Request::Command(Command::Get { key }) => {
                let copy =
                    self.map.copies.get(&key.into()).filter(|copy| self.is_readable(copy.stored));
                let value = copy.and_then(|copy| copy.stored.value);
                cx.reply(id, value.map_or(Output::Absent, Output::Value));
            }
            Request::Command(Command::Put { key, value }) => {
                self.write(cx, id, key.into(), Some(value));
            }
            Request::Command(Command::Delete { key }) => self.write(cx, id, key.into(), None),
            // Compare-and-set is not supported, because no node knows the globally latest value.
            Request::Command(Command::CompareAndSet { .. }) => cx.redirect(id, None),
            Request::Add(node) => self.write(cx, id, ItemKey::Member(node), Some(1)),
            Request::Remove(node) => self.write(cx, id, ItemKey::Member(node), Some(0)),
        }
    }

    fn write(&mut self, cx: &mut Context<Self>, id: RequestId, item: ItemKey, value: Option<u64>) {
        if self.is_duplicate(cx, id) {
            return cx.reply(id, Output::Done);
        }
        let version = Version { counter: self.clock + 1, by: self.me };
        let stored = VersionedValue { version, value };
        self.written.insert(id.client, id.number);
        cx.write(Record { item, stored, written_for: Some(id) });
        self.make_durable(cx);
        self.apply(item, stored, cx.now());
        self.spread_rumours([item]);
        cx.reply(id, Output::Done);
    }
}

impl ReplyValidator for GossipNode {
    fn account(&self, id: RequestId, request: &Request, reply: &Output) -> Result<(), String> {
        if let Request::Command(Command::Get { key }) = request {
            let copy = self.map.copies.get(&(*key).into());
            let value = copy.and_then(|copy| copy.stored.value);
            let has = value.map_or(Output::Absent, Output::Value);
            return if *reply == has { Ok(()) } else { Err(format!("the node holds {has:?}")) };
        }
        let is_written = self.written.get(&id.client).is_some_and(|number| *number >= id.number);
        if *reply == Output::Done && is_written {
            Ok(())
        } else {
            Err("the reply does not match what the node has written".into())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{copies, node, put, stored};
    use super::super::{Flaw, Message, Record};
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_write_is_on_disk_before_it_is_answered_and_done_once() {
        let mut node = node(0, None);
        let expected = ["write Written(c1#1, x = 7 (1/n0))", "flush", "=> c1#1 done"];
        assert_eq!(node.deliver_request(1, put(7)), expected);
        assert_eq!(node.deliver_request(1, put(7)), ["reached duplicate_request", "=> c1#1 done"]);
    }

    #[test]
    fn versions_keep_increasing_after_a_restart() {
        let (mut correct, mut flawed) = (node(0, None), node(0, Some(Flaw::CounterNotDurable)));
        correct.deliver_message(1, Message::Delta(copies(stored(4, 1, Some(7)))));
        assert_eq!(correct.deliver_request(1, put(8))[0], "write Written(c1#1, x = 8 (5/n0))");
        let item = super::super::testing::X;
        let found = Record { item, stored: stored(5, 0, Some(8)), written_for: Some(request(1)) };
        for (node, version) in [(&mut correct, "6/n0"), (&mut flawed, "1/n0")] {
            node.restart_from([found]);
            let writes = format!("write Written(c1#2, x = 9 ({version}))");
            assert_eq!(node.deliver_request(2, put(9))[0], writes);
        }
    }
}
