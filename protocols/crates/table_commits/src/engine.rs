//! A query engine, which executes a transaction on a snapshot and commits the result as the next snapshot.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::{List, ReadResults, Transaction};

use super::flaw::Flaw;
use super::rules::skips_committed_requests;
use super::{AttemptId, CATALOGUE, Config, Cx, FileId, Message, STORE, Snapshot};

/// A node that reads and writes the table for clients.
#[derive(Clone, Debug)]
pub struct QueryEngine {
    me: NodeId,
    pub(super) config: Config,
    /// The most recent value of the counter used to generate attempt IDs and file IDs.
    pub(super) latest: u64,
    pub(super) operations: SortedMap<ClientId, TransactionState>,
}

/// The progress of a client's latest request.
#[derive(Clone, Debug)]
pub(super) struct TransactionState {
    attempt: AttemptId,
    pub(super) transaction: Transaction,
    /// The last message sent and its recipient, kept for retransmission.
    sent: (NodeId, Message),
    /// The snapshot that the current attempt is based on.
    pub(super) snapshot: Snapshot,
    pub(super) found: SortedMap<Key, List>,
    /// The new file that the current attempt wrote for each partition.
    written: Vec<(Key, FileId)>,
    written_at: Time,
    /// The attempts whose commit was sent and may have succeeded, each with the results of its reads.
    pub(super) in_doubt: Vec<(AttemptId, ReadResults)>,
    pub(super) reply: Option<ReadResults>,
}

impl QueryEngine {
    pub(super) fn new(me: NodeId, config: Config) -> Self {
        Self { me, config, latest: 0, operations: SortedMap::new() }
    }

    /// Starts a transaction. If the request is a retry, resends the last message for that transaction instead.
    pub(super) fn execute(&mut self, cx: &mut Cx, id: RequestId, transaction: Transaction) {
        if let Some(operation) = self.operations.get(&id.client) {
            let latest = operation.attempt.id.number;
            if latest > id.number {
                return; // A delayed duplicate: its client has sent a later request.
            } else if latest == id.number {
                if let Some(found) = &operation.reply {
                    return cx.reply(id, found.clone());
                }
                if self.repeat(cx, id.client, operation.sent.clone()) {
                    return;
                }
            }
        }
        let attempt = AttemptId { id, by: self.me, number: 0 };
        let operation = TransactionState {
            attempt,
            transaction,
            sent: (CATALOGUE, Message::Load(attempt)),
            snapshot: Snapshot::default(),
            found: SortedMap::new(),
            written: Vec::new(),
            written_at: cx.now(),
            in_doubt: Vec::new(),
            reply: None,
        };
        self.operations.insert(id.client, operation);
        self.begin(cx, id.client);
    }

    /// Starts a new attempt by loading the current snapshot.
    fn begin(&mut self, cx: &mut Cx, client: ClientId) {
        self.latest += 1;
        let Some(operation) = self.operations.get_mut(&client) else { return };
        operation.attempt.number = self.latest;
        operation.send(cx, CATALOGUE, Message::Load(operation.attempt));
    }

    /// Deletes the files of an attempt that has failed.
    pub(super) fn delete(&mut self, cx: &mut Cx, client: ClientId) {
        let Some(operation) = self.operations.get_mut(&client) else { return };
        let files = operation.written.iter().map(|(_, file)| *file).collect();
        cx.send(STORE, Message::Delete(files));
    }

    pub(super) fn handle(&mut self, cx: &mut Cx, message: Message) {
        let (Message::Loaded(attempt, ..)
        | Message::Contents(attempt, _)
        | Message::Written(attempt)
        | Message::Committed(attempt)
        | Message::Conflict(attempt)) = message
        else {
            return;
        };
        let client = attempt.id.client;
        let operation = self.operations.get_mut(&client);
        let Some(operation) =
            operation.filter(|pending| pending.attempt == attempt && pending.awaits(&message))
        else {
            return; // A duplicate, or a reply to an earlier attempt.
        };
        match message {
            Message::Loaded(_, _, Some(committed))
                if skips_committed_requests(self.config.flaw) =>
            {
                cx.reached("already_committed");
                let found = operation.in_doubt.iter().find(|(attempt, _)| *attempt == committed);
                let found = found.map(|(_, found)| found.clone()).unwrap_or_default();
                operation.reply(cx, found);
            }
            Message::Loaded(_, snapshot, _) => operation.read(cx, snapshot, self.config.flaw),
            Message::Contents(_, lists) => {
                let Some(lists) = lists.into_iter().collect::<Option<Vec<List>>>() else {
                    cx.reached("snapshot_expired");
                    return self.begin(cx, client);
                };
                operation.record_reads(lists, self.config.flaw);
                if operation.transaction.appends.is_empty() {
                    return operation.reply(cx, operation.found());
                }
                operation.write(cx, self.me, &mut self.latest);
            }
            // Restart the transaction if the write took more than half the retention period, because the new files
            // could be deleted as orphans before they are committed.
            Message::Written(_)
                if cx.now().since(operation.written_at).as_nanos()
                    > self.config.retention.as_nanos() / 2 =>
            {
                self.begin(cx, client);
            }
            Message::Written(_) => operation.commit(cx),
            Message::Committed(_) => operation.reply(cx, operation.found()),
            _ => {
                self.delete(cx, client);
                self.begin(cx, client);
            }
        }
    }
}

impl TransactionState {
    /// Returns whether `reply` answers the last message sent.
    const fn awaits(&self, reply: &Message) -> bool {
        self.reply.is_none()
            && matches!(
                (&self.sent.1, reply),
                (Message::Load(..), Message::Loaded(..))
                    | (Message::Read(..), Message::Contents(..))
                    | (Message::Write(..), Message::Written(..))
                    | (Message::Commit(..), Message::Committed(..) | Message::Conflict(..))
            )
    }

