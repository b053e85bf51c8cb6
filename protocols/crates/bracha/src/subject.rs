//! Declares the operations, properties and fault model that `bracha` scenarios can use.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::forge::FORGERIES;
use super::wire::{Message, Request, Value};
use super::{Agreement, BrachaNode, Integrity, ReadyValueAgreement, Totality, Validity};

/// Registers Bracha's reliable broadcast with the simulator, as `protocol: bracha`.
#[derive(Clone, Copy, Debug)]
pub struct BrachaSubject;

impl Subject for BrachaSubject {
    type Protocol = BrachaNode;
    type Client = SingleReplyClient<BrachaNode>;

    const NAME: &'static str = "bracha";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "all honest nodes deliver the same broadcasts, if fewer than a third are Byzantine";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FORGERIES: &'static [MessageForgery<Self>] = FORGERIES;
    const FAULT_MODEL: FaultModel = FaultModel::BYZANTINE
        .without(&[FaultClass::MessageLoss, FaultClass::Partitions, FaultClass::Restarts])
        .with(&[FaultClass::ClockJumps])
        .cluster_sizes(&[4, 5, 6, 7, 10]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const OPERATIONS: OperationsOf<BrachaSubject> = OperationTable {
    names: &["broadcast"],
    // Give each request a distinct value (this works for up to 4,294 clients). Real values are multiples of 10, and a
    // value is forged by flipping its lowest bit, so a forged value never equals a real value.
    draw: |_, _, id, _| {
        let first = id.client.0.wrapping_mul(1_000_000);
        Request(Value(first.wrapping_add(id.number.wrapping_mul(10))))
    },
    parse: |text, _| {
        let value = text.strip_prefix("broadcast ").and_then(|value| value.trim().parse().ok());
        value.map(Value).map(Request).ok_or_else(|| "write `broadcast 7`".into())
    },
    parse_reply: |_| Err("a broadcast returns no value: write `ok`".into()),
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point("delivered", "a node delivered a broadcast"),
    point(
        "ready_amplified",
        "a node sent `Ready` without a quorum of echoes, because f + 1 other nodes had sent it",
    ),
    point(
        "forged_sender_rejected",
        "a node rejected an initial value that did not come from the origin of the broadcast",
    ),
    point(
        "conflicting_initials",
        "a node received two different values from the origin of a broadcast",
    ),
    point(
        "conflicting_echoes",
        "a node received echoes of two different values from the same node",
    ),
    point("duplicate_echo", "a node received the same `Echo` message twice"),
];

const PROPERTIES: &[Property<BrachaSubject>] = &[
    Property::invariant::<ReadyValueAgreement>(),
    Property::invariant::<Agreement>(),
    Property::invariant::<Integrity>(),
    Property::liveness::<Totality>(),
    Property::liveness::<Validity>(),
];
