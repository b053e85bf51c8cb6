//! The coordinator of a client request. It first reads the newest version of the key from a quorum, then stores the
//! operation's result on a quorum, and finally replies to the client.

use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use super::QuorumStore;
use super::wire::{Message, Record, Version, VersionedValue};

/// A request that this node coordinates.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct CoordinatedRequest {
    pub(super) id: RequestId,
    pub(super) key: Key,
    pub(super) task: OperationKind,
    /// The nodes that have reported their version.
    pub(super) replied: NodeSet,
    /// During the `Query` phase, the newest copy that any replica has reported. During the `Propagate` phase, the
    /// operation's result.
    pub(super) newest: VersionedValue,
    /// The nodes that have `newest` or a later version on disk.
    pub(super) holders: NodeSet,
    phase: RequestPhase,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum OperationKind {
    Read,
    /// Writes a value, or deletes the key if the value is `None`.
    Write(Option<u64>),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum RequestPhase {
    /// Collecting versions from a read quorum.
    Query,
    /// Storing the result on a write quorum.
    Propagate,
    /// The reply has been sent.
    Done,
}

impl CoordinatedRequest {
    /// Creates the request state for a write whose version has already been assigned by this node, possibly before a
    /// crash.
    pub(super) fn chosen(me: NodeId, id: RequestId, record: &Record) -> Self {
        let &Record { key, stored, .. } = record;
        let (task, phase) = (OperationKind::Write(stored.value), RequestPhase::Propagate);
        let holders = NodeSet::from_iter([me]);
        Self { id, key, task, replied: NodeSet::new(), newest: stored, holders, phase }
    }
}

impl QuorumStore {
    /// Returns the key and version on which the reply to request `id` was based. If the request is still in progress,
    /// returns the newest version found so far.
    #[must_use]
    pub fn answer_to(&self, id: RequestId) -> Option<(Key, Version)> {
        let operation = self.operations.get(&id.client).filter(|operation| operation.id == id)?;
        Some((operation.key, operation.newest.version))
    }

    /// Starts a request, or resumes it if it is a retry.
    pub(super) fn coordinate(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        let key = command.key();
        let task = match command {
            Command::Get { .. } => OperationKind::Read,
            Command::Put { value, .. } => OperationKind::Write(Some(value)),
            Command::Delete { .. } => OperationKind::Write(None),
            Command::CompareAndSet { .. } => return cx.redirect(id, None),
        };
        if self.operations.get(&id.client).is_some_and(|last| last.id.number > id.number) {
            return; // A delayed duplicate: its client has sent a later request.
        }
        if self.is_retry(id) {
            return self.resume(cx, id);
        }
        // Count the coordinator's own copy of the key towards the read quorum.
        let (newest, replied) = (self.copy(key), NodeSet::from_iter([self.me]));
        let (holders, phase) = (replied.clone(), RequestPhase::Query);
        let operation = CoordinatedRequest { id, key, task, replied, newest, holders, phase };
        self.operations.insert(id.client, operation);
        self.query(cx, id);
    }

    /// Resumes a request that the client retried because a message was lost or a node is slow.
    fn resume(&mut self, cx: &mut Context<Self>, id: RequestId) {
        match self.operations.get(&id.client).map(|operation| operation.phase) {
            Some(RequestPhase::Propagate) => {
                cx.reached("retry_before_quorum");
                self.keep_trying(cx, id);
            }
            Some(RequestPhase::Done) => {
                cx.reached("duplicate_request_answered");
                self.answer(cx, id);
            }
            _ => self.query(cx, id),
        }
    }

    /// Runs the first phase by querying the nodes that have not reported their version.
    fn query(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.operations.get(&id.client) else { return };
        if operation.replied.len() >= self.quorums.read {
            return self.finish_query(cx, id);
        }
        let silent = cx.peers().into_iter().filter(|node| !operation.replied.contains(*node));
        cx.multicast(silent.collect(), Message::Read { id, key: operation.key });
    }

    /// Handles a replica's response in the first phase.
    pub(super) fn on_value(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        key: Key,
        stored: VersionedValue,
    ) {
        let operation = self.operations.get_mut(&id.client);
        let Some(operation) = operation.filter(|operation| operation.phase == RequestPhase::Query)
        else {
            return;
        };
        if operation.id != id {
            cx.reached("stale_reply");
        }
        if !operation.is_answered_by(id, key, self.config.flaw) {
            return;
        }
        let id = operation.id;
        operation.record_response(from, stored, self.config.flaw);
        if operation.replied.len() >= self.quorums.read {
            self.finish_query(cx, id);
        }
    }

    /// Ends the query phase, once a read quorum has replied. The newest version among the replies is at least as new as
    /// any version that was returned to a client before this request began.
    fn finish_query(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.operations.get_mut(&id.client) else { return };
        let CoordinatedRequest { key, newest, task, .. } = *operation;
        operation.phase = RequestPhase::Propagate;
        // Count this node towards the write quorum, because it stores the result before sending it to the others.
        operation.holders.insert(self.me);
        match task {
            OperationKind::Read => self.write_back(cx, id, key, newest),
            OperationKind::Write(value) => {
                let stored =
                    VersionedValue { version: self.next_version(cx, key, newest.version), value };
                self.assign_version(cx, id, key, stored);
                self.propagate(cx, id);
            }
        }
    }

    /// Persists the version assigned to a write. The version must be durable before the write is sent to other nodes.
    fn assign_version(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        stored: VersionedValue,
    ) {
        let record = Record { key, stored, chosen_for: Some(id) };
        self.persist(cx, id, record);
        self.update_if_newer(key, stored);
        self.operations.insert(id.client, CoordinatedRequest::chosen(self.me, id, &record));
    }

    /// Runs the second phase of a request by sending its result to the nodes that are not known to have it. For a read,
    /// replies to the client immediately instead if a write quorum already has the result.
    pub(super) fn propagate(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.operations.get(&id.client) else { return };
        let is_held = operation.holders.len() >= self.quorums.write;
        match operation.task {
            OperationKind::Read if is_held => return self.answer(cx, id),
            OperationKind::Read => cx.reached("wrote_back"),
            OperationKind::Write(_) => {}
        }
        let others = cx.peers().into_iter().filter(|node| !operation.holders.contains(*node));
        let (key, stored) = (operation.key, operation.newest);
        cx.multicast(others.collect(), Message::Write { id, key, stored });
        if is_held {
            self.answer(cx, id);
        }
    }

    /// Handles a replica's acknowledgement in the second phase.
    pub(super) fn on_written(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        version: Version,
    ) {
        let operation = self.operations.get_mut(&id.client);
        let is_awaited = |operation: &&mut CoordinatedRequest| {
            let is_match = operation.id == id && operation.newest.version == version;
            is_match && operation.phase == RequestPhase::Propagate
        };
        let Some(operation) = operation.filter(is_awaited) else { return };
        if !operation.count(cx, from, self.config.flaw) {
            cx.reached("duplicate_ack");
        }
        if operation.holders.len() >= self.quorums.write {
            self.answer(cx, id);
        }
    }

    /// Replies to the client once a write quorum has stored the result.
    pub(super) fn answer(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let Some(operation) = self.operations.get_mut(&id.client) else { return };
        operation.phase = RequestPhase::Done;
        let output = match operation.task {
            OperationKind::Read => operation.newest.value.map_or(Output::Absent, Output::Value),
            OperationKind::Write(_) => Output::Done,
        };
        cx.reply(id, output);
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{GET, Node, PUT, X, node, stored};
    use super::*;
    use sim_protocol_parts::testing::request;

    fn deliver_value(
        node: &mut Node,
        from: u32,
        number: u32,
        stored: VersionedValue,
    ) -> Vec<String> {
        node.deliver_message(from, Message::Value { id: request(number), key: X, stored })
    }

    fn written(node: &mut Node, from: u32, number: u32, version: Version) -> Vec<String> {
        node.deliver_message(from, Message::Written { id: request(number), version })
    }

    #[test]
    fn a_write_gets_a_higher_version_than_a_quorum_has_and_is_acknowledged_by_a_quorum() {
        let mut node = node(0, None);
        assert_eq!(node.deliver_request(1, PUT), ["-> {n1, n2} Read(c1#1, x)"]);
        let sent =
            ["write Chosen(c1#1, x = 1 (4/n0))", "flush", "-> {n1, n2} Write(c1#1, x = 1 (4/n0))"];
        assert_eq!(deliver_value(&mut node, 2, 1, stored(3, 1, 7)), sent);
        assert!(
            deliver_value(&mut node, 1, 1, VersionedValue::NOTHING).is_empty(),
            "the read quorum is complete"
        );
        let version = stored(4, 0, 1).version;
        assert!(written(&mut node, 2, 1, stored(3, 0, 1).version).is_empty(), "another write");
        assert_eq!(written(&mut node, 2, 1, version), ["=> c1#1 done"]);
        assert!(written(&mut node, 1, 1, version).is_empty(), "the client has its reply");
        assert_eq!(
            node.deliver_request(1, PUT),
            ["reached duplicate_request_answered", "=> c1#1 done"]
        );
    }

    #[test]
    fn a_read_returns_the_newest_version_and_writes_it_back() {
        let mut reader = node(0, None);
        reader.deliver_request(1, GET);
        assert_eq!(deliver_value(&mut reader, 1, 1, VersionedValue::NOTHING), ["=> c1#1 absent"]);
        reader.deliver_request(2, GET);
        assert_eq!(
            deliver_value(&mut reader, 1, 1, VersionedValue::NOTHING),
            ["reached stale_reply"]
        );
        // The coordinator does not have this version yet. Once it stores the version, two nodes have it, which is a
        // quorum.
        let catches_up = ["write Copy(x = 7 (1/n1))", "flush", "=> c1#2 7"];
        assert_eq!(deliver_value(&mut reader, 1, 2, stored(1, 1, 7)), catches_up);
        // Give only the coordinator a newer version, so that the next read must write it back to a quorum.
        reader
            .deliver_message(1, Message::Write { id: request(9), key: X, stored: stored(2, 1, 8) });
        let mut flawed = reader.clone();
        reader.deliver_request(3, GET);
        let writes_back = ["reached wrote_back", "-> {n1, n2} Write(c1#3, x = 8 (2/n1))"];
        assert_eq!(deliver_value(&mut reader, 2, 3, stored(1, 1, 7)), writes_back);
        assert_eq!(written(&mut reader, 2, 3, stored(2, 1, 8).version), ["=> c1#3 8"]);
        flawed.config.flaw = Some(Flaw::NoWriteBack);
        flawed.deliver_request(3, GET);
        assert_eq!(deliver_value(&mut flawed, 2, 3, stored(1, 1, 7)), ["=> c1#3 8"]);
    }

    #[test]
    fn a_retry_after_a_crash_finds_the_same_write() {
        let mut restarted = node(0, None);
        let chosen_for = Some(request(5));
        restarted.restart_from([Record { key: X, stored: stored(4, 0, 1), chosen_for }]);
        let again = ["reached retry_before_quorum", "-> {n1, n2} Write(c1#5, x = 1 (4/n0))"];
        assert_eq!(restarted.deliver_request(5, PUT), again);
        assert!(
            restarted.deliver_request(4, PUT).is_empty(),
            "its client has sent a later request"
        );
        restarted.deliver_request(6, PUT);
        assert!(
            deliver_value(&mut restarted, 1, 6, VersionedValue::NOTHING)[0]
                .ends_with("x = 1 (5/n0))")
        );
    }

    #[test]
    fn a_write_without_a_quorum_is_in_doubt() {
        let retries = |flaw| {
            let mut node = node(0, None);
            node.deliver_message(
                1,
                Message::Write { id: request(9), key: X, stored: stored(2, 1, 8) },
            );
            node.deliver_request(1, PUT);
            deliver_value(&mut node, 2, 1, VersionedValue::NOTHING);
            node.config.flaw = flaw;
            (node.deliver_request(1, PUT).remove(1), node.copy(X).value)
        };
        let sent_again = "-> {n1, n2} Write(c1#1, x = 1 (3/n0))".to_owned();
        assert_eq!(retries(None), (sent_again, Some(1)));
        let refused = "=> c1#1 ask another".to_owned();
        assert_eq!(retries(Some(Flaw::TimeoutReportedAsFailure)), (refused, Some(1)));
        assert_eq!(retries(Some(Flaw::RollbackDeletesKey)).1, None, "8 is lost too");
    }

    #[test]
    fn a_register_cannot_compare_and_set() {
        let command = Command::CompareAndSet { key: X, expected: 1, value: 2 };
        assert_eq!(node(0, None).deliver_request(1, command), ["=> c1#1 ask another"]);
    }
}
