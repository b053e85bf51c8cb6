//! The invariants and the liveness property of proof of work. They apply only to honest nodes.

use sim_core::check::Subscription;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::block::{Block, BlockId, CoinId, Payment};
use super::wire::{Record, Timer};
use super::{Config, MiningStrategy, NakamotoNode, TieBreakRule};

/// The name of the aspect that holds the tip of a node's chain.
pub(super) const TIP: &str = "nakamoto.tip";

/// Returns the state of a node after a step, if the node is honest.
fn honest<'a>(step: &Step<'a, NakamotoNode>) -> Option<&'a NakamotoNode> {
    step.state.filter(|state| state.config().strategy == MiningStrategy::Honest)
}

/// Returns the blocks that the node accepted during `step`. Each block comes after its parent.
fn blocks<'a>(step: &Step<'a, NakamotoNode>) -> impl Iterator<Item = &'a Rc<Block>> + use<'a> {
    step.effects.iter().filter_map(|effect| match effect {
        Effect::Write { record: Record::Block(block) } => Some(block),
        _ => None,
    })
}

fn shipped<'a>(step: &Step<'a, NakamotoNode>) -> impl Iterator<Item = Payment> + use<'a> {
    step.effects.iter().filter_map(|effect| match effect {
        Effect::Write { record: Record::Shipped(payment) } => Some(*payment),
        _ => None,
    })
}

/// Remembers the incarnation (restart count) and chain tip that each node had when it was last observed. Most steps
/// change neither value, so checkers can skip those steps.
#[derive(Clone, Default, Hash, Debug)]
struct TipTracker(Vec<Option<(u32, BlockId)>>);

impl TipTracker {
    /// Records the node's current incarnation (restart count) and chain tip. Returns the previously recorded pair, if
    /// any.
    #[inline]
    fn replace(&mut self, step: &Step<'_, NakamotoNode>, tip: BlockId) -> Option<(u32, BlockId)> {
        grow_to(&mut self.0, step.node.index()).replace((step.incarnation, tip))
    }

    /// Records the node's incarnation and tip, and returns whether either has changed.
    #[inline]
    fn update(&mut self, step: &Step<'_, NakamotoNode>, tip: BlockId) -> bool {
        self.replace(step, tip) != Some((step.incarnation, tip))
    }
}

/// The total work of each chain, keyed by its tip.
#[derive(Clone, Default, Hash, Debug)]
struct ChainWork(BTreeMap<BlockId, u64>);

impl ChainWork {
    /// Records the blocks that the node accepted during `step`. Returns the highest total work of any chain that ends
    /// in one of these blocks.
    fn learn(&mut self, step: &Step<'_, NakamotoNode>) -> u64 {
        let mut most = 0;
        for block in blocks(step) {
            let total = self.of(block.header().parent) + block.header().work;
            self.0.insert(block.id(), total);
            most = most.max(total);
        }
        most
    }

    fn of(&self, id: BlockId) -> u64 {
        self.0.get(&id).copied().unwrap_or(0)
    }
}

/// `mines_on_heaviest_chain`: of all the chains that a node has received, it mines on the one with the most total
/// work.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct HeaviestChainRule {
    tips: TipTracker,
    work: ChainWork,
    /// For each node, its incarnation (restart count) and the highest total work of any chain that it has received.
    known: SortedMap<NodeId, (u32, u64)>,
}

impl Invariant<NakamotoNode> for HeaviestChainRule {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[TIP]).and_writes()
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let received = self.work.learn(step);
        let Some(state) = honest(step) else { return Ok(()) };
        if !self.tips.update(step, state.tree().tip()) && received == 0 {
            return Ok(());
        }
        let (incarnation, most) = self.known.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            // Recompute the maximum after a restart, because stricter validation rules may make the node reject blocks
            // that it accepted before.
            let known = state.tree().blocks().map(|block| self.work.of(block.id()));
            (*incarnation, *most) = (step.incarnation, known.max().unwrap_or(0));
        }
        *most = received.max(*most);
        let own = self.work.of(state.tree().tip());
        if own >= *most {
            return Ok(());
        }
        let node = step.node;
        Err(format!(
            "{node} mined on a chain with total work {own}, although it had received a chain \
             with total work {most}"
        ))
    }
}

