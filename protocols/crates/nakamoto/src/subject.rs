//! Declares the operations, properties and fault model that `nakamoto` scenarios can use.

use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::checks::{ExactlyOnceShipment, ValidProofOfWork};
use super::flaw::Flaw;
use super::predictions::THEORETICAL_VALUES;
use super::quantities::QUANTITIES;
use super::wire::{Message, Reply, Request, Timer};
use super::{
    ChainConvergence, CoinId, Config, FirstSeenRule, HeaviestChainRule, MiningFairness,
    MiningStrategy, NakamotoNode, NoDoubleSpend, NoUnconfirmedShipments, Payment, PaymentFinality,
};

/// Registers the proof-of-work ledger with the simulator, as `protocol: nakamoto`.
#[derive(Clone, Copy, Debug)]
pub struct NakamotoSubject;

impl Subject for NakamotoSubject {
    type Protocol = NakamotoNode;
    type Client = SingleReplyClient<NakamotoNode>;

    const NAME: &'static str = "nakamoto";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "a permissionless ledger in which each confirmation makes a payment harder to reverse";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["node", "miner", "thief", "selfish"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const THEORETICAL_VALUES: &'static [TheoreticalValue<Self>] = THEORETICAL_VALUES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        // Blocks take longer with every miner that is missing, so no time limit holds for a subset.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[3, 5, 8])
        .varies(&[("retarget", &["4", "10", "1_000"]), ("ties", &["first_seen", "random"])])
        .does_not_guarantee(&["shipped_goods_stay_paid", "fair_share_of_blocks"])
        .latency_up_to(Duration::from_secs(300))
        .configured(&[("hash_power", "20%"), ("confirmations", "3")])
        .answers_within(Duration::from_secs(12 * 3_600));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.shared("retarget", |config| config.retarget);
        let reason = "the difficulty is adjusted only with a period of at least one block";
        review.ignored("retarget", |config| config.retarget == Some(0), reason);
    }

    fn highlight(node: &NakamotoNode, highlights: &mut dyn subject::StateSummaryWriter) {
        node.highlight(highlights);
    }

    /// An attacker owes clients nothing, and a payment that is sent through it could start another attack.
    fn readiness(node: &NakamotoNode) -> Readiness {
        if node.config.strategy == MiningStrategy::Honest {
            Readiness::Ready
        } else {
            Readiness::TakesNoRequests
        }
    }
}

const OPERATIONS: OperationsOf<NakamotoSubject> = OperationTable {
    names: &["pay"],
    draw: |_, scope, _, draw| {
        let coin = CoinId(draw.below(u64::from(scope.keys)));
        let to = below(scope.nodes, draw);
        Request(Payment { coin, to: NodeId(to) })
    },
    parse: |text, node| {
        let parts = text.strip_prefix("pay ").and_then(|rest| rest.split_once(" with coin "));
        let (name, coin) = parts.ok_or("write `pay B with coin 7`")?;
        let to = node(name.trim()).ok_or_else(|| format!("unknown node `{name}`"))?;
        let coin = coin.trim().parse().map_err(|_| format!("`{coin}` is not a coin number"))?;
        Ok(Request(Payment { coin: CoinId(coin), to }))
    },
    parse_reply: |text| parse_word(text, &[Reply::Paid, Reply::Spent]),
    ..OperationTable::NONE
};

/// The operations whose replies are not checked by any property, each with an explanation.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[point(
    "pay with coin",
    "a node replies based on its own chain, which others may have abandoned; the chains \
     are compared instead",
)];

const POINTS: &[CoveragePoint] = &[
    point("equal_work_fork", "a node received a chain with as much work as its own"),
    point(
        "longer_chain_not_heavier",
        "a node compared two chains, and the longer one did not have more total work",
    ),
    point("orphaned", "a node received a block before it had received the block's parent"),
    point("block_rejected", "a node rejected a block"),
    point("reorganised", "a node abandoned a block and switched to another chain"),
    point("six_block_reorg", "a node abandoned six blocks or more at once"),
    point("spent_twice", "a node received a payment with a coin that was already spent"),
    point("payment_undone", "a payment in an abandoned block was missing from the new chain"),
    point("shipped", "a payee shipped goods for a confirmed payment"),
    point("payment_reversed", "a payment was reversed after its goods were shipped"),
    point(
        "attack_started",
        "an attacker made a payment and started mining a secret chain to reverse it",
    ),
    point(
        "private_chain_published",
        "an attacker received the goods and published its secret chain, which had \
         overtaken the public one",
    ),
    point(
        "attack_abandoned",
        "an attacker gave up because its secret chain had fallen too far behind",
    ),
];

const PROPERTIES: &[Property<NakamotoSubject>] = &[
    Property::invariant::<HeaviestChainRule>(),
    Property::invariant::<FirstSeenRule>(),
    Property::invariant::<NoDoubleSpend>(),
    Property::invariant::<NoUnconfirmedShipments>(),
    Property::invariant::<ExactlyOnceShipment>(),
    Property::invariant::<ValidProofOfWork>(),
    Property::invariant::<PaymentFinality>(),
    Property::of::<MiningFairness>(CheckerFactory::Invariant(|cluster| {
        Box::new(MiningFairness::new(cluster))
    })),
    Property::liveness::<ChainConvergence>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn payments_are_parsed_from_scenario_syntax() {
        let node = |name: &str| (name == "B").then_some(NodeId(1));
        let parsed = |text| (OPERATIONS.parse)(text, &node).map(|task| format!("{task:?}"));
        assert_eq!(parsed("pay B with coin 7"), Ok("pay n1 with coin 7".into()));
        assert_eq!(parsed("pay D with coin 7"), Err("unknown node `D`".into()));
        assert!(parsed("pay B with a coin").is_err());
        assert!(parsed("pay B with coin x").is_err());
    }
}
