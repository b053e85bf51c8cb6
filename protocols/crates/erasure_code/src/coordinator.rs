//! Coordinates reads and writes. For a write, the coordinator encodes the value as one shard per disk. For a read, it
//! reconstructs the value from the shards returned by a read quorum.

use std::cmp::Ordering;

use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use super::code::{join, shard, split};
use super::{Cx, Message, Object, OperationId, Record, Shard, StorageNode, Version};

/// An operation that this node coordinates.
#[derive(Clone, Debug)]
pub(super) struct PendingOperation {
    task: OperationId,
    key: Key,
    /// The value to write; `None` for a read.
    write: Option<u64>,
    /// The shards that each disk has reported.
    responses: SortedMap<NodeId, Object>,
    /// The version and value that this operation is storing on the disks, or `None` if it has not started to store
    /// anything.
    sent: Option<(Version, u64)>,
    /// The disks that have acknowledged their shard.
    stored: NodeSet,
    /// The reply to the client, or `None` while the operation is in progress.
    output: Option<Output>,
}

impl PendingOperation {
    fn new(task: OperationId, key: Key, write: Option<u64>) -> Self {
        let (responses, stored) = (SortedMap::new(), NodeSet::new());
        Self { task, key, write, responses, sent: None, stored, output: None }
    }

    /// Recreates a pending write during crash recovery, using the version that was assigned to it before the crash.
    pub(super) fn chosen(id: RequestId, key: Key, version: Version, value: u64) -> Self {
        let sent = Some((version, value));
        Self { sent, ..Self::new(OperationId::Request(id), key, Some(value)) }
    }
}

/// The newest version of an object, as determined from the disks' responses to a read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum NewestVersion {
    Absent,
    Complete(Version, u64),
    /// A version whose write was interrupted or is still in progress.
    Unfinished(Version, u64),
}

impl StorageNode {
    /// Starts a request, or resumes it if it is a retry.
    pub(super) fn coordinate(&mut self, cx: &mut Cx, id: RequestId, command: Command) {
        let (key, write) = match command {
            Command::Get { key } => (key, None),
            Command::Put { key, value } => (key, Some(value)),
            _ => return cx.redirect(id, None),
        };
        let task = OperationId::Request(id);
        let Some(operation) = self.requests.get(&id.client) else {
            return self.begin(cx, task, key, write);
        };
        let OperationId::Request(latest) = operation.task else { return };
        match (id.number.cmp(&latest.number), operation.output, operation.sent) {
            (Ordering::Less, ..) => {} // Ignore a delayed duplicate of an earlier request.
            (Ordering::Equal, Some(output), _) => cx.reply(id, output),
            (Ordering::Equal, None, Some(_)) => self.send_shards(cx, task),
            _ => self.begin(cx, task, key, write),
        }
    }

    /// Asks all disks for their shards of an object.
    pub(super) fn begin(&mut self, cx: &mut Cx, task: OperationId, key: Key, write: Option<u64>) {
        let operation = PendingOperation::new(task, key, write);
        match task {
            OperationId::Request(id) => drop(self.requests.insert(id.client, operation)),
            OperationId::Heal(key) => drop(self.heals.insert(key, operation)),
        }
        cx.broadcast(Message::Find(task, key));
        let object = self.objects.get(&key).cloned().unwrap_or_default();
        self.on_found(cx, self.me, task, object);
    }

    fn operation(&mut self, task: OperationId) -> Option<&mut PendingOperation> {
        let operation = match task {
            OperationId::Request(id) => self.requests.get_mut(&id.client),
            OperationId::Heal(key) => self.heals.get_mut(&key),
        };
        operation.filter(|operation| operation.task == task && operation.output.is_none())
    }

    /// Handles a disk's response to `Find`, which contains the shards that the disk holds for the object.
    pub(super) fn on_found(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        task: OperationId,
        object: Object,
    ) {
        let Some(operation) = self.operation(task).filter(|open| open.sent.is_none()) else {
            return;
        };
        operation.responses.insert(from, object);
        let (key, write) = (operation.key, operation.write);
        let responses = std::mem::take(&mut operation.responses);
        let is_over = match (task, write) {
            (OperationId::Request(id), Some(value)) if responses.len() >= self.quorums.write => {
                let version = self.choose(&responses);
                cx.persist(Record::Chosen(id, key, version, value));
                self.send(cx, task, version, value);
                true
            }
            (_, Some(_)) => false,
            (_, None) => self.newest(cx, &responses).is_some_and(|newest| {
                self.on_newest(cx, task, key, newest);
                true
            }),
        };
        if !is_over && let Some(operation) = self.operation(task) {
            operation.responses = responses; // Wait for more disks to respond.
        }
    }