/// `first_seen_wins_ties`: no node switches to another chain with the same amount of work.
///
/// This also holds across restarts. It does not apply to nodes that break ties at random.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FirstSeenRule {
    work: ChainWork,
    tips: TipTracker,
}

impl Invariant<NakamotoNode> for FirstSeenRule {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[TIP]).and_writes()
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let _ = self.work.learn(step);
        let Some(state) = honest(step) else { return Ok(()) };
        let (incarnation, tip) = (step.incarnation, state.tree().tip());
        let Some((before, left)) = self.tips.replace(step, tip) else {
            return Ok(());
        };
        // A restarted node must still have its previous tip, unless its new validation rules reject that block.
        if before != incarnation && !state.tree().contains(left) && !state.refused.contains(&left) {
            return Err(format!(
                "{} was mining on the chain ending in block {left}, but lost that chain \
                 in a crash",
                step.node
            ));
        }
        let is_choice = left != tip
            && state.tree().contains(left)
            && state.config().ties == TieBreakRule::FirstSeen;
        if is_choice && self.work.of(left) == self.work.of(tip) {
            return Err(format!(
                "{} switched from the chain ending in block {left} to the chain ending in \
                 block {tip}, although both had the same total work",
                step.node
            ));
        }
        Ok(())
    }
}

/// `no_double_spend_in_chain`: no coin is spent twice on one chain.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoDoubleSpend {
    /// The tips of chains that are known to contain no double spend.
    clean: BTreeSet<BlockId>,
    /// How often each coin has occurred in the blocks examined so far, on any chain.
    occurrences: BTreeMap<CoinId, u32>,
    tips: TipTracker,
}

impl Invariant<NakamotoNode> for NoDoubleSpend {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[TIP])
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let Some(state) = honest(step) else { return Ok(()) };
        let (tree, tip) = (state.tree(), state.tree().tip());
        if !self.tips.update(step, tip) || self.clean.contains(&tip) {
            return Ok(());
        }
        let unchecked = || tree.chain(tip).take_while(|block| !self.clean.contains(&block.id()));
        for payment in unchecked().flat_map(|block| block.payments()) {
            *self.occurrences.entry(payment.coin).or_default() += 1;
        }
        for block in unchecked() {
            let is_repeated = |&(index, payment): &(usize, &Payment)| {
                let below = tree.chain(block.header().parent).flat_map(|block| block.payments());
                let mut earlier = block.payments()[..index].iter().chain(below);
                self.occurrences[&payment.coin] > 1
                    && earlier.any(|other| other.coin == payment.coin)
            };
            if let Some((_, twice)) = block.payments().iter().enumerate().find(is_repeated) {
                let (node, coin) = (step.node, twice.coin);
                return Err(format!("{coin} was spent twice on {node}'s chain"));
            }
        }
        self.clean.insert(tip);
        Ok(())
    }
}

/// `ships_when_confirmed`: nodes ship goods only for payments with enough confirmations.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoUnconfirmedShipments;

impl Invariant<NakamotoNode> for NoUnconfirmedShipments {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let Some(state) = honest(step) else { return Ok(()) };
        for payment in shipped(step) {
            let mut chain = state.tree().chain(state.tree().tip());
            let depth = chain.position(|block| block.payments().contains(&payment));
            let blocks = depth.map_or(0, |above| above + 1);
            if blocks < state.config().confirmations as usize {
                let node = step.node;
                return Err(format!(
                    "{node} shipped goods before the payment of {payment} had enough \
                     confirmations (it had {blocks})"
                ));
            }
        }
        Ok(())
    }
}

