//! Makes this protocol available to scenarios as `byzantine_generals`.

use sim_protocol_parts::prelude::*;

use super::checks::RelaysAreSound;
use super::flaw::Flaw;
use super::forge::FORGERIES;
use super::released::MUTANTS;
use super::wire::{Message, Timer};
use super::{
    COMMANDER, Config, General, LoyalCommanderObeyed, LoyalGeneralsDecide, Messages, Order,
    Request, SameOrder,
};

/// The Byzantine generals of Lamport, Shostak and Pease.
#[derive(Clone, Copy, Debug)]
pub struct ByzantineGenerals;

impl Subject for ByzantineGenerals {
    type Protocol = General;
    type Client = OneReply<General>;

    const NAME: &'static str = "byzantine_generals";
    const PROMISE: &'static str = "despite traitors, all loyal lieutenants obey the same order: the \
                                   commander's order, if he is loyal";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["commander", "lieutenant"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const POINTS: &'static [Point] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FORGERIES: &'static [Forgery<Self>] = FORGERIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        // Every message must arrive within its round.
        .without(&[
            Hazard::MessageLoss,
            Hazard::LongDelays,
            Hazard::Partitions,
            Hazard::Restarts,
            Hazard::Pauses,
            Hazard::StoppedClocks,
        ])
        .with(&[Hazard::Byzantine])
        .cluster_sizes(&[7, 8])
        .configured(&[("traitors", "2")])
        .varies(&[("messages", &["signed"])])
        .latency_up_to(Duration::from_millis(4))
        .does_not_guarantee(&["reply"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const MUTANTS: &'static [&'static str] = MUTANTS;

    /// With oral messages, OM(m) tolerates k traitors among more than 2k + m generals (Lemma 1).
    fn liars(cluster: &Cluster<Config>) -> usize {
        let config = cluster.config(COMMANDER);
        let most = config.traitors as usize;
        match config.messages {
            Messages::Oral => most.min(cluster.len().saturating_sub(most + 1) / 2),
            Messages::Signed => most,
        }
    }

    fn review(review: &mut Review<'_, Config>) {
        review.shared("messages", |config| config.messages);
        review.shared("traitors", |config| config.traitors);
        review.shared("round", |config| config.round);
    }
}

const OPERATIONS: OperationsOf<ByzantineGenerals> = Operations {
    names: &["order"],
    draw: |_, _, _, draw| Request(if draw.below(2) == 0 { Order::Retreat } else { Order::Attack }),
    parse: |text, _| order(text.strip_prefix("order ").ok_or("write `order attack`")?).map(Request),
    parse_told: order,
    ..Operations::NONE
};

fn order(text: &str) -> Result<Order, String> {
    match text.trim() {
        "attack" => Ok(Order::Attack),
        "retreat" => Ok(Order::Retreat),
        _ => Err("an order is `attack` or `retreat`".into()),
    }
}

const POINTS: &[Point] = &[
    point("attacked", "a general attacked"),
    point("retreated", "a general retreated"),
    point("false_name", "a general rejected an order that was relayed under a false name"),
    point("out_of_time", "a general received an order in the wrong round"),
    point("relayed_twice", "a general received an order that two lieutenants had relayed"),
    point("too_few_signatures", "an order arrived with too few signatures for its round"),
    point(
        "traitor_proven",
        "a general received two different orders, both signed by the commander",
    ),
];

const PROPERTIES: &[Property<ByzantineGenerals>] = &[
    Property::invariant::<LoyalCommanderObeyed>(),
    Property::invariant::<SameOrder>(),
    Property::invariant::<RelaysAreSound>(),
    Property::goal::<LoyalGeneralsDecide>(),
];
