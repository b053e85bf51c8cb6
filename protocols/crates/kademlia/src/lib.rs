//! A distributed hash table with the exclusive or as its metric: Kademlia (Maymounkov and Mazières 2002).
//!
//! # Guarantees
//!
//! Any node finds a document in `O(log n)` hops while one of the `k` nodes that are closest to its key has it, and returns
//! none that was not stored. Replicas move to other nodes when some join or die: a document is lost only if all that have
//! it die between two times of republishing.
//!
//! # How it works
//!
//! Nodes and documents have identifiers. Their distance is the exclusive or, read as a number, and a document is stored on
//! the `k` nodes that are closest to it. Each node has a *bucket* of up to `k` contacts for each bit of the distance, so it
//! knows many close nodes, and a few that are far away.
//!
//! * **Buckets** are in the order in which contacts were last seen. A new one is added at the end while there is room.
//!   Otherwise it replaces one that has left a request unanswered; live contacts stay, for nodes that were up for long are
//!   likely to stay up.
//! * **A lookup** asks the closest nodes that it has heard of for closer ones, `alpha` at a time, and all of the `k`
//!   closest if that makes no progress. It ends when those have answered. Nodes that are silent do not count.
//! * **Finding** a document is a lookup that ends with the first node which has it. With a cache, the closest node that did
//!   not have it gets a copy for some time.
//! * **Republishing**: a node that has a replica stores it anew, unless another one has done so. A new node gets its
//!   documents at once.
//! * **Joining**: a node looks up itself through one node that it knows, and then some identifier for each bucket. It does
//!   so again from time to time.
//!
//! # Assumptions
//!
//! No node is Byzantine. Messages are lost, delayed, duplicated and reordered. A node that crashes loses everything but
//! its identifier.
//!
//! # Differences from the paper
//!
//! * Identifiers have 64 bits, not 160.
//! * Buckets are not split. One that is full still takes a contact while fewer than `k` others are closer, so that a node
//!   knows all others in its subtree.
//! * A document is its own value, and its hash is the key, as in later systems. So a key never has two values.
//! * Replicas do not expire, and their publisher has no part in republishing them.
//! * If a bucket is full, its first contact is pinged only if it was not seen for the time of a refresh.
//! * A node that knows no live one tries the others in turn, as if it had a list of them. It also tries one of them at each
//!   refresh, so that two networks which a partition has left become one.
//!
//! # Read first
//!
//! Petar Maymounkov and David Mazières, *Kademlia: A Peer-to-peer Information System Based on the XOR Metric* (IPTPS 2002),
//! §2. Xing Shi Cai and Luc Devroye, *A Probabilistic Analysis of Kademlia Networks* (ISAAC 2013), for the number of hops.

mod checks;
mod config;
mod documents;
mod figures;
pub mod flaw;
mod lookup;
mod released;
mod rules;
mod subject;
mod table;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::prelude::*;

use self::documents::{Copies, Storing};
use self::table::Seeing;

pub use self::checks::{
    BucketsInOrder, ClosestAreAsked, Found, LiveAreKept, Replicated, StoredAtClosest,
};
pub use self::config::Config;
pub use self::documents::Copy;
pub use self::lookup::{Heard, Lookup, Progress, Purpose};
pub use self::released::Flaw;
pub use self::subject::DistributedHashTable;
pub use self::table::{Bucket, Seen, Table};
pub use self::wire::{Contact, Document, Id, Message, Number, Reply, Request, Timer};

sim_protocol_parts::engine!(DistributedHashTable);

type Cx = Context<Kademlia>;

/// A node of the hash table.
#[derive(Clone, Debug)]
pub struct Kademlia {
    me: Contact,
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    table: Table,
    copies: Copies,
    /// Whether it has found other nodes.
    is_joined: bool,
    /// How often it has tried to join.
    attempts: u32,
    /// The lookups that go on.
    lookups: BTreeMap<Number, Lookup>,
    storing: BTreeMap<Number, Storing>,
    /// The last number of a lookup.
    last: Number,
    /// The lookups that ended in its last step.
    ended: Vec<Lookup>,
    /// The replica that it got in its last step.
    new_replica: Option<Document>,
    /// The hops of the lookups for clients.
    hops: Vec<u32>,
}

impl Kademlia {
    /// The routing table.
    #[must_use]
    pub const fn table(&self) -> &Table {
        &self.table
    }