/// `ships_once`: a payee ships the goods exactly once, as soon as the payment has enough
/// confirmations.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct ExactlyOnceShipment {
    /// The shipments that payees have recorded, and whether each record is known to be durable.
    shipped: BTreeMap<(NodeId, CoinId), bool>,
    tips: TipTracker,
    /// For each node, the newest confirmed block that has been checked. All of that block's ancestors have been checked
    /// too.
    checked: TipTracker,
}

impl Invariant<NakamotoNode> for ExactlyOnceShipment {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[TIP]).and_writes()
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let node = step.node;
        for payment in shipped(step) {
            if payment.to != node {
                return Err(format!(
                    "{node} shipped goods for the payment of {payment}, although it was not \
                     the payee"
                ));
            }
            if self.shipped.insert((node, payment.coin), step.state.is_some()) == Some(true) {
                return Err(format!("{node} shipped goods twice for the payment of {payment}"));
            }
        }
        let Some(state) = honest(step) else { return Ok(()) };
        let tree = state.tree();
        if !self.tips.update(step, tree.tip()) {
            return Ok(());
        }
        let unconfirmed = state.config().confirmations.saturating_sub(1) as usize;
        let Some(confirmed) = tree.chain(tree.tip()).nth(unconfirmed) else { return Ok(()) };
        let checked = match self.checked.replace(step, confirmed.id()) {
            Some((incarnation, checked)) if incarnation == step.incarnation => checked,
            _ => BlockId::GENESIS,
        };
        let new = tree.blocks_not_in(confirmed.id(), checked);
        let mut payments = new.iter().flat_map(|block| block.payments());
        let is_shipped =
            |coin| self.shipped.contains_key(&(node, coin)) && state.has_shipped_for(coin);
        match payments.find(|payment| payment.to == node && !is_shipped(payment.coin)) {
            Some(payment) => Err(format!(
                "{node} did not ship goods, although the payment of {payment} was confirmed"
            )),
            None => Ok(()),
        }
    }
}

/// `valid_proof_of_work`: a block claims exactly the amount of work that its miner did.
///
/// In other words, the mining timer must have been set for the difficulty that the block will claim.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct ValidProofOfWork {
    /// For each miner, the block difficulty that was in effect when it last started its mining timer.
    attempted: SortedMap<NodeId, u64>,
    tips: TipTracker,
}

impl Invariant<NakamotoNode> for ValidProofOfWork {
    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let (Some(state), node) = (honest(step), step.node) else { return Ok(()) };
        let sets_timer = step
            .effects
            .iter()
            .any(|effect| matches!(effect, Effect::SetTimer { timer: Timer::Found, .. }));
        if !self.tips.update(step, state.tree().tip()) && !sets_timer {
            return Ok(());
        }
        let due = state.next_difficulty(state.tree().tip());
        if sets_timer {
            self.attempted.insert(node, due);
        }
        match self.attempted.get(&node) {
            Some(done) if *done != due && !state.config().hash_power.is_never() => {
                Err(format!("{node} did {done} units of work for a block that claimed {due}"))
            }
            _ => Ok(()),
        }
    }
}

/// `shipped_goods_stay_paid`: no payment is reversed after its goods were shipped.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct PaymentFinality {
    shipped: BTreeSet<(NodeId, CoinId)>,
    tips: SortedMap<NodeId, BlockId>,
}

