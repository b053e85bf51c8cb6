//! Models one Apache Kafka partition together with its control plane. The model includes the controller quorum (KRaft),
//! partition reassignment, and Kafka's "eligible leader replicas" feature.
//!
//! `README.md`, which `sim list kraft` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! This protocol reuses the brokers from `replicated_log` unchanged, and gives the same guarantee: once a record has
//! been acknowledged, every later leader has it in its log. Failed leaders are replaced as long as a majority of the
//! controllers are up. The partition can be moved to other brokers while it serves clients, even if one of its current
//! brokers is down.
//!
//! # How it works
//!
//! The first few nodes are *controllers*, and the rest are *brokers*. The controllers use Raft to replicate the
//! *metadata*, which lists the partition's replicas, leader and in-sync replicas. The Raft leader is called the
//! *active* controller. It proposes one metadata change at a time, and announces each change once it is committed (see
//! the `controller` module).
//!
//! A *reassignment* moves the partition to other brokers. It first adds the new replicas, which fetch the log like any
//! other follower. Once they are all in sync, the controller starts a new leader epoch without the old replicas, which
//! then delete their logs (see the `broker` module).
//!
//! No records are committed while fewer than `min_insync_replicas` replicas are in sync. A replica that leaves the
//! in-sync set during that time therefore still has every committed record. It remains *eligible* to become leader if
//! all the in-sync replicas are down (see the `rules` module).
//!
//! # Differences from Kafka
//!
//! * The active controller pushes its log to the other controllers, as in the Raft paper, and pushes the metadata to
//!   the brokers. In Kafka, the controllers and brokers fetch this data instead.
//! * Brokers send heartbeats to all controllers, so that a newly elected active controller immediately knows which
//!   brokers are up.
//! * An unresponsive follower stays in the in-sync set until it falls behind and the leader asks for it to be removed.
//! * Brokers flush their records to disk, so a replica is still eligible to become leader after a crash.

mod broker;
mod checks;
mod controller;
mod early;
mod flaw;
mod highlight;
mod host;
mod metadata;
mod renames;
mod rules;
mod subject;
mod usage;
mod wire;

use std::num::{NonZeroU32, NonZeroU64, NonZeroUsize};

use sim_core::check::Aspect;
use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;

pub use self::broker::Broker;
pub use self::checks::{AllReplicasInSync, BrokerInvariant};
pub use self::controller::Controller;
pub use self::flaw::Flaw;
pub use self::metadata::{Metadata, MetadataChange, PartitionState};
pub use self::subject::KraftSubject;
pub use self::wire::{Message, Record, Reply, Request, Timer};

sim_protocol_parts::engine!(KraftSubject);

/// A node's settings. `controllers`, `replicas` and `min_insync_replicas` are taken from the first node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How many nodes, counting from the first, are controllers.
    pub controllers: NonZeroU32,
    /// The initial number of replicas. The remaining brokers are spares.
    pub replicas: NonZeroUsize,
    /// The minimum number of in-sync replicas, including the leader, needed to commit a record.
    pub min_insync_replicas: NonZeroUsize,
    /// The heartbeat interval of the brokers and the active controller.
    pub heartbeat: Duration,
    /// How long a broker may go without a heartbeat before a controller considers it down.
    pub session_timeout: Duration,
    /// The time within which an in-sync replica must catch up with the leader.
    pub replica_lag: Duration,
    /// The controllers' randomised Raft election timeout.
    pub election_timeout: DelayDistribution,
    /// The number of metadata changes between snapshots. If unset, the controllers' logs grow forever.
    pub snapshot_after: Option<NonZeroU64>,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let log = sim_replicated_log::Config::default();
        let [from, to] = [300, 600].map(Duration::from_millis);
        Self {
            controllers: NonZeroU32::new(3).expect("the default is not zero"),
            replicas: NonZeroUsize::new(3).expect("the default is not zero"),
            min_insync_replicas: NonZeroUsize::new(2).expect("the default is not zero"),
            heartbeat: log.heartbeat,
            session_timeout: log.session_timeout,
            replica_lag: log.replica_lag,
            election_timeout: DelayDistribution::Uniform { from, to },
            snapshot_after: None,
            flaw: None,
        }
    }
}

