//! Multi-Paxos as a subject of scenarios, with a key-value store.

use sim_paxos::Ballot;
use sim_protocol_parts::kv::{self, Kv, linearizability};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::{SameLog, StableLeader};

use super::flaw::Flaw;
use super::released::MUTANTS;
use super::wire::{Message, Timer};
use super::{
    AcknowledgedIsChosen, Agreement, Config, CountsItsOwnBallot, MultiPaxos, OneLog,
    PromisesAreKept,
};

/// A key-value store replicated by Multi-Paxos.
#[derive(Clone, Copy, Debug)]
pub struct MultiPaxosKv;

impl Subject for MultiPaxosKv {
    type Protocol = MultiPaxos<Kv>;
    type Client = OneReply<MultiPaxos<Kv>>;

    const NAME: &'static str = "multi_paxos";
    const PROMISE: &'static str =
        "all nodes apply one log; clients get replies while a majority is up";
    const MESSAGES: &'static [&'static str] = Message::<Kv>::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["follower", "candidate", "leader"];
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const POINTS: &'static [Point] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const MUTANTS: &'static [&'static str] = MUTANTS;

    fn quorum(cluster: &Cluster<Config>) -> usize {
        cluster.len() / 2 + 1
    }
}

const POINTS: &[Point] = &[
    point("leader_elected", "a candidate received the promises of a majority"),
    point("leader_deposed", "a leader heard of a higher ballot"),
    point("lonely_leader_resigned", "a leader stepped down because no majority replied"),
    point("ballot_repeated", "a candidate that no node had refused asked again in the same ballot"),
    point("taken_up", "a new leader proposed an entry again that was accepted before"),
    point("gap_filled", "a new leader filled a slot without an accepted entry with a no-op"),
    point("accepted_earlier", "a node had accepted an entry of an earlier ballot in a chosen slot"),
    point("slot_missed", "a node had accepted no entry in a chosen slot"),
    point("session_answered", "a retry was answered from the client session, not applied again"),
];

const PROPERTIES: &[Property<MultiPaxosKv>] = &[
    Property::of::<Agreement<kv::Command>>(Check::Invariant(|cluster| {
        Box::new(Agreement::among(cluster))
    })),
    Property::invariant::<OneLog>(),
    Property::of::<AcknowledgedIsChosen<kv::Command>>(Check::Invariant(|cluster| {
        Box::new(AcknowledgedIsChosen::among(cluster))
    })),
    Property::invariant::<CountsItsOwnBallot>(),
    Property::invariant::<PromisesAreKept>(),
    linearizability(Kv::linearizable),
    Property::eventually::<StableLeader<Option<Ballot>>>(
        "stable_leader",
        "one leader, which stays",
    ),
    Property::eventually::<SameLog<Option<Ballot>>>(
        "same_log",
        "all nodes that are up have applied the same log",
    ),
];
