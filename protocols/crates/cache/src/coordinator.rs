//! Coordinates client requests. The coordinator reads a row from a majority of the cache replicas or from the database.
//! It then either stores the row in the replicas or invalidates their copies.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use super::{CacheConsistency, CacheNode, Cx, DATABASE, Lease, Leases, Message, Row};

/// The result of a cache lookup: the cached row on a hit, or a lease on a miss.
pub(super) type LookupResult = Result<Row, Lease>;

/// A request that this node coordinates.
#[derive(Clone, Debug)]
pub(super) struct PendingRequest {
    id: RequestId,
    command: Command,
    /// The response that each replica has sent to the cache lookup. Empty if the request is a write.
    copies: SortedMap<NodeId, LookupResult>,
    /// The row that the database returned for this request, or `None` if it has not replied yet.
    row: Option<Row>,
    /// The replicas that have confirmed that they hold no version older than `row`.
    acks: NodeSet,
}

impl CacheNode {
    /// Starts coordinating a request. A retried request starts from the beginning, which is safe because the database
    /// executes each write only once.
    pub(super) fn coordinate(&mut self, cx: &mut Cx, id: RequestId, command: Command) {
        if self.pending.get(&id.client).is_some_and(|operation| operation.id.number > id.number) {
            return; // Ignore a delayed duplicate of an earlier request.
        }
        let (copies, acks) = (SortedMap::new(), NodeSet::new());
        self.pending.insert(id.client, PendingRequest { id, command, copies, row: None, acks });
        match command {
            Command::Get { key } => self.read(cx, id, key),
            Command::Put { .. } | Command::Delete { .. } => self.write(cx, id, command),
            Command::CompareAndSet { .. } => cx.redirect(id, None),
        }
    }

    fn operation(&mut self, id: RequestId) -> Option<&mut PendingRequest> {
        self.pending.get_mut(&id.client).filter(|operation| operation.id == id)
    }

    /// Sends a read to the key's replicas. With eventual consistency, a coordinator that is itself a replica reads only
    /// its own cache.
    pub(super) fn query_replicas(&mut self, cx: &mut Cx, id: RequestId, key: Key) {
        let replicas = self.replicas(key);
        if self.config.consistency == CacheConsistency::Eventual && replicas.contains(&self.me) {
            return self.send_or_handle(cx, self.me, Message::Get(id, key));
        }
        for &replica in replicas.iter() {
            self.send_or_handle(cx, replica, Message::Get(id, key));
        }
    }

    /// Handles a replica's response to a read. The read counts as a cache hit if a quorum of replicas returns the same
    /// version.
    pub(super) fn on_copy(&mut self, cx: &mut Cx, from: NodeId, id: RequestId, copy: LookupResult) {
        let Some(operation) = self.operation(id) else { return };
        operation.copies.insert(from, copy);
        let key = operation.command.key();
        let copies = &self.pending[&id.client].copies;
        if !self.is_quorum(copies.len()) {
            return;
        }
        if let Some(row) = self.hit(copies) {
            cx.reached("hit");
            self.statistics.hits += 1;
            return self.reply(cx, id, row);
        }
        let leases = copies.iter().filter_map(|(&node, copy)| Some((node, copy.err()?)));
        cx.send(DATABASE, Message::Read(id, key, Rc::new(leases.collect())));
    }

    /// Handles the database's response. The row is stored in each replica that issued a lease for it, and the key is
    /// invalidated on all other replicas.
    pub(super) fn on_row(&mut self, cx: &mut Cx, id: RequestId, row: Row, leases: &Leases) {
        let pending = self.operation(id).filter(|operation| operation.row.is_none());
        let Some(command) = pending.map(|operation| operation.command) else { return };
        let (key, is_read) = (command.key(), command.is_read());
        let row = self.with_version(row, key, is_read);
        if let Some(operation) = self.operation(id) {
            operation.row = Some(row);
        }
        if !self.waits_for_invalidation(is_read) {
            self.reply(cx, id, row);
        }
        for &replica in self.replicas_to_update(key, is_read).iter() {
            let message = match leases.get(&replica) {
                Some(&lease) => Message::Fill(id, key, row, lease),
                None => Message::Invalidate(id, key, row.version),
            };
            self.send_or_handle(cx, replica, message);
        }
    }