impl Invariant<NakamotoNode> for PaymentFinality {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[TIP]).and_writes()
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let (Some(state), node) = (honest(step), step.node) else { return Ok(()) };
        let tip = state.tree().tip();
        let before = self.tips.insert(node, tip).unwrap_or(BlockId::GENESIS);
        if before != tip && !self.shipped.is_empty() {
            let new = state.tree().blocks_not_in(tip, before);
            let is_lost = |payment: &&Payment| {
                payment.to != node && self.shipped.contains(&(node, payment.coin))
            };
            if let Some(lost) = new.iter().flat_map(|block| block.payments()).find(is_lost) {
                return Err(format!(
                    "{node} shipped goods in exchange for {}, but later switched to a \
                     chain that paid that coin to {}",
                    lost.coin, lost.to
                ));
            }
        }
        self.shipped.extend(shipped(step).map(|payment| (node, payment.coin)));
        Ok(())
    }
}

/// `fair_share_of_blocks`: over 500 blocks, no miner mines significantly more blocks than its share of the
/// hash power predicts.
#[derive(Clone, Hash, Debug, Described)]
pub struct MiningFairness {
    /// The hash power of each node. `all` is their sum.
    powers: Vec<u64>,
    all: u64,
    /// Chains are checked in windows of [`BLOCKS`](Self::BLOCKS) blocks. This is the number of windows checked so far
    /// for each node.
    checked: SortedMap<NodeId, u32>,
}

impl MiningFairness {
    /// The number of blocks that are checked together.
    const BLOCKS: u32 = 500;
    /// The number of standard deviations by which a miner's block count may exceed its expected value. The chance that
    /// an honest miner exceeds this limit is about one in three million.
    const SIGMAS: u64 = 5;

    /// Creates the checker for `cluster`.
    #[must_use]
    pub fn new(cluster: &Cluster<Config>) -> Self {
        let power = |node| u64::from(cluster.config(NodeId(node)).hash_power.ppm());
        let powers: Vec<u64> = (0..cluster.size()).map(power).collect();
        let all = powers.iter().sum();
        Self { powers, all, checked: SortedMap::new() }
    }
}

impl Invariant<NakamotoNode> for MiningFairness {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[TIP])
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) -> Result<(), String> {
        let Some(state) = honest(step) else { return Ok(()) };
        let height = state.tree().height(state.tree().tip());
        let checked = self.checked.entry(step.node).or_default();
        if height / Self::BLOCKS <= *checked {
            return Ok(());
        }
        *checked = height / Self::BLOCKS;
        let mut found = vec![0_u64; self.powers.len()];
        let last = state.tree().chain(state.tree().tip()).take(Self::BLOCKS as usize);
        last.for_each(|block| found[block.header().miner.index()] += 1);
        for ((miner, &found), &power) in (0..).map(NodeId).zip(&found).zip(&self.powers) {
            // Check whether the miner found more than `SIGMAS` standard deviations too many blocks, by comparing the
            // squared excess with the binomial variance. Both sides are multiplied by the square of the total hash
            // power, so that exact integer arithmetic can be used.
            let blocks = u64::from(Self::BLOCKS);
            let excess = u128::from((found * self.all).saturating_sub(blocks * power));
            let variance = u128::from(blocks * power) * u128::from(self.all - power);
            if excess * excess > u128::from(Self::SIGMAS * Self::SIGMAS) * variance {
                let percent = power * 100 / self.all;
                return Err(format!(
                    "{miner} found {found} of {blocks} blocks, with {percent} % of the hash power"
                ));
            }
        }
        Ok(())
    }
}

/// `chains_converge`: eventually, all nodes mine on the same chain.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ChainConvergence {
    tips: SortedMap<NodeId, BlockId>,
    since: Option<Time>,
}

impl ChainConvergence {
    fn update_since(&mut self, time: Time) {
        let is_one = self.tips.values().all_equal_value().is_ok();
        self.since = is_one.then(|| self.since.unwrap_or(time));
    }
}

