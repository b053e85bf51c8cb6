//! Handles client requests. A node serves a request locally as soon as it has every write that the client has seen.

use sim_causal_store::Dot;
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyValidator;

use super::wire::{Command, Message, Reply, Request, Write};
use super::{CausalMemoryNode, ConflictResolution, rules};

impl CausalMemoryNode {
    /// Executes a client request. A write that has already been executed is not executed again.
    pub(super) fn serve(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        let Command::Store(command) = request.command else { return self.retire(cx, id) };
        let (key, is_read) = (command.key(), command.is_read());
        if !is_read && self.is_written(cx, id) {
            return cx.reply(id, self.reply_of(key));
        }
        if !is_read && !self.accepts_writes() {
            return cx.redirect(id, None);
        }
        if self.must_wait(cx, &request.past) {
            self.waiting.insert(id, request);
            return cx.broadcast(Message::Known(self.known.clone()));
        }
        match command {
            kv::Command::Get { .. } => self.answer(cx, id, key),
            kv::Command::Put { value, .. } => self.write(cx, id, key, Some(value), request),
            kv::Command::Delete { .. } => self.write(cx, id, key, None, request),
            // Reject compare-and-set. It would require consensus, because no single node is guaranteed to have the
            // latest value.
            kv::Command::CompareAndSet { .. } => cx.redirect(id, None),
        }
    }

    /// Serves any waiting requests whose causal dependencies have now been applied on this node.
    pub(super) fn serve_waiting(&mut self, cx: &mut Context<Self>) {
        if self.waiting.is_empty() {
            return;
        }
        let waiting = std::mem::take(&mut self.waiting).into_iter();
        let (ready, rest): (BTreeMap<_, _>, _) =
            waiting.partition(|(_, request)| self.known.covers(&request.past));
        self.waiting = rest;
        for (id, request) in ready {
            self.serve(cx, id, request);
        }
    }

    /// Replies with the current values of `key`.
    fn answer(&mut self, cx: &mut Context<Self>, id: RequestId, key: Key) {
        if let Some(siblings) = self.copies.get_mut(&key) {
            rules::keep_conflict(siblings, &self.config);
        }
        cx.reply(id, self.reply_of(key));
    }

    /// Executes a write. The write causally depends on everything that the client has seen, and overwrites the values
    /// that the client has read for this key.
    fn write(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        value: Option<u64>,
        Request { past, read: over, .. }: Request,
    ) {
        let after = rules::dependencies(past, self.config.flaw);
        let dot = Dot { number: self.known.latest(self.me) + 1, by: self.me };
        let wall = match self.config.resolve {
            ConflictResolution::LastWriter => cx.wall().as_nanos() / 1_000_000,
            // These conflict resolution strategies do not use wall-clock time, so their timestamps are purely logical.
            ConflictResolution::Siblings | ConflictResolution::Sum => 0,
        };
        // Ensure that the timestamp is later than that of every write this write depends on, even if the wall clocks
        // are wrong.
        let at = wall.max(self.clock + 1);
        if at > wall && wall > 0 {
            cx.reached("clock_behind");
        }
        let write = Rc::new(Write { dot, id, key, value, after, over, at });
        cx.write(Rc::clone(&write));
        self.make_durable(cx);
        self.metrics.record_write(dot.number, cx.now());
        self.apply(Rc::clone(&write));
        self.note_conflict(cx, key);
        cx.broadcast(Message::Writes([write].into()));
        self.answer(cx, id, key);
    }

    /// Records a coverage point if `key` now has more than one value.
    pub(super) fn note_conflict(&self, cx: &mut Context<Self>, key: Key) {
        if self.copies.get(&key).is_some_and(|siblings| siblings.has_conflict()) {
            cx.reached("siblings_created");
        }
    }

    /// Builds a reply that contains the current values of `key`, the IDs of the writes that produced them, and the
    /// causal dependencies of those writes.
    fn reply_of(&self, key: Key) -> Reply {
        let Some(siblings) = self.copies.get(&key) else { return Reply::default() };
        let mut reply = Reply {
            values: rules::resolved_values(siblings, &self.config),
            newest: siblings.newest().map(|write| write.id),
            ..Reply::default()
        };
        for write in siblings.iter() {
            reply.read.insert(write.dot);
            reply.past.merge(&write.after);
            reply.past.insert(write.dot);
        }
        reply
    }
}

