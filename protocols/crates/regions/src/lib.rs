//! A database over several regions: each row has its home in one of them, and copies in the others.
//!
//! # Guarantees
//!
//! * A write is acknowledged when it survives the loss of a region, and then no row is ever without it. An asynchronous
//!   write is acknowledged when its home has it, and may be lost with the home.
//! * Reads and writes at the home are linearizable. A read of a nearby copy gives a value that was the latest at some time
//!   within its bound, or is refused. It shows what its client has written and read.
//! * A transaction over the rows of two homes writes both or none, and no read at a home sees one of them.
//! * Pinned rows are stored in their region only.
//!
//! # How it works
//!
//! Rows with the same home are a *shard*, which has a log. The home appends to it and sends each entry to the replicas in
//! all regions. An entry is committed when a majority has it, and then it changes the rows. A client may ask any node: that
//! one passes the request to the home, or reads its own copy.
//!
//! Heartbeats of the home renew its *lease*: a replica that answers one promises to accept no other home for a second. So a
//! home reads without asking anyone. Each answer has the time by the replica's own clock, and the next heartbeat returns
//! it. Thus the replica knows a time at which its copy was complete, though no two clocks agree.
//!
//! When the lease ends, the other nodes claim the shard in turn, each in a later *epoch* that no other node uses. Where
//! two claims meet, the later epoch wins. The new home needs the promise of a majority, takes over the latest log among
//! theirs, and replicas refuse whatever an earlier home sends. The log is also the map of homes: the first entry of each
//! epoch names the new one.
//!
//! A transaction is a two-phase commit between two homes. Each keeps its part in the log of its shard, so both survive
//! the loss of a region. Transactions lock a row in the order of their requests, so none waits for ever.
//!
//! A busy node gives shards to others, and divides one that is too large for that. An entry in its log says which rows
//! leave it. Where that entry is committed, each replica has the same rows, and begins the new shard with them. The home
//! changes no row that is about to leave.
//!
//! # Assumptions
//!
//! A minority of the nodes is down, with their disks intact, and none is Byzantine. Messages are lost, delayed, duplicated
//! and reordered: clients retry. Clocks may show any time, but run at rates that differ by less than a hundredth.
//!
//! # Differences from the papers
//!
//! * Spanner orders all transactions by synchronized clocks. Here only rows have an order, and transactions only write.
//! * Shards are never united, and a log is never cut short.
//! * The outcome of a transaction is kept for ever.
//!
//! # Read first
//!
//! James Corbett et al., *Spanner: Google's Globally-Distributed Database* (OSDI 2012). Barbara Liskov and James Cowling,
//! *Viewstamped Replication Revisited* (2012), for the epochs. Rebecca Taft et al., *CockroachDB: The Resilient
//! Geo-Distributed SQL Database* (SIGMOD 2020), for reads of nearby copies. *Load-Based
//! Splitting*, in the documentation of CockroachDB, for shards that are divided.

mod balance;
mod checks;
mod config;
mod early;
pub mod flaw;
mod history;
mod home;
mod moving;
mod places;
mod released;
mod replica;
mod rows;
mod rules;
mod serving;
mod session;
mod split;
mod subject;
#[cfg(test)]
mod testing;
mod transactions;
mod wire;

use sim_protocol_parts::prelude::*;

use self::places::Places;

pub use self::checks::{
    Atomic, CommittedIsFinal, LeaseIsExclusive, OneHome, OneShard, Replicated, StaysInRegion,
    Survives,
};
pub use self::config::Config;
pub use self::history::{Linearizable, ReadsItsWrites, WithinBound};
pub use self::home::Home;
pub use self::released::Flaw;
pub use self::replica::Replica;
pub use self::rows::Rows;
pub use self::session::HasSeen;
pub use self::subject::Regions;
pub use self::wire::{
    Ask, Asked, Claim, Entry, Epoch, Message, Part, Record, Reply, Request, Shard, Timer,
    Transaction, Update, Updated, Version, Write,
};

sim_protocol_parts::engine!(Regions);

type Cx = Context<Server>;

/// The time for which a node counts requests.
const SECOND: Duration = Duration::from_secs(1);

/// A node: a replica of some shards, and the home of some of them.
#[derive(Clone, Debug)]
pub struct Server {
    me: NodeId,
    nodes: u32,
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    places: Places,
    /// Where the nodes are, for the invariants. A flaw may ignore it.
    truth: Places,
    replicas: BTreeMap<Shard, Replica>,
    /// It has run before, and may have promised its lease to a home.
    is_restarted: bool,
    /// The write that it acknowledged in its last step.
    acknowledged: Option<(Shard, Version)>,
    /// The shard whose home it was when it read a row in its last step, and the epoch.
    read_in: Option<(Shard, Epoch)>,
    /// The number of requests that it has served as a home.
    served: u64,
    /// The home of each shard, and its requests in the last second.
    loads: BTreeMap<Shard, (NodeId, u64)>,
}

impl Server {
    /// The other replicas of a shard.
    fn others(&self, shard: Shard) -> Vec<NodeId> {
        let all = (0..self.nodes).map(NodeId);
        all.filter(|node| *node != self.me && self.replicates(*node, shard)).collect()
    }

    fn replica(&mut self, shard: Shard) -> &mut Replica {
        self.replicas.get_mut(&shard).expect("this node replicates the shard")
    }