    /// The copies that it has.
    #[must_use]
    pub const fn copies(&self) -> &Copies {
        &self.copies
    }

    const fn number(&mut self) -> Number {
        self.last = Number(self.last.0 + 1);
        self.last
    }

    /// A step begins.
    fn begins(&mut self) {
        self.ended.clear();
        self.new_replica = None;
        self.table.removed = None;
    }

    /// A message of another node has arrived.
    fn sees(&mut self, cx: &mut Cx, node: NodeId) {
        match self.table.see(node.into(), cx.now()) {
            Seeing::NoNews => {}
            Seeing::New => self.welcome(cx, node.into()),
            Seeing::Ping(first, place) => {
                cx.reached("pinged");
                cx.send(first, Message::Ping);
                cx.set_timer(Timer::Ping(place), self.config.patience);
            }
        }
        if self.table.removed.is_some() {
            cx.reached("replaced");
        }
    }

    /// The node through which this one joins: the first one, or else the next.
    fn known_node(&mut self, cx: &Cx) -> Option<Contact> {
        let peers = cx.peers();
        let attempt = self.attempts as usize;
        self.attempts += 1;
        (!peers.is_empty()).then(|| peers.get(attempt % peers.len()).into())
    }

    fn join(&mut self, cx: &mut Cx) {
        cx.set_timer(Timer::Join, self.config.refresh);
        self.introduce_itself(cx);
    }

    /// The lookup of the node itself is over, and so many others have answered. It goes on with the buckets.
    fn on_joined(&mut self, cx: &mut Cx, others: usize) {
        if others < self.config.k().min(cx.peers().len()) {
            // There may be more that none of these knows. It tries the next node soon, and then less and less often.
            let pause = self.config.patience.as_nanos().saturating_mul(self.attempts.into());
            cx.set_timer(Timer::Join, Duration::from_nanos(pause).min(self.config.refresh));
        }
        if others == 0 && !cx.peers().is_empty() {
            return;
        }
        self.is_joined = true;
        for place in self.table.outdated(cx.now()) {
            let somewhere = 1 << place | cx.choose(1 << place);
            self.look_up(cx, Id(self.me.id.0 ^ somewhere), Purpose::Refresh);
        }
    }
}

impl Protocol for Kademlia {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        let me = Contact::from(me);
        Self {
            me,
            config,
            flaw,
            table: Table::new(me.id, config, flaw),
            copies: BTreeMap::new(),
            is_joined: false,
            attempts: 0,
            lookups: BTreeMap::new(),
            storing: BTreeMap::new(),
            last: Number(0),
            ended: Vec::new(),
            new_replica: None,
            hops: Vec::new(),
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        // Above the numbers that it used before a crash.
        self.last = Number(cx.now().as_nanos());
        if self.config.settled {
            let others = cx.peers().into_iter().map(Contact::from).collect();
            let order = cx.choose(u64::MAX);
            self.table.settle(others, order, cx.now());
            self.is_joined = true;
            cx.set_timer(Timer::Join, self.config.refresh);
        } else {
            cx.set_timer(Timer::Join, self.config.join);
        }
        cx.set_timer(Timer::Republish, Duration::ZERO..=self.config.republish);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        self.begins();
        if !self.is_joined {
            return cx.redirect(id, None);
        }
        match request {
            Request::Store(document) => {
                self.look_up(cx, document.into(), Purpose::Store(Some(id), document));
            }
            Request::Find(document) => match self.look(document, cx.now()) {
                Some(document) => cx.reply(id, Reply::Found(document)),
                None => self.look_up(cx, document.into(), Purpose::Find(id, document)),
            },
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        self.begins();
        self.sees(cx, from);
        // The asking node knows itself. It would take the place of a contact that it may lack.
        let closest = |to| self.table.closest_but(from, to, self.config.k()).into();
        match message {
            Message::FindNode(number, to) => cx.send(from, Message::Nodes(number, closest(to))),
            Message::FindValue(number, document) => {
                let answer = match self.look(document, cx.now()) {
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
        self.begins();
        match timer {
            Timer::Join => self.join(cx),
            Timer::Lookup(number) => self.on_patience(cx, number),
            Timer::Store(number) => self.on_store_over(cx, number),
            Timer::Ping(place) => {
                if let Some(newcomer) = self.table.pinged(place) {
                    cx.reached("replaced");
                    self.hand_over(cx, newcomer);
                }
            }
            Timer::Republish => self.republish(cx),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
