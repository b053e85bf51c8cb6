//! The subject `lock_manager`: leased locks, with a store of lists.

use sim_core::check::consistency::{Keeps, Level};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::{self, consistent};

use super::flaw::Flaw;
use super::released::MUTANTS;
use super::wire::{Message, Timer};
use super::{Config, FirstComeFirstServed, LockManager, NoCircle, TokensGrow, Unlocked};

/// Lists under keys, which are locked to be read or appended to.
#[derive(Clone, Copy, Debug)]
pub struct LockedStore;

impl Subject for LockedStore {
    type Protocol = LockManager;
    type Client = OneReply<LockManager>;

    const NAME: &'static str = "lock_manager";
    const PROMISE: &'static str =
        "strictly serializable transactions, though leases end while their holders pause";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["manager", "store", "worker"];
    const OPERATIONS: OperationsOf<Self> = Operations {
        names: transactions::OPERATIONS.names.split_at(2).0,
        ..transactions::OPERATIONS
    };
    const POINTS: &'static [Point] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const MUTANTS: &'static [&'static str] = MUTANTS;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    /// A manager, a store and a worker.
    fn quorum(_: &Cluster<Config>) -> usize {
        3
    }
}

const POINTS: &[Point] = &[
    point("all_locked", "a worker had all locks of its transaction"),
    point("lock_waited", "a worker had to wait for a lock"),
    point("circle", "a request for a lock would have closed a cycle of waiting workers"),
    point(
        "out_of_date",
        "a worker requested a lock and had lost its others, or the request was a delayed copy",
    ),
    point("lease_over", "the lease of a worker was over"),
    point("fenced", "the store rejected a stale fencing token"),
    point("done_before", "the store got a transaction that it had executed before"),
    point("manager_back", "the manager restarted after a crash"),
    point("store_back", "the store restarted after a crash"),
];

const PROPERTIES: &[Property<LockedStore>] = &[
    Property::invariant::<TokensGrow>(),
    Property::invariant::<FirstComeFirstServed>(),
    Property::invariant::<NoCircle>(),
    Property::of_the_history(
        "serializable",
        "transactions take effect one after another, each between its request and its answer",
        || consistent(Level::Serializable, Keeps::Time),
    ),
    Property::goal::<Unlocked>(),
];
