//! The coordinator: it reads from a majority of the replicas or from the database, and tells the replicas what is new.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use super::{CacheNode, Cx, DATABASE, Lease, Leases, Level, Message, Row};

/// The copy of a replica, or a lease if it has none.
pub(super) type Copied = Result<Row, Lease>;

/// A request that this node coordinates.
#[derive(Clone, Debug)]
pub(super) struct Operation {
    id: RequestId,
    command: Command,
    /// The answers of the replicas to a read.
    copies: BTreeMap<NodeId, Copied>,
    /// The row that the database has sent.
    row: Option<Row>,
    /// The replicas that have nothing older.
    acks: NodeSet,
}

impl CacheNode {
    /// Begins a request. A retry begins it anew: the database executes a write only once.
    pub(super) fn coordinate(&mut self, cx: &mut Cx, id: RequestId, command: Command) {
        if self.open.get(&id.client).is_some_and(|operation| operation.id.number > id.number) {
            return; // A delayed duplicate: its client has sent a later request.
        }
        let (copies, acks) = (BTreeMap::new(), NodeSet::new());
        self.open.insert(id.client, Operation { id, command, copies, row: None, acks });
        match command {
            Command::Get { key } => self.read(cx, id, key),
            Command::Put { .. } | Command::Delete { .. } => self.write(cx, id, command),
            Command::CompareAndSet { .. } => cx.redirect(id, None),
        }
    }

    fn operation(&mut self, id: RequestId) -> Option<&mut Operation> {
        self.open.get_mut(&id.client).filter(|operation| operation.id == id)
    }

    /// Begins a read. At the eventual level a replica needs no other one.
    pub(super) fn ask_replicas(&mut self, cx: &mut Cx, id: RequestId, key: Key) {
        let mut replicas = self.replicas(key);
        if self.config.level == Level::Eventual && replicas.contains(&self.me) {
            replicas = vec![self.me];
        }
        for replica in replicas {
            self.pass(cx, replica, Message::Get(id, key));
        }
    }

    /// A replica reports its copy, or a lease. The read is a hit if a quorum has the same version.
    pub(super) fn on_copy(&mut self, cx: &mut Cx, from: NodeId, id: RequestId, copy: Copied) {
        let Some(operation) = self.operation(id) else { return };
        operation.copies.insert(from, copy);
        let (key, copies) = (operation.command.key(), operation.copies.clone());
        if !self.is_quorum(key, copies.len()) {
            return;
        }
        if let Some(row) = self.hit(&copies) {
            cx.reached("hit");
            self.statistics.hits += 1;
            return self.reply(cx, id, row);
        }
        let leases = copies.into_iter().filter_map(|(node, copy)| Some((node, copy.err()?)));
        cx.send(DATABASE, Message::Read(id, key, Rc::new(leases.collect())));
    }

    /// The database has answered. Fills the replicas that gave a lease, and invalidates older copies of the others.
    pub(super) fn on_row(&mut self, cx: &mut Cx, id: RequestId, row: Row, leases: &Leases) {
        let open = self.operation(id).filter(|operation| operation.row.is_none());
        let Some(command) = open.map(|operation| operation.command) else { return };
        let (key, is_read) = (command.key(), command.is_read());
        let row = self.numbered(row, key, is_read);
        if let Some(operation) = self.operation(id) {
            operation.row = Some(row);
        }
        if !self.waits(is_read) {
            self.reply(cx, id, row);
        }
        for replica in self.hear_of(key, is_read) {
            let message = match leases.get(&replica) {
                Some(&lease) => Message::Fill(id, key, row, lease),
                None => Message::Invalidate(id, key, row.version),
            };
            self.pass(cx, replica, message);
        }
    }

    /// A replica has nothing older than a version. The client gets its reply when a majority says so.
    pub(super) fn on_ack(&mut self, cx: &mut Cx, from: NodeId, id: RequestId, version: u64) {
        let Some(operation) = self.operation(id) else { return };
        let Some(row) = operation.row.filter(|row| row.version == version) else { return };
        operation.acks.insert(from);
        let (key, acks) = (operation.command.key(), operation.acks.len());
        if acks >= self.quorum(key) {
            self.reply(cx, id, row);
        }
    }

    /// Ends a request.
    pub(super) fn reply(&mut self, cx: &mut Cx, id: RequestId, row: Row) {
        let Some(operation) = self.open.remove(&id.client) else { return };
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

    /// A node that has a copy, and coordinates a read.
    fn reads(flaw: Option<Flaw>) -> Node {
        let mut node = node(1, flaw);
        node.hears(2, Message::Get(request(9), X));
        node.hears(2, Message::Fill(request(9), X, row(1, 7), Lease(1)));
        let mut asks = node.asked(1, GET);
        asks.sort();
        assert_eq!(asks, ["-> n2 Get(c1#1, x)", "-> n3 Get(c1#1, x)"]);
        node
    }

    #[test]
    fn a_read_is_a_hit_if_a_majority_has_the_same_version() {
        let hit = |copy| reads(None).hears(2, Message::Hit(request(1), copy));
        assert_eq!(hit(row(1, 7)), ["reached hit", "=> c1#1 7"]);
        assert_eq!(hit(row(2, 8)), ["-> n0 Read(c1#1, x, {})"]);
        let miss = |flaw| reads(flaw).hears(2, Message::Miss(request(1), Lease(5)));
        assert_eq!(miss(None), ["-> n0 Read(c1#1, x, {n2: Lease(5)})"]);
        assert_eq!(miss(Some(Flaw::IgnoresMisses)), ["reached hit", "=> c1#1 7"]);
    }

    #[test]
    fn a_read_of_the_database_is_answered_when_a_majority_has_nothing_older() {
        let mut node = reads(None);
        let leases = Rc::new(BTreeMap::from([(NodeId(2), Lease(5))]));
        let mut tells = node.hears(0, Message::Row(request(1), X, row(2, 8), leases));
        tells.sort();
        let fill = "-> n2 Fill(c1#1, x, 8 (version 2), Lease(5))";
        assert_eq!(tells, [fill, "-> n3 Invalidate(c1#1, x, 2)", "reached invalidated"]);
        assert!(node.hears(3, Message::Ack(request(1), X, 1)).is_empty(), "another version");
        assert_eq!(node.hears(3, Message::Ack(request(1), X, 2)), ["=> c1#1 8"]);
    }

    #[test]
    fn a_write_is_acknowledged_when_a_majority_has_dropped_older_copies() {
        let writes = |flaw| {
            let mut node = node(1, flaw);
            assert_eq!(node.asked(1, PUT), ["-> n0 Write(c1#1, put x 7)"]);
            node.hears(0, Message::Row(request(1), X, row(1, 7), Rc::default()))
        };
        assert_eq!(writes(None).len(), 2, "two invalidations");
        assert_eq!(writes(Some(Flaw::InvalidatesLater))[0], "=> c1#1 done");
        assert_eq!(writes(Some(Flaw::ForgetsToInvalidate)), ["=> c1#1 done"]);
    }
}
