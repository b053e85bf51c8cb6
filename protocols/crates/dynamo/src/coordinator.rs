//! The coordinator, which forwards a request to the replicas and replies once enough of them have the result to satisfy
//! the consistency level.

use sim_protocol_parts::dots::Dots;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::rules::merged;
use super::wire::{Message, Record, Reply, Timer, Write};
use super::{Dynamo, Level, Siblings};

/// A request that this node coordinates.
#[derive(Clone, Debug)]
pub(super) struct Operation {
    key: Key,
    level: Level,
    /// The write; `None` for a read.
    write: Option<Write>,
    stage: Stage,
    /// For a read, the copy that each node returned.
    reports: SortedMap<NodeId, Rc<Siblings>>,
    /// The copy to store. For a read, this is set once enough nodes have responded.
    copy: Rc<Siblings>,
    /// The nodes that have the result on disk.
    holders: NodeSet,
    /// The number of fallback nodes contacted in place of unresponsive nodes.
    substitutes: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Stage {
    /// Waiting for replicas to return their copies.
    Query,
    /// Waiting for enough nodes to store the result.
    Store,
    /// The reply has been sent, although some replicas may not have the result yet.
    Replied,
}

/// The latest request that this node coordinated for a client, and its reply.
#[derive(Clone, Debug)]
pub(super) struct Client {
    latest: u32,
    reply: Option<Reply>,
}

impl Dynamo {
    /// Returns the writes that this node is still coordinating.
    pub(super) fn open_writes(&self) -> impl Iterator<Item = (Key, &Write, &Siblings)> {
        self.open.values().filter_map(|open| Some((open.key, open.write.as_ref()?, &*open.copy)))
    }

    /// Starts a request, or resumes it if it is a retry.
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        command: Command,
        level: Level,
        seen: Dots,
    ) {
        let latest = self.clients.get(&id.client).map_or(0, |client| client.latest);
        if id.number < latest {
            // A delayed duplicate: its client has sent a later request.
            return;
        }
        if self.is_retry(id, latest) {
            return self.resume(cx, id);
        }
        self.clients.insert(id.client, Client { latest: id.number, reply: None });
        let key = command.key();
        match command {
            Command::Get { .. } => self.read(cx, id, key, level),
            Command::Put { value, .. } => self.write(cx, id, key, level, seen, Some(value)),
            Command::Delete { .. } => self.write(cx, id, key, level, seen, None),
            // Compare-and-set requires consensus, because no single node is sure to have the latest value.
            Command::CompareAndSet { .. } => cx.redirect(id, None),
        }
    }

    fn resume(&mut self, cx: &mut Context<Self>, id: RequestId) {
        match self.clients.get(&id.client).and_then(|client| client.reply.clone()) {
            Some(reply) => {
                cx.reached("asked_again");
                cx.reply(id, reply);
            }
            None => {
                self.hold(cx, id);
                self.ask(cx, id);
                self.advance(cx, id);
            }
        }
    }

    /// Restores the coordinator's state for a write recovered from disk, because the client may retry it.
    pub(super) fn resume_after_restart(&mut self, key: Key, copy: &Rc<Siblings>, write: Write) {
        let id = write.id;
        self.clients.insert(id.client, Client { latest: id.number, reply: None });
        self.given.insert(key, write.dot.number);
        self.open.retain(|open, _| open.client != id.client);
        self.open.insert(id, Operation::new(key, write.level, Some(write), copy.clone()));
    }

    pub(super) fn read_replicas(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        level: Level,
    ) {
        let mut operation = Operation::new(key, level, None, Rc::default());
        if self.placement.is_replica(self.me, key) {
            operation.reports.insert(self.me, self.copy_of(key));
        }
        self.open.insert(id, operation);
        self.advance(cx, id);
        match self.open.get(&id).map(|open| open.stage) {
            Some(Stage::Query) => self.ask(cx, id),
            // The read was served locally, so no responses will arrive.
            Some(Stage::Replied) => drop(self.open.remove(&id)),
            _ => {}
        }
    }

    /// Assigns a version to a write, makes the write durable, and then sends it to the replicas.
    fn write(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        level: Level,
        seen: Dots,
        value: Option<u64>,
    ) {
        let (dot, over) = (self.next_version(key), self.replaced(seen));
        let mut copy = (*self.copy_of(key)).clone();
        copy.merge(&Siblings::written(dot, &over, value));
        if copy.values().len() > 1 {
            cx.reached("side_by_side");
        }
        let (copy, write) = (Rc::new(copy), Write { id, dot, over, level });
        cx.write(Record::Copy { key, copy: copy.clone(), write: Some(write.clone()) });
        self.sync(cx);
        self.keep(key, copy.clone());
        let mut operation = Operation::new(key, level, Some(write), copy);
        operation.holders.insert(self.me);
        self.open.insert(id, operation);
        self.ask(cx, id);
        self.advance(cx, id);
    }