    /// Finishes a read or a repair once the object's newest version is known. If no disk has confirmed that the version
    /// reached a write quorum, the version is first written back to a write quorum.
    fn on_newest(&mut self, cx: &mut Cx, task: OperationId, key: Key, newest: NewestVersion) {
        match newest {
            NewestVersion::Absent => self.end(cx, task, Output::Absent),
            NewestVersion::Unfinished(version, value) if self.completes_unfinished() => {
                cx.reached("partial_write_completed");
                self.send(cx, task, version, value);
            }
            NewestVersion::Complete(version, value) | NewestVersion::Unfinished(version, value) => {
                if let OperationId::Heal(_) = task {
                    cx.reached("healed");
                    self.store(cx, key, version, self.shard(value, self.me));
                    self.complete(cx, key, version);
                }
                self.acknowledged = Some((key, version));
                self.end(cx, task, Output::Value(value));
            }
        }
    }

    /// Assigns a new version. It is higher than every version that the disks reported, and higher than every version
    /// that this node has assigned before.
    fn choose(&mut self, responses: &SortedMap<NodeId, Object>) -> Version {
        let versions = responses.values().flat_map(|object| object.shards.keys());
        let highest = versions.map(|version| version.number).max().unwrap_or_default();
        self.last_version_number = self.last_version_number.max(highest) + 1;
        Version { number: self.last_version_number, by: self.me }
    }

    /// Determines which version a read must return, or returns `None` if more responses are needed. The result is at
    /// least as new as every version that was stored on a write quorum when the read began.
    fn newest(&self, cx: &mut Cx, responses: &SortedMap<NodeId, Object>) -> Option<NewestVersion> {
        if responses.len() < self.quorums.read {
            return None;
        }
        let complete = responses.values().map(|object| object.complete).max().unwrap_or_default();
        let mut unfinished: SortedSet<Version> = SortedSet::new();
        for object in responses.values() {
            unfinished.extend(object.shards.keys().copied().filter(|version| *version > complete));
        }
        for &version in unfinished.iter().rev() {
            let has_none = |object: &&Object| !object.shards.contains_key(&version);
            if responses.values().filter(has_none).count() <= self.disks - self.quorums.write {
                let value = self.restore_value(cx, responses, version)?;
                return Some(NewestVersion::Unfinished(version, value));
            }
            cx.reached("partial_version_skipped"); // Too few disks have this version for it to have been acknowledged.
        }
        if complete == Version::default() {
            return Some(NewestVersion::Absent);
        }
        Some(NewestVersion::Complete(complete, self.restore_value(cx, responses, complete)?))
    }

    /// Reconstructs the value of `version`, or returns `None` if there are too few shards.
    fn restore_value(
        &self,
        cx: &mut Cx,
        responses: &SortedMap<NodeId, Object>,
        version: Version,
    ) -> Option<u64> {
        let shard = |(disk, object): (&NodeId, &Object)| {
            Some((number(*disk), *self.shard_of(object, version)?))
        };
        let shards: Vec<(u8, Shard)> =
            responses.iter().filter_map(shard).take(self.quorums.read).collect();
        if shards.len() < self.quorums.read {
            return None;
        }
        if shards.iter().any(|(disk, _)| usize::from(*disk) >= self.quorums.read) {
            cx.reached("rebuilt_from_parity");
        }
        Some(join(&shards))
    }

    fn shard(&self, value: u64, disk: NodeId) -> Shard {
        shard(&split(value, self.quorums.read), number(disk))
    }

    /// Starts storing a version on the disks.
    fn send(&mut self, cx: &mut Cx, task: OperationId, version: Version, value: u64) {
        if let Some(operation) = self.operation(task) {
            operation.sent = Some((version, value));
            self.send_shards(cx, task);
        }
    }

    /// Sends each disk its shard, unless the disk has acknowledged it.
    fn send_shards(&mut self, cx: &mut Cx, task: OperationId) {
        let Some(operation) = self.operation(task) else { return };
        let (key, stored) = (operation.key, operation.stored.clone());
        let Some((version, value)) = operation.sent else { return };
        let data = split(value, self.quorums.read);
        for disk in cx.peers().into_iter().filter(|disk| !stored.contains(*disk)) {
            cx.send(disk, Message::Store(task, key, version, shard(&data, number(disk))));
        }
        self.store(cx, key, version, shard(&data, number(self.me)));
        self.on_stored(cx, self.me, task, version);
    }

    /// Handles a disk's acknowledgement. The version is complete once a write quorum has stored its shards.
    pub(super) fn on_stored(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        task: OperationId,
        version: Version,
    ) {
        let quorum = self.quorums.write;
        let Some(operation) = self.operation(task) else { return };
        let Some((_, value)) = operation.sent.filter(|(sent, _)| *sent == version) else { return };
        operation.stored.insert(from);
        if operation.stored.len() < quorum {
            return;
        }
        let (key, is_write) = (operation.key, operation.write.is_some());
        self.acknowledged = Some((key, version));
        self.end(cx, task, if is_write { Output::Done } else { Output::Value(value) });
        cx.broadcast(Message::Complete(key, version));
        self.complete(cx, key, version);
    }

    /// Finishes an operation. If a client requested the operation, also sends the reply.
    fn end(&mut self, cx: &mut Cx, task: OperationId, output: Output) {
        match task {
            OperationId::Request(id) => {
                if let Some(operation) = self.operation(task) {
                    operation.output = Some(output);
                }
                cx.reply(id, output);
            }
            OperationId::Heal(key) => drop(self.heals.remove(&key)),
        }
    }
}

