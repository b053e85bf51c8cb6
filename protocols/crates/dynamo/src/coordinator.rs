//! Request coordination. The coordinator forwards a client's request to the key's replicas. It replies once the result
//! is stored on as many replicas as the consistency level requires.

use sim_protocol_parts::dots::DotSet;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::rules::merged;
use super::wire::{Message, Record, Reply, Timer, WriteMetadata};
use super::{ConsistencyLevel, DynamoNode, Siblings};

/// A request that this node coordinates.
#[derive(Clone, Debug)]
pub(super) struct PendingRequest {
    key: Key,
    level: ConsistencyLevel,
    /// The metadata of the write, or `None` for a read.
    write: Option<WriteMetadata>,
    stage: RequestStage,
    /// For a read, the copy that each node returned.
    reports: SortedMap<NodeId, Rc<Siblings>>,
    /// The result to store on the replicas. For a read, this is set once enough nodes have responded.
    copy: Rc<Siblings>,
    /// The nodes that are known to have stored `copy` on disk.
    holders: NodeSet,
    /// The number of fallback nodes contacted in place of unresponsive nodes.
    substitutes: usize,
}

/// The stage that a coordinated request has reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum RequestStage {
    /// Waiting for replicas to return their copies.
    Query,
    /// Waiting for enough nodes to store the result.
    Store,
    /// The reply has been sent, although some replicas may not have the result yet.
    Replied,
}

/// The latest request that this node coordinated for a client, and its reply.
#[derive(Clone, Debug)]
pub(super) struct ClientSession {
    latest: u32,
    reply: Option<Reply>,
}

impl DynamoNode {
    /// Returns the writes that this node is still coordinating.
    pub(super) fn open_writes(&self) -> impl Iterator<Item = (Key, &WriteMetadata, &Siblings)> {
        self.open.values().filter_map(|open| Some((open.key, open.write.as_ref()?, &*open.copy)))
    }