    /// Sends the request to the replicas that have not responded, and sets a retry timer.
    fn ask(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some((operation, message)) = self.message(id) else { return };
        let replicas = self.placement.replicas(operation.key);
        let silent: NodeSet =
            replicas.iter().filter(|node| !operation.has_answered(*node)).collect();
        self.multicast(cx, silent, message);
        cx.set_timer(Timer::Late(id), self.config.patience);
    }

    /// Returns the open operation `id` and the message to send to replicas at its current stage.
    fn message(&self, id: RequestId) -> Option<(&Operation, Message)> {
        let operation = self.open.get(&id)?;
        let (key, epoch) = (operation.key, self.placement.epoch());
        let message = match operation.stage {
            Stage::Query => Message::Read { id, epoch, key },
            _ => Message::Write { id, epoch, key, copy: operation.copy.clone() },
        };
        Some((operation, message))
    }

    pub(super) fn multicast(&self, cx: &mut Context<Self>, mut to: NodeSet, message: Message) {
        to.remove(self.me);
        if !to.is_empty() {
            cx.multicast(to, message);
        }
    }

    /// Advances an operation to its next stage if enough nodes have responded.
    fn advance(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.open.get(&id) else { return };
        let (key, level) = (operation.key, operation.level);
        if operation.stage == Stage::Query {
            let heard: NodeSet = operation.reports.keys().copied().collect();
            if !self.placement.suffice(level, key, &heard) {
                return;
            }
            self.merge_reports(cx, id);
        }
        let Some(operation) = self.open.get(&id) else { return };
        let is_read = operation.write.is_none();
        if operation.stage == Stage::Store
            && self.may_reply(key, level, is_read, &operation.holders)
        {
            self.reply(cx, id);
        }
        let is_over = self.open.get(&id).is_some_and(|open| {
            open.stage == Stage::Replied
                && self.placement.replicas(key).iter().all(|node| open.holders.contains(node))
        });
        if is_over {
            self.open.remove(&id);
            cx.cancel_timer(Timer::Late(id));
        }
    }

    /// Merges the responses to a read, and sends the result to the replicas that were stale (read repair).
    fn merge_reports(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let flaw = self.config.flaw;
        let Some(operation) = self.open.get_mut(&id) else { return };
        let reports = std::mem::take(&mut operation.reports);
        let copy = reports.values().cloned().reduce(|one, other| merged(&one, &other, flaw));
        operation.copy = copy.unwrap_or_default();
        operation.stage = Stage::Store;
        let copy = operation.copy.clone();
        let mut behind = NodeSet::new();
        for (node, report) in reports {
            if report == copy {
                operation.holders.insert(node)
            } else {
                behind.insert(node)
            };
        }
        let behind = self.to_repair(behind);
        if behind.is_empty() {
            return;
        }
        cx.reached("repaired");
        if behind.contains(self.me) {
            self.hold(cx, id);
        }
        if let Some((_, message)) = self.message(id) {
            self.multicast(cx, behind, message);
        }
    }

    /// Stores the operation's result if this node is a replica, and counts this node as a holder if it has the result.
    fn hold(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let operation = self.open.get(&id).filter(|open| open.stage == Stage::Store);
        let Some((key, copy)) = operation.map(|open| (open.key, open.copy.clone())) else { return };
        if self.placement.is_replica(self.me, key) && self.merge_copy(cx, key, &copy) {
            self.sync(cx);
        }
        let is_held = self.copy_of(key).seen().covers(copy.seen());
        if let Some(operation) = self.open.get_mut(&id).filter(|_| is_held) {
            operation.holders.insert(self.me);
        }
    }

    fn reply(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.open.get_mut(&id) else { return };
        operation.stage = Stage::Replied;
        let reply = match &operation.write {
            Some(write) => Reply::Written(write.dot),
            None => Reply::Values(operation.copy.clone()),
        };
        if let Some(client) =
            self.clients.get_mut(&id.client).filter(|client| client.latest == id.number)
        {
            client.reply = Some(reply.clone());
        }
        cx.reply(id, reply);
    }

