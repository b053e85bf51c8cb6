//! A standalone consistent hash ring, based on MD5, with support for virtual nodes and weighted servers. It computes
//! which servers a key belongs to, but stores no data.
//!
//! `README.md`, which `sim list consistent_hashing` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Each key is assigned to `replicas` distinct servers, or to all servers if there are fewer. Adding or removing a
//! server never moves a key between two other servers. Each change is executed once and survives a restart. The ring
//! depends only on the servers' names and weights, so an implementation in any language gives the same results.
//!
//! # How it works
//!
//! A server of weight 1 has 150 *virtual nodes*, whose positions the README specifies. A key's replicas are the first
//! distinct servers clockwise from its position.
//!
//! The first node, the *keeper*, stores the ring and writes each change to disk.
//!
//! # Differences from the paper
//!
//! * The paper assigns a key to the nearest point on the ring in either direction, and does not replicate it. This
//!   implementation follows Dynamo in searching clockwise instead.

mod checks;
mod flaw;
mod highlight;
mod renames;
mod ring;
mod rules;
mod subject;
mod usage;
mod wire;

use std::num::{NonZeroU16, NonZeroUsize};

use sim_protocol_parts::prelude::*;

pub use self::checks::{
    AccurateMovedKeyCount, AtMostOnceMembershipChanges, DistinctReplicas, MembershipDurability,
    MinimalKeyMovement,
};
pub use self::flaw::Flaw;
use self::ring::HashRing;
pub use self::subject::ConsistentHashingSubject;
pub use self::wire::{Record, Reply, Request, Weight};
use sim_protocol_parts::sessions::Sessions;

sim_protocol_parts::engine!(ConsistentHashingSubject);

/// The first node, which stores the ring. All other nodes redirect requests to it.
pub const KEEPER: NodeId = NodeId(0);

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of virtual nodes for a server of weight 1.
    pub virtual_nodes: NonZeroU16,
    /// The number of servers to which each key is assigned.
    pub replicas: NonZeroUsize,
    /// The number of sample keys (`key_0`, `key_1`, …) used to measure key distribution and movement.
    pub keys: u32,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            virtual_nodes: NonZeroU16::new(150).expect("the default is non-zero"),
            replicas: NonZeroUsize::new(3).expect("the default is non-zero"),
            keys: 10_000,
            flaw: None,
        }
    }
}

/// A node that stores the ring. Only the first node's ring is used.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RingManager {
    me: NodeId,
    ring: Rc<HashRing>,
    /// The reply to each client's most recent change request. A retry gets this saved reply, so that a retried `add`
    /// does not fail with `exists`.
    sessions: Sessions<Reply>,
}

impl RingManager {
    /// Executes a request that is not a retry.
    fn serve(&mut self, id: RequestId, request: &Request) -> Reply {
        let mut servers = self.ring.servers().clone();
        let refusal = match request {
            Request::Add(server, weight) => {
                servers.insert(server.as_str().into(), *weight).map(|_| Reply::Exists)
            }
            Request::Remove(server) => {
                servers.remove(server.as_str()).is_none().then_some(Reply::Unknown)
            }
            Request::Replicas(key) => return self.ring.replicas_of(key),
            Request::Distribution => return self.ring.distribution(),
        };
        let reply = refusal.unwrap_or_else(|| {
            let next = self.ring.with(servers);
            let affected = self.ring.affected_by(&next);
            self.ring = Rc::new(next);
            Reply::Affects(affected)
        });
        self.sessions.remember(id, reply.clone());
        reply
    }
}

impl Protocol for RingManager {
    type Config = Config;
    type Message = Never;
    type Timer = Never;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let keys = if me == KEEPER { config.keys } else { 0 };
        let ring = Rc::new(HashRing::new(Config { keys, ..config }));
        Self { me, ring, sessions: Sessions::default() }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for Record(id, request) in found.records() {
            self.serve(id, &request);
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        if self.me != KEEPER {
            return cx.redirect(id, Some(KEEPER));
        }
        if self.is_retry(id) {
            return self
                .sessions
                .output(id)
                .into_iter()
                .for_each(|reply| cx.reply(id, reply.clone()));
        }
        let reply = self.serve(id, &request);
        match (&request, &reply) {
            (Request::Add(..), Reply::Affects(_)) => cx.reached("server_added"),
            (Request::Remove(_), Reply::Affects(_)) => cx.reached("server_removed"),
            _ => {}
        }
        if self.sessions.is_past(id) {
            self.persist(cx, Record(id, request));
        }
        cx.reply(id, reply);
    }

    fn role(&self) -> &'static str {
        if self.me == KEEPER { "keeper" } else { "spare" }
    }
}
