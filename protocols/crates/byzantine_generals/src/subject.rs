//! Declares the operations, properties and fault model that `byzantine_generals` scenarios can use.

use sim_protocol_parts::prelude::*;

use super::checks::ValidRelayPaths;
use super::flaw::Flaw;
use super::forge::FORGERIES;
use super::wire::{Message, Timer};
use super::{
    BattleOrder, COMMANDER, Config, General, LieutenantAgreement, LoyalCommanderValidity,
    MessageModel, Request, Termination,
};

/// Registers the Byzantine generals protocol with the simulator, as `protocol: byzantine_generals`.
#[derive(Clone, Copy, Debug)]
pub struct ByzantineGeneralsSubject;

impl Subject for ByzantineGeneralsSubject {
    type Protocol = General;
    type Client = SingleReplyClient<General>;

    const NAME: &'static str = "byzantine_generals";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "despite traitors, all loyal lieutenants obey the same order: the \
                                   commander's order, if he is loyal";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["commander", "lieutenant"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FORGERIES: &'static [MessageForgery<Self>] = FORGERIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        // The protocol is synchronous, so exclude every fault that could keep a message from arriving within its round.
        .without(&[
            FaultClass::MessageLoss,
            FaultClass::LongDelays,
            FaultClass::Partitions,
            FaultClass::Restarts,
            FaultClass::Pauses,
            FaultClass::StoppedClocks,
        ])
        .with(&[FaultClass::Byzantine, FaultClass::ClockJumps])
        .needs(RequiredNodes::Nodes(&[COMMANDER.0]))
        .cluster_sizes(&[7, 8])
        .configured(&[("traitors", "2")])
        .varies(&[("messages", &["signed"])])
        .latency_up_to(Duration::from_millis(4))
        .does_not_guarantee(&["reply"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.shared("messages", |config| config.messages);
        review.shared("traitors", |config| config.traitors);
        review.shared("round", |config| config.round);
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        let model = Self::FAULT_MODEL.byzantine_up_to(tolerated_traitors(cluster));
        // With m = 2, four generals would tolerate no traitor at all.
        let model = if cluster.len() > 4 { model } else { model.configured(&[("traitors", "1")]) };
        cluster.configs().iter().fold(model, |model, config| {
            model
                .waits_for(config.round)
                .settles_within(config.traitors.saturating_add(2), config.round)
        })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Returns the number of traitors that the cluster tolerates, which is at most m = `config.traitors`. With oral
/// messages, a small cluster tolerates fewer: the algorithm needs more than 2k + m generals to tolerate k traitors
/// (Lamport, Shostak and Pease 1982, Lemma 1).
fn tolerated_traitors(cluster: &Cluster<Config>) -> u32 {
    let Config { traitors, messages, .. } = *cluster.config(COMMANDER);
    match messages {
        MessageModel::Oral => {
            traitors.min(cluster.size().saturating_sub(traitors.saturating_add(1)) / 2)
        }
        MessageModel::Signed => traitors,
    }
}

const OPERATIONS: OperationsOf<ByzantineGeneralsSubject> = OperationTable {
    names: &["order"],
    draw: |_, _, _, draw| {
        Request(if draw.below(2) == 0 { BattleOrder::Retreat } else { BattleOrder::Attack })
    },
    parse: |text, _| order(text.strip_prefix("order ").ok_or("write `order attack`")?).map(Request),
    parse_reply: order,
    ..OperationTable::NONE
};

fn order(text: &str) -> Result<BattleOrder, String> {
    match text.trim() {
        "attack" => Ok(BattleOrder::Attack),
        "retreat" => Ok(BattleOrder::Retreat),
        _ => Err("an order is `attack` or `retreat`".into()),
    }
}

const POINTS: &[CoveragePoint] = &[
    point("attacked", "a general attacked"),
    point("retreated", "a general retreated"),
    point(
        "forged_sender_rejected",
        "a general rejected an order that was relayed under a false name",
    ),
    point("order_in_wrong_round", "a general received an order in the wrong round"),
    point("relayed_twice", "a general received an order that two lieutenants had relayed"),
    point("too_few_signatures", "an order arrived with too few signatures for its round"),
    point(
        "equivocation_proven",
        "a general received two different orders, both signed by the commander",
    ),
];

const PROPERTIES: &[Property<ByzantineGeneralsSubject>] = &[
    Property::invariant::<LoyalCommanderValidity>(),
    Property::invariant::<LieutenantAgreement>(),
    Property::invariant::<ValidRelayPaths>(),
    Property::liveness::<Termination>(),
];