/// A node: a controller or a broker.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum KraftNode {
    /// A node that replicates the metadata.
    Controller(Box<Controller>),
    /// A node that can hold a replica of the partition.
    Broker(Box<Broker>),
}

impl Protocol for KraftNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    const ASPECTS: &'static [Aspect<Self>] = &[embed::guests_aspect()];

    const EMBEDDED_MESSAGES: &'static [(&'static str, &'static [&'static str])] = &[
        ("Quorum", sim_raft::Message::<Metadata>::NAMES),
        ("Broker", sim_replicated_log::Message::NAMES),
    ];

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let Config { controllers, replicas, min_insync_replicas, .. } = *cluster.config(NodeId(0));
        let config =
            Config { controllers, replicas, min_insync_replicas, ..cluster.config(me).clone() };
        if me.0 < controllers.get() {
            return Self::Controller(Box::new(Controller::new(me, cluster, config)));
        }
        let controllers: NodeSet = (0..controllers.get()).map(NodeId).collect();
        Self::Broker(Box::new(Broker::new(me, cluster.len(), controllers, &config)))
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        match self {
            Self::Controller(controller) => controller.restore(found),
            Self::Broker(broker) => found.records().for_each(|record| broker.restore(record)),
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self {
            Self::Controller(controller) => controller.start(cx),
            Self::Broker(broker) => broker.run(cx, Protocol::on_start),
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Self::Controller(controller), Message::Quorum(message)) => {
                controller.on_quorum(cx, from, message);
            }
            (Self::Controller(controller), Message::Broker(message)) => {
                controller.on_broker(cx, from, message);
            }
            (Self::Broker(broker), Message::Broker(message)) => {
                broker.run(cx, |log, cx| log.on_message(cx, from, message));
            }
            (Self::Broker(broker), Message::Partition(partition)) => {
                broker.on_partition(cx, from, partition);
            }
            // Ignore messages meant for the other role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Controller(controller), Timer::Quorum(timer)) => {
                controller.run(cx, |raft, cx| raft.on_timer(cx, timer));
            }
            (Self::Controller(controller), Timer::Silence(broker)) => {
                controller.on_session_timeout(cx, broker);
            }
            (Self::Broker(broker), Timer::Broker(timer)) => {
                broker.run(cx, |log, cx| log.on_timer(cx, timer));
            }
            _ => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match (self, request) {
            (Self::Broker(broker), Request::Log(request)) => {
                broker.run(cx, |log, cx| log.on_request(cx, id, request));
            }
            (Self::Broker(broker), Request::Reassign(_)) => cx.redirect(id, broker.controller()),
            (Self::Controller(controller), Request::Log(_)) => {
                cx.redirect(id, controller.metadata().partition.state.leader);
            }
            (Self::Controller(controller), Request::Reassign(target)) => {
                controller.on_reassign(cx, id, target);
            }
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn embedded_kind(message: &Message) -> Option<MessageKindId> {
        match message {
            Message::Quorum(message) => {
                Some(embed::kind::<Self>(Message::NAMES, 0, message.kind()))
            }
            Message::Broker(message) => {
                Some(embed::kind::<Self>(Message::NAMES, 1, message.kind()))
            }
            Message::Partition(_) => None,
        }
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Controller(controller) if controller.is_active() => "active",
            Self::Controller(_) => "controller",
            Self::Broker(broker) if broker.is_leader() => "leader",
            Self::Broker(broker) if broker.is_replica() => "follower",
            Self::Broker(_) => "broker",
        }
    }
}
