//! The keys that a node serves, while the ring changes.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::Places;

use super::flaw::Flaw;
use super::{Change, Record, Ring};

/// A node's view of the ring: the owner of each key, and the transfers that are not complete.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Place {
    me: NodeId,
    pub(super) change: Change,
    /// The positions on the old ring and on the new one.
    tables: [Rc<Places>; 2],
    /// The nodes whose parcel has not arrived.
    pub(super) awaited: NodeSet,
    /// The nodes that are gone for good, and send no parcel.
    lost: NodeSet,
    pub(super) flaw: Option<Flaw>,
}

impl Place {
    pub(super) fn new(me: NodeId, ring: Ring, flaw: Option<Flaw>) -> Self {
        let table = Rc::new(ring.table());
        let (tables, change) = ([table.clone(), table], Change { before: ring.clone(), now: ring });
        Self { me, change, tables, awaited: NodeSet::new(), lost: NodeSet::new(), flaw }
    }

    /// The number of the ring that it knows.
    #[must_use]
    pub const fn ring(&self) -> u64 {
        self.change.now.number
    }

    /// Whether it is on the ring.
    #[must_use]
    pub fn is_member(&self) -> bool {
        self.change.now.members.contains(self.me)
    }

    /// The nodes whose parcel has not arrived.
    #[must_use]
    pub const fn awaited(&self) -> &NodeSet {
        &self.awaited
    }

    /// Takes in a record from the disk.
    pub(super) fn restore(&mut self, record: &Record) {
        match record {
            Record::Ring(change) => match change.lost() {
                Some(lost) => drop(self.lose(&lost)),
                None => drop(self.enter(change.clone())),
            },
            Record::Parcel { from, .. } => drop(self.receive(*from)),
            Record::Entry { .. } | Record::Received(_) => {}
        }
    }

    /// Enters a new ring. Returns the nodes that must receive a parcel.
    pub(super) fn enter(&mut self, change: Change) -> NodeSet {
        let others = |ring: &Ring| -> NodeSet {
            ring.members.iter().filter(|node| *node != self.me).collect()
        };
        let is_in = |ring: &Ring| ring.members.contains(self.me);
        self.awaited = if is_in(&change.now) { others(&change.before) } else { NodeSet::new() };
        let owed = if is_in(&change.before) { others(&change.now) } else { NodeSet::new() };
        self.tables = [&change.before, &change.now].map(|ring| Rc::new(ring.table()));
        self.lost.clear();
        self.change = change;
        owed
    }

    /// Notes that nodes are gone for good. Returns whether that is news.
    pub(super) fn lose(&mut self, lost: &NodeSet) -> bool {
        let is_news = lost.overlap(&self.lost) < lost.len();
        self.lost.extend(lost);
        for node in lost.iter() {
            self.awaited.remove(node);
        }
        is_news
    }

    /// Notes the parcel of a node. Returns whether it was awaited.
    pub(super) fn receive(&mut self, from: NodeId) -> bool {
        self.awaited.remove(from)
    }

    /// The owner of a key.
    #[must_use]
    pub fn owner(&self, key: Key) -> Option<NodeId> {
        self.owner_on(&self.change.now, &self.tables[1], key)
    }

    /// Whether this node serves a key: it owns it, and has received it if another node owned it
    /// before.
    #[must_use]
    pub fn answers_for(&self, key: Key) -> bool {
        self.owner(key) == Some(self.me) && self.may_serve(key)
    }

    /// Whether another node may still have a key.
    pub(super) fn is_awaited(&self, key: Key) -> bool {
        let before = self.owner_on(&self.change.before, &self.tables[0], key);
        before.is_some_and(|before| match self.lost.contains(before) {
            // Its owner may have been lost before it received the key.
            true => !self.awaited.is_empty(),
            false => self.awaited.contains(before),
        })
    }
}