/// Returns the index of the shard that `disk` stores.
fn number(disk: NodeId) -> u8 {
    u8::try_from(disk.0).expect("an erasure set has 256 disks at most")
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{GET, PUT, X, node, version};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    const TASK: OperationId = OperationId::Request(request(1));

    /// Builds an object as it would be stored on `disk`. `complete` is the number of the latest completely written
    /// version, and `versions` lists the `(version, value)` pairs for which the disk has a shard.
    fn object(disk: u32, complete: u64, versions: &[(u64, u64)]) -> Object {
        let shard = |value| shard(&split(value, 2), number(NodeId(disk)));
        let shards = versions.iter().map(|&(number, value)| (version(number, 1), shard(value)));
        let complete = if complete > 0 { version(complete, 1) } else { Version::default() };
        Object { complete, shards: shards.collect() }
    }

    fn found(
        node: &mut TestNode<StorageNode>,
        disk: u32,
        complete: u64,
        versions: &[(u64, u64)],
    ) -> Vec<String> {
        node.deliver_message(disk, Message::Found(TASK, object(disk, complete, versions)))
    }

    #[test]
    fn a_write_is_acknowledged_when_a_write_quorum_has_its_shards() {
        let writes = |flaw| {
            let mut node = node(flaw);
            assert_eq!(node.deliver_request(1, PUT), ["-> * Find(Request(c1#1), x)"]);
            let _ = found(&mut node, 1, 0, &[]);
            let _ = found(&mut node, 2, 0, &[]);
            node.deliver_message(1, Message::Stored(TASK, version(1, 0)))
        };
        assert!(writes(None).is_empty(), "two of four disks");
        assert_eq!(writes(Some(Flaw::HalfCountsAsMajority))[0], "=> c1#1 done");
        let mut node = node(None);
        node.deliver_request(1, PUT);
        assert!(found(&mut node, 1, 3, &[(3, 5)]).is_empty(), "two of four disks");
        let sends = found(&mut node, 2, 3, &[(3, 5)]);
        assert_eq!(
            sends[..3],
            ["write Chosen(c1#1, x, 4/n0, 7)", "flush", "-> n1 Store(Request(c1#1), x, 4/n0, 0)"]
        );
        assert!(node.deliver_message(1, Message::Stored(TASK, version(4, 0))).is_empty());
        let again = node.deliver_message(1, Message::Stored(TASK, version(4, 0)));
        assert!(again.is_empty(), "the same disk");
        let done = node.deliver_message(3, Message::Stored(TASK, version(4, 0)));
        assert_eq!(done, ["=> c1#1 done", "-> * Complete(x, 4/n0)", "write Complete(x, 4/n0)"]);
        assert_eq!(node.deliver_request(1, PUT), ["=> c1#1 done"], "a retry");
    }

    #[test]
    fn a_read_needs_shards_of_one_version() {
        let reads = |flaw| {
            let mut node = node(flaw);
            node.deliver_request(1, GET);
            let _ = found(&mut node, 2, 3, &[(3, 5)]);
            found(&mut node, 3, 4, &[(4, 9)])
        };
        assert!(reads(None).is_empty(), "one shard of each");
        let mut node = node(None);
        node.deliver_request(1, GET);
        assert!(found(&mut node, 2, 3, &[(3, 5)]).is_empty(), "one shard");
        assert_eq!(found(&mut node, 3, 3, &[(3, 5)]), ["reached rebuilt_from_parity", "=> c1#1 5"]);
        assert!(reads(Some(Flaw::MixesVersions)).last().is_some_and(|reply| reply != "=> c1#1 9"));
    }

    #[test]
    fn a_read_skips_unacknowledged_versions_and_completes_uncertain_ones() {
        let reads = |flaw, disk_1: &[(u64, u64)], disk_2: &[(u64, u64)]| {
            let mut node = node(flaw);
            let _ = node.deliver_message(1, Message::Store(TASK, X, version(3, 1), Shard(5)));
            let _ = node.deliver_message(1, Message::Complete(X, version(3, 1)));
            node.deliver_request(1, GET);
            let mut effects = found(&mut node, 1, 3, disk_1);
            effects.extend(found(&mut node, 2, 3, disk_2));
            effects
        };
        let unfinished = [(3, 5), (4, 9)];
        let two_lack_it = reads(None, &unfinished, &[(3, 5)]);
        assert_eq!(two_lack_it, ["reached partial_version_skipped", "=> c1#1 5"]);
        let effects = reads(None, &unfinished, &unfinished);
        assert_eq!(effects[0], "reached rebuilt_from_parity", "{effects:?}");
        assert_eq!(effects[1], "reached partial_write_completed", "{effects:?}");
        assert!(!effects.contains(&"=> c1#1 9".into()), "{effects:?}");
        let effects = reads(Some(Flaw::ReadsPartialWrites), &unfinished, &unfinished);
        assert_eq!(effects.last().map(String::as_str), Some("=> c1#1 9"));
    }
}