    fn send(&mut self, cx: &mut Cx, to: NodeId, message: Message) {
        self.sent = (to, message.clone());
        cx.send(to, message);
    }

    fn reply(&mut self, cx: &mut Cx, found: ReadResults) {
        self.reply = Some(found.clone());
        cx.reply(self.attempt.id, found);
    }

    fn found(&self) -> ReadResults {
        ReadResults(self.found.iter().map(|(key, list)| (*key, list.clone())).collect())
    }

    /// Requests the files that the transaction needs, all from the same snapshot.
    fn read(&mut self, cx: &mut Cx, snapshot: Snapshot, flaw: Option<Flaw>) {
        let snapshot = self.based_on(snapshot, flaw);
        let files = self.transaction.read().filter_map(|key| snapshot.files.get(&key).copied());
        let files = files.collect();
        self.snapshot = snapshot;
        self.send(cx, STORE, Message::Read(self.attempt, files));
    }

    fn record_reads(&mut self, lists: Vec<List>, flaw: Option<Flaw>) {
        let mut lists = lists.into_iter();
        for key in self.transaction.read() {
            let has_file = self.snapshot.files.contains_key(&key);
            let list = if has_file { lists.next().unwrap_or_default() } else { List::default() };
            if self.reads_again(key, flaw) {
                self.found.insert(key, list);
            }
        }
    }

    /// Writes a new file for each partition that the transaction modifies.
    fn write(&mut self, cx: &mut Cx, by: NodeId, latest: &mut u64) {
        let id = self.attempt.id;
        let mut files = Vec::new();
        self.written.clear();
        for key in &self.transaction.appends {
            *latest += 1;
            let file = FileId { by, number: *latest };
            files.push((file, self.found[key].with(id)));
            self.written.push((*key, file));
        }
        self.written_at = cx.now();
        self.send(cx, STORE, Message::Write(self.attempt, files));
    }

    /// Asks the catalogue to commit a new snapshot, in which the files just written replace the previous files for
    /// their partitions.
    fn commit(&mut self, cx: &mut Cx) {
        let mut files = (*self.snapshot.files).clone();
        files.extend(self.written.iter().copied());
        self.in_doubt.push((self.attempt, self.found()));
        let parent = self.snapshot.number;
        let snapshot = Snapshot { number: parent + 1, parent, files: Rc::new(files) };
        self.send(cx, CATALOGUE, Message::Commit(self.attempt, snapshot));
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{attempt, node};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    const X: Key = Key(0);

    fn append() -> Transaction {
        Transaction { appends: vec![X], reads: Vec::new(), locks: false }
    }

    fn loaded(number: u64, snapshot: u64, committed: Option<AttemptId>) -> Message {
        let files = Rc::new([(X, FileId { by: NodeId(3), number: snapshot })].into());
        Message::Loaded(attempt(number), Snapshot { number: snapshot, parent: 0, files }, committed)
    }

    /// Returns a query engine that has sent a commit and is waiting for the catalogue's reply.
    fn commits(flaw: Option<Flaw>) -> TestNode<super::super::Node> {
        let mut engine = node(2, flaw);
        assert_eq!(engine.deliver_request(1, append()), ["-> n0 Load(c1#1 n2.1)"]);
        assert_eq!(
            engine.deliver_message(0, loaded(1, 7, None)),
            ["-> n1 Read(c1#1 n2.1, [n3.7])"]
        );
        let writes =
            engine.deliver_message(1, Message::Contents(attempt(1), vec![Some(List::default())]));
        assert_eq!(writes, ["-> n1 Write(c1#1 n2.1, [(n2.2, [c1#1])])"]);
        let commit = engine.deliver_message(1, Message::Written(attempt(1)));
        assert_eq!(commit.len(), 1);
        assert!(commit[0].starts_with("-> n0 Commit(c1#1 n2.1, Snapshot { number: 8, parent: 7"));
        engine
    }

    #[test]
    fn after_a_conflict_a_writer_reads_the_new_snapshot() {
        let reads = |flaw| {
            let mut engine = commits(flaw);
            let again = ["-> n1 Delete([n2.2])", "-> n0 Load(c1#1 n2.3)"];
            assert_eq!(engine.deliver_message(0, Message::Conflict(attempt(1))), again);
            engine.deliver_message(0, loaded(3, 9, None)).remove(0)
        };
        assert_eq!(reads(None), "-> n1 Read(c1#1 n2.3, [n3.9])");
        assert_eq!(reads(Some(Flaw::RetriesOnOldSnapshot)), "-> n1 Read(c1#1 n2.3, [n3.7])");
    }

    #[test]
    fn a_commit_in_doubt_is_not_made_a_second_time() {
        let retry = |flaw| commits(flaw).deliver_request(1, append());
        assert!(retry(None)[0].starts_with("-> n0 Commit(c1#1 n2.1"), "the same commit");
        assert_eq!(retry(Some(Flaw::RetryNotDeduplicated)), ["-> n0 Load(c1#1 n2.3)"]);
        assert_eq!(retry(Some(Flaw::DeletesFilesOnCommitTimeout))[0], "-> n1 Delete([n2.2])");

        let mut engine = commits(None);
        engine.deliver_message(0, Message::Conflict(attempt(1)));
        let learns = engine.deliver_message(0, loaded(3, 9, Some(attempt(1))));
        assert_eq!(learns, ["reached already_committed", "=> c1#1 x []"]);
        assert_eq!(engine.deliver_request(1, append()), ["=> c1#1 x []"], "a retry");
        assert_eq!(request(1), attempt(1).id);
    }
}