    /// Handles a replica's response to a read.
    pub(super) fn on_value(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        epoch: u64,
        copy: Rc<Siblings>,
    ) {
        // Ignore responses from another epoch, in which different nodes form a quorum.
        if epoch != self.placement.epoch() {
            return;
        }
        let Some(operation) = self.open.get_mut(&id) else { return };
        if operation.stage == Stage::Query {
            operation.reports.insert(from, copy);
        } else if copy.seen().covers(operation.copy.seen()) {
            operation.holders.insert(from);
        } else if let Some((_, message)) = self.message(id) {
            cx.reached("repaired");
            return cx.send(from, message);
        }
        self.advance(cx, id);
    }

    /// Handles a node's acknowledgement that it has stored the result.
    pub(super) fn on_written(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        epoch: u64,
    ) {
        // In an older epoch the sender may not have been a replica, so it may have dropped the key since.
        if epoch < self.placement.epoch() {
            return;
        }
        let Some(operation) = self.open.get_mut(&id) else { return };
        operation.holders.insert(from);
        let (key, copy) = (operation.key, operation.copy.clone());
        self.note_holder(cx, key, from, &copy);
        self.advance(cx, id);
    }

    /// Handles a request timeout. The next nodes on the ring substitute for those that have not responded, so that a
    /// write still reaches `N` healthy nodes (§4.6).
    pub(super) fn on_late(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.open.get(&id) else { return };
        let (key, is_write) = (operation.key, operation.write.is_some());
        let client = self.clients.get(&id.client);
        let is_waited_for = operation.stage != Stage::Replied
            && client.is_some_and(|client| client.latest == id.number);
        if is_waited_for && is_write && self.gives_up(cx, id, key) {
            return;
        }
        let Some((operation, message)) = self.message(id) else { return };
        let asked = self.contacted(key, operation.substitutes);
        let silent = asked.iter().filter(|node| !operation.has_answered(*node)).count();
        if is_write || is_waited_for && self.config.sloppy {
            let others = self.placement.substitutes(key, silent);
            let others: NodeSet =
                others.iter().filter(|node| !operation.has_answered(*node)).collect();
            if !others.is_empty() {
                cx.reached("hinted");
                self.multicast(cx, others, message);
            }
            if let Some(operation) = self.open.get_mut(&id) {
                operation.substitutes = silent;
            }
        }
        if is_waited_for {
            self.ask(cx, id);
        } else {
            self.open.remove(&id);
        }
    }

    /// Resends all unanswered operations to their replicas after a ring change.
    pub(super) fn resend_all(&mut self, cx: &mut Context<Self>) {
        let open: Vec<RequestId> = self.open.keys().copied().collect();
        for id in open {
            let Some(operation) = self.open.get_mut(&id) else { continue };
            let key = operation.key;
            operation.substitutes = 0;
            match operation.stage {
                Stage::Replied => continue,
                Stage::Store => {
                    operation.holders.clear();
                    self.hold(cx, id);
                }
                Stage::Query => {
                    operation.reports.clear();
                    if self.placement.is_replica(self.me, key) {
                        let copy = self.copies.get(&key).cloned().unwrap_or_default();
                        operation.reports.insert(self.me, copy);
                    }
                }
            }
            self.ask(cx, id);
            self.advance(cx, id);
        }
    }
}

impl Operation {
    /// Returns the number of responses to a read, or `None` if the operation is past the query stage.
    pub(super) fn reported(&self) -> Option<usize> {
        (self.stage == Stage::Query).then_some(self.reports.len())
    }

    /// Creates an operation. A write skips the query stage, because its result is already known.
    fn new(key: Key, level: Level, write: Option<Write>, copy: Rc<Siblings>) -> Self {
        let stage = if write.is_some() { Stage::Store } else { Stage::Query };
        let (reports, holders) = (SortedMap::new(), NodeSet::new());
        Self { key, level, write, stage, reports, copy, holders, substitutes: 0 }
    }

