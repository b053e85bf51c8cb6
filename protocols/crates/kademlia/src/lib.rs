//! Kademlia, a distributed hash table based on the XOR metric (Maymounkov and Mazières 2002).
//!
//! `README.md`, which `sim list kademlia` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Any node can find a document in `O(log n)` hops, as long as one of the `k` nodes closest to its key holds it. A
//! lookup never returns a document that was not stored. Replicas move as nodes join and fail, so a document is lost
//! only if all its holders fail within one republishing interval.
//!
//! # How it works
//!
//! Nodes and documents have identifiers, and the distance between two identifiers is their XOR. A document is stored on
//! the `k` closest nodes. Each node has a *bucket* of up to `k` contacts for each bit of the distance, so it knows many
//! nearby nodes and a few distant ones.
//!
//! * **Buckets** are ordered by when each contact was last seen. A new contact is appended if there is room, and
//!   otherwise replaces an unresponsive one. Live contacts are never evicted, because nodes with a long uptime are
//!   likely to stay up.
//! * **A lookup** asks the closest known nodes for nodes that are even closer to the target, with up to `alpha`
//!   requests in flight. If that finds no closer node, the lookup queries all of the `k` closest nodes, and ends once
//!   they have replied. Unresponsive nodes are skipped.
//! * **Finding** a document is a lookup that stops at the first node that holds it. With caching enabled, the closest
//!   node that did not have the document receives a temporary copy.
//! * **Republishing**: a node periodically sends each document that it holds to the closest nodes again, unless another
//!   node has just republished that document. When a new node joins, it is immediately sent the documents that it
//!   should hold.
//! * **Joining**: a node looks up its own identifier through a bootstrap node, and then a random identifier in each
//!   bucket. It repeats this periodically.
//!
//! # Differences from the paper
//!
//! * Identifiers have 64 bits, not 160.
//! * Buckets are not split. Instead, a node still adds a contact to a full bucket if it knows fewer than `k` closer
//!   contacts. This ensures that it knows every node in its own subtree of the identifier space.
//! * Documents are content-addressed, as in later systems, so a key never has two values.
//! * Replicas do not expire, and the original publisher does not republish them.
//! * The oldest contact in a full bucket is pinged only if it has not been seen for a whole refresh interval.
//! * A node that has no live contacts tries each of the other nodes in turn, as if it had a list of bootstrap nodes.
//!   Every node also contacts one bootstrap node at each refresh, so that the network merges again after a partition.

mod checks;
mod config;
mod documents;
mod flaw;
mod highlight;
mod lookup;
mod quantities;
mod renames;
mod rules;
mod subject;
mod table;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_protocol_parts::prelude::*;

use self::documents::{DocumentCopies, PendingStore};
use self::table::InsertOutcome;

pub use self::checks::{
    ClosestNodePlacement, DocumentAvailability, FullReplication, LookupCompleteness,
    NoLiveContactEviction, WellFormedBuckets,
};
pub use self::config::Config;
pub use self::documents::DocumentCopy;
pub use self::flaw::Flaw;
pub use self::lookup::{Lookup, LookupCandidate, LookupPurpose, QueryState};
pub use self::subject::KademliaSubject;
pub use self::table::{Bucket, BucketEntry, RoutingTable};
pub use self::wire::{Contact, Document, KademliaId, Message, OperationId, Reply, Request, Timer};

sim_protocol_parts::engine!(KademliaSubject);

type Cx = Context<KademliaNode>;

/// A node of the Kademlia distributed hash table.
#[derive(Clone, Debug)]
pub struct KademliaNode {
    me: Contact,
    config: Config,
    table: RoutingTable,
    copies: DocumentCopies,
    /// Whether the node has joined the network.
    is_joined: bool,
    /// The number of attempts to join so far.
    attempts: u32,
    /// The lookups in progress.
    lookups: SortedMap<OperationId, Lookup>,
    pending_stores: SortedMap<OperationId, PendingStore>,
    /// The most recently assigned operation number.
    last: OperationId,
    /// The lookups that ended in the latest step, recorded for the checkers.
    ended: Vec<Lookup>,
    /// The document that the node began to replicate in the latest step, recorded for the checkers.
    new_replica: Option<Document>,
    /// The hop count of each lookup made for a client.
    hops: Vec<u32>,
}

impl KademliaNode {
    /// Returns the node's routing table.
    #[must_use]
    pub const fn table(&self) -> &RoutingTable {
        &self.table
    }

    /// Returns the replicas and cached copies that the node holds.
    #[must_use]
    pub const fn copies(&self) -> &DocumentCopies {
        &self.copies
    }

    const fn number(&mut self) -> OperationId {
        self.last = OperationId(self.last.0 + 1);
        self.last
    }

    /// Clears the fields that tell the checkers what happened during a step. Called at the start of each step.
    fn begin_step(&mut self) {
        self.ended.clear();
        self.new_replica = None;
        self.table.removed = None;
    }

