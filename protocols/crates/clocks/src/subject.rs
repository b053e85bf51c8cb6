//! Declares the operations, properties and fault model that `clocks` scenarios can use.

use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::operations::{node_after, parse_node};
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::predictions::THEORETICAL_VALUES;
use super::quantities::QUANTITIES;
use super::wire::{Message, Request};
use super::{
    BoundedHybridClockDrift, ClockNode, Config, HybridClockAccuracy, HybridClockCausality,
    LamportClockCondition, TimestampStability, VectorClockCausality,
};

/// Registers the Lamport, vector and hybrid logical clocks with the simulator, as `protocol: clocks`.
#[derive(Clone, Copy, Debug)]
pub struct LogicalClocksSubject;

impl Subject for LogicalClocksSubject {
    type Protocol = ClockNode;
    type Client = StickyClient<Request>;

    const NAME: &'static str = "clocks";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "timestamps that respect causal order, even if the wall clocks are wrong";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const THEORETICAL_VALUES: &'static [TheoreticalValue<Self>] = THEORETICAL_VALUES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .needs(RequiredNodes::AtLeast(1))
        .cluster_sizes(&[2, 3, 4, 5, 7])
        .varies(&[("max_offset", &["50ms", "250ms", "1s"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const OPERATIONS: OperationsOf<LogicalClocksSubject> = OperationTable {
    names: &["work", "send"],
    draw: |operation, scope, _, draw| match operation {
        0 => Request::Work,
        _ => Request::Send(node_after(0, scope, draw)),
    },
    parse: |text, node| match text.split_whitespace().collect::<Vec<_>>()[..] {
        ["work"] => Ok(Request::Work),
        ["send", name] => parse_node(name, node).map(Request::Send),
        _ => Err("write `work` or `send B`".into()),
    },
    parse_reply: |_| Err("the reply is a timestamp, which depends on the run: write `ok`".into()),
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point(
        "effect_before_cause",
        "according to the wall clocks, a message was received before it was sent",
    ),
    point("concurrent", "a node received a message that was concurrent with its latest event"),
    point("lamport_clock_advanced", "a message had a higher Lamport time than its receiver"),
    point(
        "longer_vector",
        "a message's vector clock had an entry for a later node than any that the receiver knew of",
    ),
    point("wall_clock_behind", "a node's wall clock was not ahead of its hybrid clock"),
    point(
        "local_hybrid_time_ahead",
        "a receiver's hybrid time was later than both its wall clock and the message's timestamp",
    ),
    point("too_far_ahead", "a node dropped a message whose hybrid time was too far ahead"),
    point("clock_went_back", "a wall clock showed an earlier time than at the previous event"),
    point("duplicate_request", "a client retried a request whose event had already happened"),
];

const PROPERTIES: &[Property<LogicalClocksSubject>] = &[
    Property::invariant::<LamportClockCondition>(),
    Property::invariant::<VectorClockCausality>(),
    Property::invariant::<HybridClockCausality>(),
    Property::invariant::<BoundedHybridClockDrift>(),
    Property::invariant::<HybridClockAccuracy>(),
    Property::invariant::<TimestampStability>(),
    Property::invariant::<DurabilityChecker<ClockNode>>(),
];