    /// Handles a replica's confirmation that it holds nothing older than `version`. Replies to the client once a quorum
    /// has confirmed.
    pub(super) fn on_ack(&mut self, cx: &mut Cx, from: NodeId, id: RequestId, version: u64) {
        let Some(operation) = self.operation(id) else { return };
        let Some(row) = operation.row.filter(|row| row.version == version) else { return };
        operation.acks.insert(from);
        if operation.acks.len() >= self.quorum() {
            self.reply(cx, id, row);
        }
    }

    /// Completes a request and replies to the client.
    pub(super) fn reply(&mut self, cx: &mut Cx, id: RequestId, row: Row) {
        let Some(operation) = self.pending.remove(&id.client) else { return };
        self.statistics.reads += u64::from(operation.command.is_read());
        let found = row.value.map_or(Output::Absent, Output::Value);
        cx.reply(id, if operation.command.is_read() { found } else { Output::Done });
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{GET, Node, PUT, X, node, row};
    use super::*;
    use sim_protocol_parts::testing::request;

    /// Returns a node that has `x` cached and is coordinating a read of it.
    fn reads(flaw: Option<Flaw>) -> Node {
        let mut node = node(1, flaw);
        node.deliver_message(2, Message::Get(request(9), X));
        node.deliver_message(2, Message::Fill(request(9), X, row(1, 7), Lease(1)));
        let mut queries = node.deliver_request(1, GET);
        queries.sort();
        assert_eq!(queries, ["-> n2 Get(c1#1, x)", "-> n3 Get(c1#1, x)"]);
        node
    }

    #[test]
    fn a_read_is_a_hit_if_a_majority_has_the_same_version() {
        let hit = |copy| reads(None).deliver_message(2, Message::Hit(request(1), copy));
        assert_eq!(hit(row(1, 7)), ["reached hit", "=> c1#1 7"]);
        assert_eq!(hit(row(2, 8)), ["-> n0 Read(c1#1, x, {})"]);
        let miss = |flaw| reads(flaw).deliver_message(2, Message::Miss(request(1), Lease(5)));
        assert_eq!(miss(None), ["-> n0 Read(c1#1, x, {n2: Lease(5)})"]);
        assert_eq!(miss(Some(Flaw::ReadIgnoresInvalidatedReplica)), ["reached hit", "=> c1#1 7"]);
    }

    #[test]
    fn a_read_of_the_database_is_answered_when_a_majority_has_nothing_older() {
        let mut node = reads(None);
        let leases = Rc::new(BTreeMap::from([(NodeId(2), Lease(5))]));
        let mut effects = node.deliver_message(0, Message::Row(request(1), X, row(2, 8), leases));
        effects.sort();
        let fill = "-> n2 Fill(c1#1, x, 8 (version 2), Lease(5))";
        assert_eq!(effects, [fill, "-> n3 Invalidate(c1#1, x, 2)", "reached invalidated"]);
        assert!(
            node.deliver_message(3, Message::Ack(request(1), X, 1)).is_empty(),
            "another version"
        );
        assert_eq!(node.deliver_message(3, Message::Ack(request(1), X, 2)), ["=> c1#1 8"]);
    }

    #[test]
    fn a_write_is_acknowledged_when_a_majority_has_dropped_older_copies() {
        let writes = |flaw| {
            let mut node = node(1, flaw);
            assert_eq!(node.deliver_request(1, PUT), ["-> n0 Write(c1#1, put x 7)"]);
            node.deliver_message(0, Message::Row(request(1), X, row(1, 7), Rc::default()))
        };
        assert_eq!(writes(None).len(), 2, "two invalidations");
        assert_eq!(writes(Some(Flaw::AcksBeforeInvalidating))[0], "=> c1#1 done");
        assert_eq!(writes(Some(Flaw::ForgetsToInvalidate)), ["=> c1#1 done"]);
    }
}