/// Checks that each reply contains the value obtained by applying conflict resolution to the node's stored writes.
impl ReplyValidator for CausalMemoryNode {
    /// One step can answer several requests, because an incoming write may unblock all of them.
    const SERVES_SEVERAL: bool = true;

    fn account(&self, _: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        let Command::Store(command) = request.command else { return Ok(()) };
        let siblings = self.copies.get(&command.key()).cloned().unwrap_or_default();
        let values = || siblings.iter().filter_map(|write| write.value);
        let returned = &reply.values;
        let is_right = match self.config.resolve {
            ConflictResolution::Sum if !values().any(|it| StoredValue::of(it).is_word()) => {
                returned.iter().sum::<u64>() == values().sum()
            }
            ConflictResolution::Siblings | ConflictResolution::Sum => {
                returned.len() == values().count()
                    && values().all(|value| returned.contains(&value))
            }
            ConflictResolution::LastWriter => {
                let is_last =
                    |write: &&Write| siblings.iter().all(|other| other.stamp() <= write.stamp());
                let last = siblings.iter().find(is_last).and_then(|write| write.value);
                last.iter().eq(returned)
            }
        };
        if is_right { Ok(()) } else { Err(format!("the node holds {siblings:?}")) }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Config;
    use super::super::testing::{TestClient, node, with};
    use super::*;

    #[test]
    fn a_write_is_durable_before_it_is_sent_and_executed_once() {
        let mut node = node(0, None);
        let expected = ["write x = 7 (1/n0)", "flush", "-> * Writes(x = 7 (1/n0))", "=> c1#1 7"];
        let write = TestClient::default().request_for("put x 7");
        assert_eq!(node.deliver_request(1, write.clone()), expected);
        assert_eq!(node.deliver_request(1, write), ["reached duplicate_request", "=> c1#1 7"]);
    }

    #[test]
    fn a_write_replaces_what_its_client_has_read_and_depends_on_all_that_it_knows() {
        let (mut node, mut ann, mut bob) =
            (node(0, None), TestClient::default(), TestClient::default());
        ann.execute(&mut node, "put x 1");
        assert_eq!(bob.execute(&mut node, "put x 2"), "1 and 2");
        assert_eq!(ann.execute(&mut node, "put y 3"), "3");
        assert_eq!(bob.execute(&mut node, "get y"), "3");
        assert_eq!(bob.execute(&mut node, "put x 4"), "4");
        let last = &node.log[&(NodeId(0), 4)];
        assert_eq!(format!("{last:?}"), "x = 4 (4/n0) after 3/n0");
        // Ann has read only the value 1, so her write does not replace Bob's 4.
        assert_eq!(ann.execute(&mut node, "put x 5"), "4 and 5");
    }

    #[test]
    fn a_client_that_moves_waits_for_the_writes_that_it_knows() {
        let mut nodes = [0, 1].map(|me| node(me, None));
        let mut ann = TestClient::default();
        ann.execute(&mut nodes[0], "put x 1");
        let effects = nodes[1].deliver_request(2, ann.request_for("get y"));
        assert_eq!(effects, ["reached replica_behind_client", "-> * Known()"]);
        let write = Rc::clone(&nodes[0].log[&(NodeId(0), 1)]);
        let effects = nodes[1].deliver_message(0, Message::Writes([write].into()));
        assert_eq!(effects, ["write x = 1 (1/n0)", "flush", "=> c1#2 nothing"]);
    }

    #[test]
    fn the_last_writer_hides_the_others_and_each_is_counted_once() {
        let resolve = ConflictResolution::LastWriter;
        let mut node = with(0, Config { resolve, ..Config::default() });
        let [mut ann, mut bob, mut eve] = [(); 3].map(|()| TestClient::default());
        ann.execute(&mut node, "put x 1");
        assert_eq!(bob.execute(&mut node, "put x 2"), "2");
        assert_eq!(eve.execute(&mut node, "put x 3"), "3");
        assert_eq!(node.hidden, 2);
        assert_eq!(eve.execute(&mut node, "put x 4"), "4");
        assert_eq!(node.hidden, 2, "its client had read the value that it replaces");
    }
}
