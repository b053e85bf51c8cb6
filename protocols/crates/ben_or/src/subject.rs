//! Declares the operations, properties and fault model that `ben_or` scenarios can use.

use sim_core::subject::AdversarialScheduler;
use sim_protocol_parts::prelude::*;

use super::checks::AdaptiveTimeoutCheck;
use super::flaw::Flaw;
use super::scheduler::SCHEDULERS;
use super::wire::{BinaryValue, Message, Request};
use super::{
    Agreement, BenOrNode, Config, NoConflictingVotes, Termination, Timer, Validity, quorum,
};

/// Registers Ben-Or's binary consensus with the simulator, as `protocol: ben_or`.
#[derive(Clone, Copy, Debug)]
pub struct BenOrSubject;

impl Subject for BenOrSubject {
    type Protocol = BenOrNode;
    type Client = SingleReplyClient<BenOrNode>;

    const NAME: &'static str = "ben_or";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "all nodes decide the same binary value, with no bound on message delays";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["undecided", "decided"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const SCHEDULERS: &'static [AdversarialScheduler<Self>] = SCHEDULERS;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .without(&[FaultClass::MessageLoss, FaultClass::Partitions, FaultClass::Restarts])
        .cluster_sizes(&[3, 4, 5, 6, 7])
        .survives(PermanentCrashTolerance::Minority)
        .latency_up_to(Duration::from_millis(20))
        .recovers_within(Duration::from_secs(4))
        .answers_within(Duration::from_secs(3));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(cluster: &Cluster<Config>) -> usize {
        quorum(cluster.len())
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model.waits_for(config.timeout).waits_for(config.heartbeat)
        })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

fn value(text: &str) -> Option<BinaryValue> {
    match text.trim() {
        "0" => Some(BinaryValue::Zero),
        "1" => Some(BinaryValue::One),
        _ => None,
    }
}

const OPERATIONS: OperationsOf<BenOrSubject> = OperationTable {
    names: &["propose"],
    draw: |_, _, _, draw| Request(BinaryValue::BOTH[usize::from(draw.below(2) == 1)]),
    parse: |text, _| {
        let value = text.strip_prefix("propose ").and_then(value);
        value.map(Request).ok_or_else(|| "write `propose 0` or `propose 1`".into())
    },
    parse_reply: |text| {
        value(text).ok_or_else(|| "the decision is 0 or 1: write `value 0` or `value 1`".into())
    },
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point("decided", "a node decided"),
    point("joined_without_proposal", "a node without a proposal adopted a value that it received"),
    point("no_majority", "a node finished the first phase without a majority for either value"),
    point("value_adopted", "a node adopted a value that had too few votes to be decided"),
    point("coin_tossed", "a node received no vote for either value and tossed a coin"),
    point("another_round", "a node began another round"),
    point("thousandth_round", "a node began its thousandth round"),
    point("stale_message", "a node received a message for a phase that it had already completed"),
    point("duplicate_message", "a node received the same message twice"),
    point("timed_out", "a node stopped waiting for missing messages"),
    point("wrongly_suspected", "a node received a heartbeat from a node that it suspected"),
];

const PROPERTIES: &[Property<BenOrSubject>] = &[
    Property::invariant::<NoConflictingVotes>(),
    Property::invariant::<Agreement>(),
    Property::invariant::<Validity>(),
    Property::invariant::<AdaptiveTimeoutCheck>(),
    Property::liveness::<Termination>(),
];