    /// Starts a request, or resumes it if it is a retry.
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        command: Command,
        level: ConsistencyLevel,
        seen: DotSet,
    ) {
        let latest = self.clients.get(&id.client).map_or(0, |client| client.latest);
        if id.number < latest {
            // Ignore this delayed duplicate: the client has already sent a later request.
            return;
        }
        if self.is_retry(id, latest) {
            return self.resume(cx, id);
        }
        self.clients.insert(id.client, ClientSession { latest: id.number, reply: None });
        let key = command.key();
        match command {
            Command::Get { .. } => self.read(cx, id, key, level),
            Command::Put { value, .. } => self.write(cx, id, key, level, seen, Some(value)),
            Command::Delete { .. } => self.write(cx, id, key, level, seen, None),
            // Reject compare-and-set. It would require consensus, because no single node is guaranteed to have the
            // latest value.
            Command::CompareAndSet { .. } => cx.redirect(id, None),
        }
    }

    fn resume(&mut self, cx: &mut Context<Self>, id: RequestId) {
        match self.clients.get(&id.client).and_then(|client| client.reply.clone()) {
            Some(reply) => {
                cx.reached("duplicate_request");
                cx.reply(id, reply);
            }
            None => {
                self.store_locally(cx, id);
                self.send_to_replicas(cx, id);
                self.advance(cx, id);
            }
        }
    }

    /// Rebuilds the coordinator's state for a write that was recovered from disk, so that the write can be resumed if
    /// the client retries it.
    pub(super) fn resume_after_restart(
        &mut self,
        key: Key,
        copy: &Rc<Siblings>,
        write: WriteMetadata,
    ) {
        let id = write.id;
        self.clients.insert(id.client, ClientSession { latest: id.number, reply: None });
        self.assigned_versions.insert(key, write.dot.number);
        self.open.retain(|open, _| open.client != id.client);
        self.open.insert(id, PendingRequest::new(key, write.level, Some(write), copy.clone()));
    }

    pub(super) fn read_replicas(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        level: ConsistencyLevel,
    ) {
        let mut operation = PendingRequest::new(key, level, None, Rc::default());
        if self.placement.is_replica(self.me, key) {
            operation.reports.insert(self.me, self.copy_of(key));
        }
        self.open.insert(id, operation);
        self.advance(cx, id);
        match self.open.get(&id).map(|open| open.stage) {
            Some(RequestStage::Query) => self.send_to_replicas(cx, id),
            // The read was served locally and no responses will arrive, so stop tracking it.
            Some(RequestStage::Replied) => drop(self.open.remove(&id)),
            _ => {}
        }
    }

    /// Assigns a version to a write, makes the write durable, and then sends it to the replicas.
    fn write(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        level: ConsistencyLevel,
        seen: DotSet,
        value: Option<u64>,
    ) {
        let (dot, over) = (self.next_version(key), self.replaced(seen));
        let mut copy = (*self.copy_of(key)).clone();
        copy.merge(&Siblings::written(dot, &over, value));
        if copy.values().len() > 1 {
            cx.reached("siblings_created");
        }
        let (copy, write) = (Rc::new(copy), WriteMetadata { id, dot, over, level });
        cx.write(Record::Copy { key, copy: copy.clone(), write: Some(write.clone()) });
        self.sync(cx);
        self.store(key, copy.clone());
        let mut operation = PendingRequest::new(key, level, Some(write), copy);
        operation.holders.insert(self.me);
        self.open.insert(id, operation);
        self.send_to_replicas(cx, id);
        self.advance(cx, id);
    }

    /// Sends the request to the replicas that have not responded, and sets a retry timer.
    fn send_to_replicas(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some((operation, message)) = self.message(id) else { return };
        let replicas = self.placement.replicas(operation.key);
        let unresponsive: NodeSet =
            replicas.iter().filter(|node| !operation.has_answered(*node)).collect();
        self.multicast(cx, unresponsive, message);
        cx.set_timer(Timer::Late(id), self.config.timeout);
    }

    /// Looks up the pending request `id`. Returns it together with the message that should be sent to the replicas at
    /// its current stage.
    fn message(&self, id: RequestId) -> Option<(&PendingRequest, Message)> {
        let operation = self.open.get(&id)?;
        let (key, epoch) = (operation.key, self.placement.epoch());
        let message = match operation.stage {
            RequestStage::Query => Message::Read { id, epoch, key },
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
        if operation.stage == RequestStage::Query {
            let responded: NodeSet = operation.reports.keys().copied().collect();
            if !self.placement.suffice(level, key, &responded) {
                return;
            }
            self.merge_reports(cx, id);
        }
        let Some(operation) = self.open.get(&id) else { return };
        let is_read = operation.write.is_none();
        if operation.stage == RequestStage::Store
            && self.may_reply(key, level, is_read, &operation.holders)
        {
            self.reply(cx, id);
        }
        let is_over = self.open.get(&id).is_some_and(|open| {
            open.stage == RequestStage::Replied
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
        operation.stage = RequestStage::Store;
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
        cx.reached("read_repair");
        if behind.contains(self.me) {
            self.store_locally(cx, id);
        }
        if let Some((_, message)) = self.message(id) {
            self.multicast(cx, behind, message);
        }
    }

    /// Stores the operation's result locally if this node is a replica of the key. This node is added to the
    /// operation's `holders` if it now has the result on disk.
    fn store_locally(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let operation = self.open.get(&id).filter(|open| open.stage == RequestStage::Store);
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
        operation.stage = RequestStage::Replied;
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
        // Ignore a response that was sent under a different version of the ring, because that version may assign the
        // key to different replicas.
        if epoch != self.placement.epoch() {
            return;
        }
        let Some(operation) = self.open.get_mut(&id) else { return };
        if operation.stage == RequestStage::Query {
            operation.reports.insert(from, copy);
        } else if copy.seen().covers(operation.copy.seen()) {
            operation.holders.insert(from);
        } else if let Some((_, message)) = self.message(id) {
            cx.reached("read_repair");
            return cx.send(from, message);
        }
        self.advance(cx, id);
    }

    /// Handles a node's acknowledgement that it has stored the values that this coordinator sent it for request `id`.
    pub(super) fn on_written(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        epoch: u64,
    ) {
        // Ignore an acknowledgement that was sent under an older version of the ring. The sender may not have been a
        // replica in that version, so it may have since dropped the key.
        if epoch < self.placement.epoch() {
            return;
        }
        let Some(operation) = self.open.get_mut(&id) else { return };
        operation.holders.insert(from);
        let (key, copy) = (operation.key, operation.copy.clone());
        self.note_holder(cx, key, from, &copy);
        self.advance(cx, id);
    }

    /// Handles a request timeout. Replicas that have not responded are replaced by the next nodes on the ring, so that
    /// a write still reaches enough healthy nodes (hinted handoff; DeCandia et al. 2007, §4.6).
    pub(super) fn on_request_timeout(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.open.get(&id) else { return };
        let (key, is_write) = (operation.key, operation.write.is_some());
        let client = self.clients.get(&id.client);
        let is_waited_for = operation.stage != RequestStage::Replied
            && client.is_some_and(|client| client.latest == id.number);
        if is_waited_for && is_write && self.abandon_write(cx, id, key) {
            return;
        }
        let Some((operation, message)) = self.message(id) else { return };
        let asked = self.contacted(key, operation.substitutes);
        let unresponsive = asked.iter().filter(|node| !operation.has_answered(*node)).count();
        if is_write || is_waited_for && self.config.sloppy {
            let others = self.placement.substitutes(key, unresponsive);
            let others: NodeSet =
                others.iter().filter(|node| !operation.has_answered(*node)).collect();
            if !others.is_empty() {
                cx.reached("hinted_handoff");
                self.multicast(cx, others, message);
            }
            if let Some(operation) = self.open.get_mut(&id) {
                operation.substitutes = unresponsive;
            }
        }
        if is_waited_for {
            self.send_to_replicas(cx, id);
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
                RequestStage::Replied => continue,
                RequestStage::Store => {
                    operation.holders.clear();
                    self.store_locally(cx, id);
                }
                RequestStage::Query => {
                    operation.reports.clear();
                    if self.placement.is_replica(self.me, key) {
                        let copy = self.copies.get(&key).cloned().unwrap_or_default();
                        operation.reports.insert(self.me, copy);
                    }
                }
            }
            self.send_to_replicas(cx, id);
            self.advance(cx, id);
        }
    }
}

impl PendingRequest {
    /// Returns how many nodes have responded to this read so far. Returns `None` for a write, or for a read that has
    /// already collected enough responses.
    pub(super) fn reported(&self) -> Option<usize> {
        (self.stage == RequestStage::Query).then_some(self.reports.len())
    }

    /// Creates a pending request. A write skips the query stage, because the value to store is already known.
    fn new(
        key: Key,
        level: ConsistencyLevel,
        write: Option<WriteMetadata>,
        copy: Rc<Siblings>,
    ) -> Self {
        let stage = if write.is_some() { RequestStage::Store } else { RequestStage::Query };
        let (reports, holders) = (SortedMap::new(), NodeSet::new());
        Self { key, level, write, stage, reports, copy, holders, substitutes: 0 }
    }

    fn has_answered(&self, node: NodeId) -> bool {
        match self.stage {
            RequestStage::Query => self.reports.contains_key(&node),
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

    fn read_response(copy: &Siblings) -> Message {
        Message::Value { id: request(1), epoch: 1, copy: Rc::new(copy.clone()) }
    }

    fn value(by: u32, number: u32, value: u64) -> Siblings {
        Siblings::written(Dot { by: NodeId(by), number }, &DotSet::default(), Some(value))
    }

    #[test]
    fn a_write_is_durable_before_it_is_sent_and_waits_for_its_consistency_level() {
        let writes = [
            "write Written(c1#1, x = 7 (1/n1))",
            "flush",
            "-> {n0, n2} Write(c1#1, 1, x = 7 (1/n1))",
        ];
        let written = || Message::Written { id: request(1), epoch: 1 };
        for (level, needed) in
            [(ConsistencyLevel::One, 1), (ConsistencyLevel::Quorum, 2), (ConsistencyLevel::All, 3)]
        {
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
            reader.deliver_request(1, get(ConsistencyLevel::Quorum))[0],
            "-> {n0, n2} Read(c1#1, 1, x)"
        );
        let effects = reader.deliver_message(2, read_response(&value(2, 1, 7)));
        let repairs =
            ["reached read_repair", "write Copy(x = 7 (1/n2))", "flush", "=> c1#1 7 (1/n2)"];
        assert_eq!(effects, repairs, "two of three have it now");
        let late = reader.deliver_message(0, read_response(&Siblings::default()));
        assert_eq!(late, ["reached read_repair", "-> n0 Write(c1#1, 1, x = 7 (1/n2))"]);
        assert_eq!(
            node(1, None).deliver_request(1, get(ConsistencyLevel::One)),
            ["=> c1#1 nothing"]
        );
    }

    #[test]
    fn a_report_about_another_ring_does_not_count() {
        let mut reader = node(1, None);
        reader.deliver_request(1, get(ConsistencyLevel::Quorum));
        let copy = Rc::default();
        assert!(
            reader.deliver_message(0, Message::Value { id: request(1), epoch: 0, copy }).is_empty()
        );
    }

    #[test]
    fn a_write_replaces_what_its_client_had_seen_and_a_retry_finds_it_after_a_crash() {
        let mut writer = node(1, None);
        writer.deliver_request(1, put(7, ConsistencyLevel::One));
        let seen = writer.copies()[&X].seen().clone();
        assert_eq!(
            writer.deliver_request(2, put(8, ConsistencyLevel::One))[0],
            "reached siblings_created"
        );
        let again = request_for(Command::Put { key: X, value: 9 }, ConsistencyLevel::One, &seen);
        let effects = writer.deliver_request(3, again.clone());
        assert_eq!(effects[1], "write Written(c1#3, x = 8 (2/n1), 9 (3/n1))");
        assert_eq!(
            writer.deliver_request(3, again.clone()),
            ["reached duplicate_request", "=> c1#3 done (3/n1)"]
        );
        assert!(
            writer.deliver_request(2, put(8, ConsistencyLevel::One)).is_empty(),
            "its client has sent a later request"
        );
        let write = WriteMetadata {
            id: request(3),
            dot: Dot { by: NodeId(1), number: 3 },
            over: seen,
            level: ConsistencyLevel::One,
        };
        let record = Record::Copy { key: X, copy: writer.copies()[&X].clone(), write: Some(write) };
        let mut restarted = node(1, None);
        restarted.restart_from([record]);
        assert!(
            !restarted.deliver_request(3, again).iter().any(|effect| effect.starts_with("write"))
        );
    }

    #[test]
    fn the_next_nodes_of_the_ring_stand_in_for_silent_replicas() {
        let mut writer = super::super::testing::Node::new(1, 5, super::super::Config::default());
        writer.deliver_message(0, super::super::testing::ring(1, &[0, 1, 2, 3, 4], None));
        writer.deliver_request(1, put(7, ConsistencyLevel::Quorum));
        let effects = writer.fire_timer(Timer::Late(request(1)));
        assert_eq!(effects[0], "reached hinted_handoff");
        assert!(effects[2].contains("Write(c1#1"), "and the replicas are asked again: {effects:?}");
    }

    #[test]
    fn unresponsive_fallback_nodes_are_replaced_too() {
        for (flaw, others) in [(None, [3, 6]), (Some(Flaw::TriesOnlyFirstFallback), [3, 3])] {
            let config = super::super::Config { flaw, ..super::super::Config::default() };
            let all: Vec<u32> = (0..10).collect();
            let mut writer = super::super::testing::Node::new(1, 10, config);
            writer.deliver_message(0, super::super::testing::ring(1, &all, None));
            writer.deliver_request(1, put(7, ConsistencyLevel::Quorum));
            for count in others {
                writer.fire_timer(Timer::Late(request(1)));
                assert_eq!(writer.open[&request(1)].substitutes, count);
            }
        }
    }
}