    /// Updates the routing table after a message from `node`.
    fn note_sender(&mut self, cx: &mut Cx, node: NodeId) {
        match self.table.record_contact(node.into(), cx.now()) {
            InsertOutcome::Unchanged => {}
            InsertOutcome::New => self.on_new_contact(cx, node.into()),
            InsertOutcome::Ping(first, index) => {
                cx.reached("pinged");
                cx.send(first, Message::Ping);
                cx.set_timer(Timer::Ping(index), self.config.timeout);
            }
        }
        if self.table.removed.is_some() {
            cx.reached("contact_evicted");
        }
    }

    /// Returns the next bootstrap node, cycling through all peers.
    fn bootstrap_node(&mut self, cx: &Cx) -> Option<Contact> {
        let peers = cx.peers();
        let attempt = self.attempts as usize;
        self.attempts += 1;
        (!peers.is_empty()).then(|| peers.get(attempt % peers.len()).into())
    }

    fn join(&mut self, cx: &mut Cx) {
        cx.set_timer(Timer::Join, self.config.refresh);
        self.look_up_self(cx);
    }

    /// Refreshes the buckets after the node has looked up its own identifier. `others` is the number of nodes that
    /// replied.
    fn on_joined(&mut self, cx: &mut Cx, others: usize) {
        if others < self.config.k().min(cx.peers().len()) {
            // Too few nodes replied, which suggests that this node has joined a group that is cut off from the rest of
            // the network. Try the next bootstrap node, after a delay that grows with each attempt.
            let pause = self.config.timeout.as_nanos().saturating_mul(self.attempts.into());
            cx.set_timer(Timer::Join, Duration::from_nanos(pause).min(self.config.refresh));
        }
        if others == 0 && !cx.peers().is_empty() {
            return;
        }
        self.is_joined = true;
        for index in self.table.outdated(cx.now()) {
            let somewhere = 1 << index | cx.choose(1 << index);
            self.look_up(cx, KademliaId(self.me.id.0 ^ somewhere), LookupPurpose::Refresh);
        }
    }
}

impl Protocol for KademliaNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let me = Contact::from(me);
        Self {
            me,
            config,
            table: RoutingTable::new(me.id, config),
            copies: BTreeMap::new(),
            is_joined: false,
            attempts: 0,
            lookups: SortedMap::new(),
            pending_stores: SortedMap::new(),
            last: OperationId(0),
            ended: Vec::new(),
            new_replica: None,
            hops: Vec::new(),
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        // Derive operation IDs from the clock, so that they exceed any that were used before a crash.
        self.last = OperationId(cx.now().as_nanos());
        if self.config.prefilled_buckets {
            let others = cx.peers().into_iter().map(Contact::from).collect();
            let order = cx.choose(u64::MAX);
            self.table.populate(others, order, cx.now());
            self.is_joined = true;
            cx.set_timer(Timer::Join, self.config.refresh);
        } else {
            cx.set_timer(Timer::Join, self.config.join_delay);
        }
        cx.set_timer(Timer::Republish, Duration::ZERO..=self.config.republish);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        self.begin_step();
        if !self.is_joined {
            return cx.redirect(id, None);
        }
        match request {
            Request::Store(document) => {
                self.look_up(cx, document.into(), LookupPurpose::Store(Some(id), document));
            }
            Request::Find(document) => match self.local_copy(document, cx.now()) {
                Some(document) => cx.reply(id, Reply::Found(document)),
                None => self.look_up(cx, document.into(), LookupPurpose::Find(id, document)),
            },
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        self.begin_step();
        self.note_sender(cx, from);
        // Exclude the sender from the list of closest nodes in the reply. The list has a limited size, so including the
        // sender would displace a contact that could be useful to it.
        let closest = |to| self.table.closest_except(from, to, self.config.k()).into();
        match message {
            Message::FindNode(number, to) => cx.send(from, Message::Nodes(number, closest(to))),
            Message::FindValue(number, document) => {
                let answer = match self.local_copy(document, cx.now()) {
                    Some(document) => Message::Value(number, document),
                    None => Message::Nodes(number, closest(document.into())),
                };
                cx.send(from, answer);
            }
            Message::Nodes(number, contacts) => self.on_nodes(cx, from, number, &contacts),
            Message::Value(number, document) => self.on_value(cx, from, number, document),
            Message::Store(number, document) => self.on_store(cx, from, number, document),
            Message::Stored(number, _) => self.on_stored(cx, from, number),
            Message::Cache(document) => self.on_cache(cx, document),
            Message::Ping => cx.send(from, Message::Pong),
            Message::Pong => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        self.begin_step();
        match timer {
            Timer::Join => self.join(cx),
            Timer::Lookup(number) => self.on_lookup_timeout(cx, number),
            Timer::Store(number) => self.finish_store(cx, number),
            Timer::Ping(index) => {
                if let Some(newcomer) = self.table.on_ping_timeout(index) {
                    cx.reached("contact_evicted");
                    self.hand_over(cx, newcomer);
                }
            }
            Timer::Republish => self.republish(cx),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