impl LivenessChecker<NakamotoNode> for ChainConvergence {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[TIP])
    }

    fn observe(&mut self, step: &Step<'_, NakamotoNode>) {
        let Some(state) = honest(step) else { return };
        let tip = state.tree().tip();
        if self.tips.insert(step.node, tip) != Some(tip) {
            self.update_since(step.time);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.tips.remove(&node);
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let mut nodes = self.tips.iter();
        let first = nodes.next();
        let other = first.and_then(|(_, tip)| nodes.find(|(_, other)| *other != tip));
        first.zip(other).map_or_else(String::new, |((node, _), (other, _))| {
            let different: BTreeSet<&BlockId> = self.tips.values().collect();
            format!(
                "{node} and {other} are mining on different chains ({} chains in total)",
                different.len()
            )
        })
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("fork")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::chance::Probability;

    use super::super::BlockHeader;
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, block, grow, node, pay};
    use super::*;
    use sim_protocol_parts::testing::step;

    fn writes(block: &Block) -> Effect<NakamotoNode> {
        Effect::Write { record: Record::Block(Rc::new(block.clone())) }
    }

    fn flawed(flaw: Flaw) -> Node {
        let mut node = node(Config { confirmations: 2, ..Config::default() });
        node.config.flaw = Some(flaw);
        node
    }

    #[test]
    fn a_node_works_on_the_chain_with_the_most_work() {
        let mut node = node(Config::default());
        let first = block(&node, BlockId::GENESIS, 1, vec![]);
        let mut check = HeaviestChainRule::default();
        let error = check.observe(&step(0, &node, &[writes(&first)]));
        assert_eq!(
            error,
            Err("n0 mined on a chain with total work 0, although it had received a chain with \
                 total work 1000"
                .into())
        );
        grow(&mut node, BlockId::GENESIS, 1, vec![]);
        assert_eq!(check.observe(&step(0, &node, &[])), Ok(()));
    }

    #[test]
    fn of_two_equal_chains_the_first_is_kept() {
        for (flaw, holds) in
            [(Flaw::NeverFetchesMissingParent, true), (Flaw::LastSeenWinsTies, false)]
        {
            let mut node = flawed(flaw);
            let mut check = FirstSeenRule::default();
            for secs in [1, 2] {
                let found = block(&node, BlockId::GENESIS, secs, vec![]);
                grow(&mut node, BlockId::GENESIS, secs, vec![]);
                let verdict = check.observe(&step(0, &node, &[writes(&found)]));
                assert_eq!(verdict.is_ok(), holds || secs == 1, "{flaw:?}");
            }
        }
    }

    #[test]
    fn a_coin_that_is_spent_twice_is_seen() {
        let mut node = node(Config::default());
        let first = grow(&mut node, BlockId::GENESIS, 1, vec![pay(7, 1)]);
        let mut check = NoDoubleSpend::default();
        assert_eq!(check.observe(&step(0, &node, &[])), Ok(()));
        // Insert the double-spending block directly, because validation would reject it.
        let second = block(&node, first, 2, vec![pay(7, 2)]);
        node.tree.insert(second.clone().into());
        node.tree.switch_to(second.id());
        let error = check.observe(&step(0, &node, &[]));
        assert_eq!(error, Err("coin 7 was spent twice on n0's chain".into()));
    }

    #[test]
    fn early_shipments_and_reversed_payments_are_detected() {
        let mut node = node(Config { confirmations: 2, ..Config::default() });
        let ships = [Effect::Write { record: Record::Shipped(pay(7, 0)) }];
        let first = grow(&mut node, BlockId::GENESIS, 1, vec![pay(7, 0)]);
        let error = NoUnconfirmedShipments.observe(&step(0, &node, &ships));
        assert_eq!(
            error,
            Err("n0 shipped goods before the payment of coin 7 to n0 had enough confirmations \
                 (it had 1)"
                .into())
        );
        grow(&mut node, first, 2, vec![]);
        assert_eq!(NoUnconfirmedShipments.observe(&step(0, &node, &ships)), Ok(()));
        let mut check = PaymentFinality::default();
        assert_eq!(check.observe(&step(0, &node, &ships)), Ok(()));
        let mut tip = BlockId::GENESIS;
        for (secs, payments) in [(3, vec![pay(7, 2)]), (4, vec![]), (5, vec![])] {
            assert_eq!(check.observe(&step(0, &node, &[])), Ok(()));
            tip = grow(&mut node, tip, secs, payments);
        }
        let error = check.observe(&step(0, &node, &[]));
        assert_eq!(
            error,
            Err("n0 shipped goods in exchange for coin 7, but later switched to a chain that \
                 paid that coin to n2"
                .into())
        );
    }

    #[test]
    fn no_miner_finds_much_more_than_its_share() {
        let config = Config { hash_power: Probability::from_percent(20), ..Config::default() };
        let verdict = |of_one: u32| {
            let mut node = node(config.clone());
            let mut last = block(&node, BlockId::GENESIS, 1, vec![]);
            for height in 1..=MiningFairness::BLOCKS {
                let miner = NodeId(if height <= of_one { 1 } else { height % 2 * 2 });
                let parent = node.tree.tip();
                last = Block::new(BlockHeader { parent, height, miner, ..*last.header() }, vec![]);
                node.tree.insert(last.clone().into());
                node.tree.switch_to(last.id());
            }
            MiningFairness::new(&Cluster::new(vec![config.clone(); 3])).observe(&step(
                0,
                &node,
                &[],
            ))
        };
        assert_eq!(verdict(166), Ok(()));
        assert_eq!(verdict(219), Ok(()), "the mean 167 and five standard deviations of 10.5");
        assert_eq!(
            verdict(220),
            Err("n1 found 220 of 500 blocks, with 33 % of the hash power".into())
        );
    }

    #[test]
    fn all_nodes_must_work_on_one_chain() {
        let (mut one, other) = (node(Config::default()), node(Config::default()));
        let mut liveness = ChainConvergence::default();
        liveness.observe(&step(0, &other, &[]));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(1)));
        grow(&mut one, BlockId::GENESIS, 1, vec![]);
        liveness.observe(&step(1, &one, &[]));
        assert_eq!(
            (liveness.met_since(), liveness.waiting_for()),
            (None, "n0 and n1 are mining on different chains (2 chains in total)".into())
        );
        liveness.crashed(Time::from_nanos(2), NodeId(1));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(2)));
    }

    #[test]
    fn a_payee_ships_once_for_a_confirmed_payment() {
        let mut node = node(Config { confirmations: 1, ..Config::default() });
        grow(&mut node, BlockId::GENESIS, 1, vec![pay(7, 0)]);
        let error = ExactlyOnceShipment::default().observe(&step(0, &node, &[]));
        assert_eq!(
            error,
            Err("n0 did not ship goods, although the payment of coin 7 to n0 was confirmed".into())
        );
        let ships = [Effect::Write { record: Record::Shipped(pay(7, 0)) }];
        let mut check = ExactlyOnceShipment::default();
        assert_eq!(check.observe(&step(0, &node, &ships)), Ok(()));
        let error = check.observe(&step(0, &node, &ships));
        assert_eq!(error, Err("n0 shipped goods twice for the payment of coin 7 to n0".into()));
    }

    #[test]
    fn a_miner_restarts_when_the_difficulty_changes() {
        let config = Config { retarget: Some(1), ..Config::default() };
        let mines = [Effect::SetTimer { timer: Timer::Found, delay: config.interval.into() }];
        let (mut check, mut node) = (ValidProofOfWork::default(), node(config));
        assert_eq!(check.observe(&step(0, &node, &mines)), Ok(()));
        grow(&mut node, BlockId::GENESIS, 300, vec![]);
        let error = check.observe(&step(0, &node, &[]));
        assert_eq!(error, Err("n0 did 1000 units of work for a block that claimed 2000".into()));
        assert_eq!(check.observe(&step(0, &node, &mines)), Ok(()));
    }
}
