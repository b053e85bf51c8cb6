//! Consistent hashing by itself: a ring with virtual nodes, weights and MD5, which says where keys are and stores none.
//!
//! # Guarantees
//!
//! Each key has as many different servers as there are to be replicas, or all servers. When a server is added or removed, no
//! copy moves between two others. A change is executed once, and survives a restart. The ring depends on the names and
//! weights of its servers alone, so a program in any language finds the same figures.
//!
//! # How it works
//!
//! The place of a text is its MD5 digest, read as a big-endian number. A server of weight 1 has 150 *virtual nodes*, at the
//! places of `NAME:vnode0`, `NAME:vnode1`, … The replicas of a key are the first different servers from its place on,
//! clockwise. The keys `key_0`, `key_1`, … are the sample for which copies and moves are counted.
//!
//! The first node keeps the ring, and writes each change to its disk. Servers are names on that ring, and no nodes of the
//! cluster: the replicated ring of Dynamo and the sharded store move the data too.
//!
//! # Assumptions
//!
//! The keeper crashes and restarts with its disk; requests are lost and retried.
//!
//! # Differences from the paper
//!
//! * There a key goes to the nearest point in either direction, and has no replicas. The clockwise search is Dynamo's.
//!
//! # Read first
//!
//! David Karger et al., *Consistent Hashing and Random Trees* (STOC 1997), §4. Giuseppe DeCandia et al., *Dynamo* (SOSP
//! 2007), §4.2 and §4.3.

mod checks;
mod flaw;
mod ring;
mod rules;
mod subject;
mod wire;

use std::num::{NonZeroU16, NonZeroUsize};

use sim_protocol_parts::prelude::*;

pub use self::checks::{
    ChangesAreKept, ChangesOnce, CountsTheAffected, MovesLittle, ReplicasDiffer,
};
pub use self::flaw::Flaw;
use self::ring::Ring;
pub use self::subject::ConsistentHashing;
pub use self::wire::{Record, Reply, Request, Weight};
use sim_protocol_parts::sessions::Sessions;

sim_protocol_parts::engine!(ConsistentHashing);

/// The node that keeps the ring: the first one. All others redirect to it.
pub const KEEPER: NodeId = NodeId(0);

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of virtual nodes of a server with weight 1.
    pub virtual_nodes: NonZeroU16,
    /// The number of servers of each key.
    pub replicas: NonZeroUsize,
    /// The number of keys in the sample: `key_0`, `key_1`, …
    pub keys: u32,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            virtual_nodes: NonZeroU16::new(150).expect("not zero"),
            replicas: NonZeroUsize::new(3).expect("not zero"),
            keys: 10_000,
            flaw: None,
        }
    }
}

/// A node. Only the ring of the first one is used.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Keeper {
    me: NodeId,
    ring: Rc<Ring>,
    /// The reply to the last change of each client, so that a retry does not find its own server.
    sessions: Sessions<Reply>,
}

impl Keeper {
    /// Serves a request that is no retry.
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

impl Protocol for Keeper {
    type Config = Config;
    type Message = Never;
    type Timer = Never;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let keys = if me == KEEPER { config.keys } else { 0 };
        let ring = Rc::new(Ring::new(Config { keys, ..config }));
        Self { me, ring, sessions: Sessions::default() }
    }

    fn restore(&mut self, found: Recovered<Record>) {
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
            return self.sessions.output(id).into_iter().for_each(|it| cx.reply(id, it.clone()));
        }
        let reply = self.serve(id, &request);
        match (&request, &reply) {
            (Request::Add(..), Reply::Affects(_)) => cx.reached("added"),
            (Request::Remove(_), Reply::Affects(_)) => cx.reached("removed"),
            _ => {}
        }
        if self.sessions.is_past(id) {
            self.keep(cx, Record(id, request));
        }
        cx.reply(id, reply);
    }

    fn role(&self) -> &'static str {
        if self.me == KEEPER { "keeper" } else { "spare" }
    }
}