    fn has_answered(&self, node: NodeId) -> bool {
        match self.stage {
            Stage::Query => self.reports.contains_key(&node),
            _ => self.holders.contains(node),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Flaw;
    use super::super::testing::{X, get, node, put, request_for};
    use super::*;
    use sim_protocol_parts::dots::Dot;
    use sim_protocol_parts::testing::request;

    fn has(copy: &Siblings) -> Message {
        Message::Value { id: request(1), epoch: 1, copy: Rc::new(copy.clone()) }
    }

    fn value(by: u32, number: u32, value: u64) -> Siblings {
        Siblings::written(Dot { by: NodeId(by), number }, &Dots::default(), Some(value))
    }

    #[test]
    fn a_write_is_durable_before_it_is_sent_and_waits_for_its_consistency_level() {
        let writes = [
            "write Written(c1#1, x = 7 (1/n1))",
            "flush",
            "-> {n0, n2} Write(c1#1, 1, x = 7 (1/n1))",
        ];
        let written = || Message::Written { id: request(1), epoch: 1 };
        for (level, needed) in [(Level::One, 1), (Level::Quorum, 2), (Level::All, 3)] {
            let mut node = node(1, None);
            let mut effects = node.deliver_request(1, put(7, level));
            assert_eq!(effects[..3], writes);
            for from in [0, 2].into_iter().take(needed - 1) {
                assert!(!effects.contains(&"=> c1#1 done (1/n1)".into()), "{level:?}");
                effects = node.deliver_message(from, written());
            }
            assert!(effects.contains(&"=> c1#1 done (1/n1)".into()), "{level:?}: {effects:?}");
        }
    }

    #[test]
    fn a_read_at_quorum_waits_until_a_quorum_has_its_result() {
        let mut reader = node(1, None);
        assert_eq!(
            reader.deliver_request(1, get(Level::Quorum))[0],
            "-> {n0, n2} Read(c1#1, 1, x)"
        );
        let effects = reader.deliver_message(2, has(&value(2, 1, 7)));
        let repairs = ["reached repaired", "write Copy(x = 7 (1/n2))", "flush", "=> c1#1 7 (1/n2)"];
        assert_eq!(effects, repairs, "two of three have it now");
        let late = reader.deliver_message(0, has(&Siblings::default()));
        assert_eq!(late, ["reached repaired", "-> n0 Write(c1#1, 1, x = 7 (1/n2))"]);
        assert_eq!(node(1, None).deliver_request(1, get(Level::One)), ["=> c1#1 nothing"]);
    }

    #[test]
    fn a_report_about_another_ring_does_not_count() {
        let mut reader = node(1, None);
        reader.deliver_request(1, get(Level::Quorum));
        let copy = Rc::default();
        assert!(
            reader.deliver_message(0, Message::Value { id: request(1), epoch: 0, copy }).is_empty()
        );
    }

    #[test]
    fn a_write_replaces_what_its_client_had_seen_and_a_retry_finds_it_after_a_crash() {
        let mut writer = node(1, None);
        writer.deliver_request(1, put(7, Level::One));
        let seen = writer.copies()[&X].seen().clone();
        assert_eq!(writer.deliver_request(2, put(8, Level::One))[0], "reached side_by_side");
        let again = request_for(Command::Put { key: X, value: 9 }, Level::One, &seen);
        let effects = writer.deliver_request(3, again.clone());
        assert_eq!(effects[1], "write Written(c1#3, x = 8 (2/n1), 9 (3/n1))");
        assert_eq!(
            writer.deliver_request(3, again.clone()),
            ["reached asked_again", "=> c1#3 done (3/n1)"]
        );
        assert!(
            writer.deliver_request(2, put(8, Level::One)).is_empty(),
            "its client has sent a later request"
        );
        let write = Write {
            id: request(3),
            dot: Dot { by: NodeId(1), number: 3 },
            over: seen,
            level: Level::One,
        };
        let record = Record::Copy { key: X, copy: writer.copies()[&X].clone(), write: Some(write) };
        let mut restarted = node(1, None);
        restarted.restart_from([record]);
        assert!(!restarted.deliver_request(3, again).iter().any(|it| it.starts_with("write")));
    }

    #[test]
    fn the_next_nodes_of_the_ring_stand_in_for_silent_replicas() {
        let mut writer = super::super::testing::Node::new(1, 5, super::super::Config::default());
        writer.deliver_message(0, super::super::testing::ring(1, &[0, 1, 2, 3, 4], None));
        writer.deliver_request(1, put(7, Level::Quorum));
        let effects = writer.fire_timer(Timer::Late(request(1)));
        assert_eq!(effects[0], "reached hinted");
        assert!(effects[2].contains("Write(c1#1"), "and the replicas are asked again: {effects:?}");
    }

    #[test]
    fn nodes_that_stand_in_may_be_silent_too() {
        for (flaw, others) in [(None, [3, 6]), (Some(Flaw::AsksTheNextOnly), [3, 3])] {
            let config = super::super::Config { flaw, ..super::super::Config::default() };
            let all: Vec<u32> = (0..10).collect();
            let mut writer = super::super::testing::Node::new(1, 10, config);
            writer.deliver_message(0, super::super::testing::ring(1, &all, None));
            writer.deliver_request(1, put(7, Level::Quorum));
            for count in others {
                writer.fire_timer(Timer::Late(request(1)));
                assert_eq!(writer.open[&request(1)].substitutes, count);
            }
        }
    }
}