    fn is_home(&self, shard: Shard) -> bool {
        self.replicas.get(&shard).is_some_and(|replica| replica.duty.is_some())
    }

    /// Sends a message to the home of a shard. A node without a copy does not know the home, and tells all replicas.
    fn tell_home(&mut self, cx: &mut Cx, shard: Shard, message: Message) {
        match self.replicas.get(&shard) {
            Some(replica) if replica.duty.is_some() => self.at_home(cx, shard, message),
            Some(replica) => {
                if let Some(home) = replica.home.filter(|home| *home != self.me) {
                    cx.send(home, message);
                }
            }
            None => self.others(shard).iter().for_each(|to| cx.send(*to, message.clone())),
        }
    }

    /// The home handles a message. Without a lease it only keeps requests; all others are sent again.
    fn at_home(&mut self, cx: &mut Cx, shard: Shard, message: Message) {
        match message {
            Message::Ask(asked) => {
                self.note(shard, asked.ask.key());
                self.serve(cx, asked);
            }
            _ if !self.has_lease(shard, cx.now()) => {}
            Message::Prepare(it) => self.prepare(cx, it),
            Message::Prepared(it) => self.decide(cx, it),
            Message::AskOutcome(it) => self.tell_outcome(cx, it),
            Message::Outcome(it, is_committed) => self.finish(cx, it, is_committed),
            _ => {}
        }
    }
}

impl Protocol for Server {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let flaw = released::flaw_of(cluster.mutant(me), cluster.config(me).flaw);
        let truth = Places::new(me, cluster);
        let places = rules::places(&truth, me, cluster, flaw);
        let mut server = Self {
            me,
            nodes: cluster.size(),
            config: *cluster.config(me),
            flaw,
            places,
            truth,
            replicas: BTreeMap::new(),
            is_restarted: false,
            acknowledged: None,
            read_in: None,
            served: 0,
            loads: BTreeMap::new(),
        };
        // At first the home of each shard is the first node of its region.
        for region in 0..server.places.regions() {
            if server.replicates(me, Shard(region)) {
                let home = Some(server.places.first(region));
                let replica = Replica::new(home, Epoch(1), Rows::default());
                server.replicas.insert(Shard(region), replica);
            }
        }
        server
    }

    fn restore(&mut self, found: Recovered<Record>) {
        self.is_restarted = true;
        for record in found.records() {
            match record {
                Record::Promised(shard, epoch) => self.replica(shard).promised = epoch,
                Record::Log(shard, part) => self.replica(shard).take_in(&part),
                Record::Divided(shard, rows) => {
                    self.replicas.insert(shard, Replica::new(None, rows.version.epoch, rows));
                }
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        if self.config.hot < Chance::ALWAYS {
            cx.set_timer(Timer::Balance, SECOND);
        }
        let until = cx.now().saturating_add(self.config.lease);
        for shard in self.replicas.keys().copied().collect::<Vec<_>>() {
            let (me, is_restarted) = (self.me, self.is_restarted);
            let replica = self.replica(shard);
            replica.lease = until;
            if is_restarted {
                replica.home = None;
            } else if replica.home == Some(me) {
                replica.duty = Some(Home::default());
                self.append(cx, shard, Write::Home(me, None), None);
            }
            self.wait_for_turn(cx, shard);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        (self.acknowledged, self.read_in) = (None, None);
        self.ask(cx, id, request);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        (self.acknowledged, self.read_in) = (None, None);
        let shard = match message {
            Message::Ask(Asked { ask, .. }) => self.shard(ask.key()),
            Message::Prepare(it) | Message::Outcome(it, _) => self.shard(it.keys.1),
            Message::Prepared(it) | Message::AskOutcome(it) => self.shard(it.keys.0),
            Message::Answer(id, output, version) => return cx.reply(id, Reply { output, version }),
            Message::Update(shard, update) => return self.on_update(cx, from, shard, &update),
            Message::Updated(shard, answer) => return self.on_updated(cx, from, shard, answer),
            Message::HandOver(shard, epoch, asked) => {
                return self.on_hand_over(cx, shard, epoch, Some(asked));
            }
            Message::TakeOver(shard, epoch) => return self.on_hand_over(cx, shard, epoch, None),
            Message::Load(shard, load) => {
                self.loads.insert(shard, (from, load));
                return;
            }
            Message::Claim(shard, claim) => return self.on_claim(cx, from, shard, claim),
            Message::Promise(shard, epoch, part) => {
                return self.on_promise(cx, from, shard, epoch, part);
            }
        };
        // The sender may not know yet that the shard was divided, and ask the home of the whole.
        let is_new = self.places.home(shard) != shard.0;
        if self.is_home(shard) {
            self.at_home(cx, shard, message);
        } else if is_new && matches!(message, Message::Ask(asked) if asked.by == from) {
            self.tell_home(cx, shard, message);
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        (self.acknowledged, self.read_in) = (None, None);
        if timer == Timer::Balance {
            return self.balance(cx);
        }
        cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        for shard in self.replicas.keys().copied().collect::<Vec<_>>() {
            if self.is_home(shard) {
                self.heartbeat(cx, shard);
                self.continue_transactions(cx, shard);
            }
            self.claim_in_turn(cx, shard);
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        let is_home = self.replicas.values().any(|replica| replica.duty.is_some());
        if is_home { "home" } else { "replica" }
    }
}
