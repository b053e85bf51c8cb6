//! Published formulas for proof of work: how often a payment is reversed, how much selfish mining earns, and how much
//! work is lost to propagation delays.
//!
//! Hash power shares, probabilities and revenues are fractions between 0 and 1. If a scenario meets the assumptions of
//! a formula, `sim run` compares the measured value with the prediction.

#![expect(clippy::float_arithmetic, reason = "probabilities are real numbers")]

use sim_core::internal::plan::{Endpoint, Plan};
use sim_protocol_parts::measured::seconds;
use sim_protocol_parts::prelude::*;

use super::{Config, MiningStrategy, NakamotoSubject, TieBreakRule};

/// The conditions under which an attacker wins or abandons its race against the honest miners.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AttackModel {
    /// How many blocks ahead of the public chain the attacker must be to win. Only blocks mined since the payment are
    /// counted.
    pub lead: u32,
    /// The attacker gives up once it is this many blocks behind the public chain. `None` means that it never gives up.
    pub max_deficit: Option<u32>,
}

impl AttackModel {
    /// The model of Nakamoto (2008) and Rosenfeld (2012): the attacker never gives up, and wins as soon as it catches
    /// up with the public chain. This is equivalent to an attacker that must overtake the public chain, but secretly
    /// mined one block before paying.
    pub const CLASSIC: Self = Self { lead: 0, max_deficit: None };
}

/// Returns the probability that an attacker with a share `q` of the hash power wins from a deficit of `behind` blocks.
/// This is the gambler's ruin problem (Feller 1968, XIV.2; Nakamoto 2008, §11).
#[must_use]
pub fn catches_up(q: f64, behind: i32, race: AttackModel) -> f64 {
    let to_go = f64::from(behind) + f64::from(race.lead);
    let odds = (1.0 - q) / q;
    match race.max_deficit.map(f64::from) {
        _ if to_go <= 0.0 => 1.0,
        None if odds <= 1.0 => 1.0,
        None => libm::pow(odds, -to_go),
        Some(max_deficit) => {
            let (room, all) = (max_deficit - f64::from(behind), max_deficit + f64::from(race.lead));
            if room <= 0.0 {
                0.0
            } else if odds == 1.0 {
                room / all
            } else {
                (libm::pow(odds, room) - 1.0) / (libm::pow(odds, all) - 1.0)
            }
        }
    }
}

/// Returns the probability that a payment is reversed after `z` confirmations. The number of blocks that the attacker
/// mines in the meantime has a negative binomial distribution (Rosenfeld 2012, §4), and the attacker then has to catch
/// up.
#[must_use]
pub fn double_spend(q: f64, z: u32, race: AttackModel) -> f64 {
    let (mut finds, mut fails) = (libm::pow(1.0 - q, f64::from(z)), 0.0);
    for m in 0..z + race.lead {
        fails += finds * (1.0 - catches_up(q, behind(z, m), race));
        finds *= q * f64::from(m + z) / f64::from(m + 1);
    }
    1.0 - fails
}

/// Returns Nakamoto's approximation of [`double_spend`] (2008, §11). It assumes that the honest miners take exactly the
/// average time to mine each block, so the number of blocks that the attacker mines has a Poisson distribution. It
/// greatly underestimates the probability when the attacker is weak and there are many confirmations.
#[must_use]
pub fn double_spend_by_poisson(q: f64, z: u32) -> f64 {
    let mean = f64::from(z) * q / (1.0 - q);
    let (mut finds, mut fails) = (libm::exp(-mean), 0.0);
    for m in 0..z {
        fails += finds * (1.0 - catches_up(q, behind(z, m), AttackModel::CLASSIC));
        finds *= mean / f64::from(m + 1);
    }
    1.0 - fails
}

fn behind(z: u32, m: u32) -> i32 {
    z.cast_signed() - m.cast_signed()
}

/// Returns the fraction of the chain's blocks that a selfish miner produces (Eyal and Sirer 2014, equation 8). `a` is
/// the selfish miner's share of the hash power. `g` is the share of honest miners that build on the selfish miner's
/// block when two blocks are tied.
#[must_use]
pub fn selfish_revenue(a: f64, g: f64) -> f64 {
    let honest = 1.0 - a;
    let gain = a * honest * honest * (4.0 * a + g * (1.0 - 2.0 * a)) - a * a * a;
    gain / (1.0 - a * (1.0 + (2.0 - a) * a))
}

/// Returns the share of the hash power above which selfish mining is more profitable than honest mining (Eyal and Sirer
/// 2014, §5.2).
#[must_use]
pub fn selfish_threshold(g: f64) -> f64 {
    (1.0 - g) / (3.0 - 2.0 * g)
}

/// Returns the fraction of stale blocks for two miners with equal hash power, where `delay` is the propagation delay
/// divided by the block interval (Sompolinsky and Zohar 2015, lemma 6).
#[must_use]
pub fn stale_of_two(delay: f64) -> f64 {
    delay / 2.0 / (1.0 + delay)
}

pub(super) const THEORETICAL_VALUES: &[TheoreticalValue<NakamotoSubject>] = &[
    TheoreticalValue {
        of: "payment_reversed",
        source: "Rosenfeld 2012 (no head start)",
        says: |plan, cluster| {
            let (attacker, _) = dishonest(plan, cluster, MiningStrategy::DoubleSpend)?;
            let formula_applies =
                attacker.publish_delay.is_zero() && attacker.max_deficit > attacker.confirmations;
            let alike = |node: &Config| node.confirmations == attacker.confirmations;
            let race = AttackModel { lead: 1, max_deficit: Some(attacker.max_deficit) };
            (formula_applies && nodes(cluster).all(alike))
                .then(|| double_spend(share(attacker), attacker.confirmations, race))
        },
    },
    TheoreticalValue {
        of: "revenue",
        source: "Eyal and Sirer 2014",
        says: |plan, cluster| {
            let (selfish, me) = dishonest(plan, cluster, MiningStrategy::Selfish)?;
            Some(selfish_revenue(share(selfish), tie_share(plan, cluster, me)?))
        },
    },
    TheoreticalValue {
        of: "stale_blocks",
        source: "Sompolinsky and Zohar 2015",
        says: |plan, cluster| {
            let [one, other] = [0, 1].map(|node| cluster.config(NodeId(node)));
            let alike = cluster.size() == 2 && one.hash_power == other.hash_power;
            let honest = nodes(cluster).all(|node| node.strategy == MiningStrategy::Honest);
            let latency = plan.network.link.latency;
            let is_fixed = latency.shortest() == latency.longest();
            let formula_applies = alike && honest && is_fixed && matches_model(plan, cluster);
            formula_applies
                .then(|| stale_of_two(seconds(latency.longest()) / seconds(one.interval)))
        },
    },
];

fn nodes(cluster: &Cluster<Config>) -> impl Iterator<Item = &Config> {
    (0..cluster.size()).map(|node| cluster.config(NodeId(node)))
}

fn share(node: &Config) -> f64 {
    f64::from(node.hash_power.ppm()) / f64::from(Probability::ALWAYS.ppm())
}

/// Returns whether the run matches the basic model: the hash power adds up to 100%, all nodes are connected, and there
/// are no faults.
fn matches_model(plan: &Plan, cluster: &Cluster<Config>) -> bool {
    let all: u32 = nodes(cluster).map(|node| node.hash_power.ppm()).sum();
    let usual = |node: &Config| {
        let plain = node.flaw.is_none() && node.retarget.is_none() && node.peers.is_none();
        plain
            && node.ties == TieBreakRule::FirstSeen
            && node.interval == cluster.config(NodeId(0)).interval
    };
    all == Probability::ALWAYS.ppm()
        && nodes(cluster).all(usual)
        && plan.faults.is_empty()
        && plan.triggers.is_empty()
        && plan.network.link.loss.is_never()
}

/// Returns the cluster's dishonest node. Returns `None` unless there is exactly one such node, it uses the strategy
/// `how`, and the block interval is at least 1,000 times the network latency.
fn dishonest<'a>(
    plan: &Plan,
    cluster: &'a Cluster<Config>,
    how: MiningStrategy,
) -> Option<(&'a Config, NodeId)> {
    let is_dishonest = |(_, node): &(u32, &Config)| node.strategy != MiningStrategy::Honest;
    let mut all_dishonest = (0..).zip(nodes(cluster)).filter(is_dishonest);
    let (place, dishonest) = all_dishonest.next().filter(|(_, node)| node.strategy == how)?;
    let latency = seconds(plan.network.link.latency.longest());
    let at_once = latency * 1_000.0 <= seconds(dishonest.interval);
    (all_dishonest.next().is_none() && at_once && matches_model(plan, cluster))
        .then_some((dishonest, NodeId(place)))
}

/// Returns the share of the honest hash power that builds on the selfish miner's block when it is tied with an honest
/// block. Each miner builds on whichever block it receives first, so the miner that found the honest block always
/// builds on that block.
fn tie_share(plan: &Plan, cluster: &Cluster<Config>, selfish: NodeId) -> Option<f64> {
    let latency = |from: NodeId, to: NodeId| {
        let ends = (Endpoint::Machine(MachineId(from.0)), Endpoint::Machine(MachineId(to.0)));
        plan.network.overrides.get(&ends).unwrap_or(&plan.network.link).latency
    };
    let honest = || (0..cluster.size()).map(NodeId).filter(|node| *node != selfish);
    let power = |node| share(cluster.config(node)) / (1.0 - share(cluster.config(selfish)));
    let mut tie_share = 0.0;
    for (finder, other) in honest().flat_map(|finder| honest().map(move |other| (finder, other))) {
        let (asks, answers) = (latency(finder, selfish), latency(selfish, other));
        let direct = latency(finder, other);
        if finder == other || direct.longest() < asks.shortest() + answers.shortest() {
            continue;
        }
        // Return `None` if either block may arrive first, because the formula does not cover that case.
        (asks.longest() + answers.longest() < direct.shortest()).then_some(())?;
        tie_share += power(finder) * power(other);
    }
    Some(tie_share)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_close(computed: f64, published: f64, digit: f64) {
        assert!((computed - published).abs() < digit, "{computed} computed, {published} published");
    }

    #[test]
    fn double_spending_is_as_likely_as_published() {
        // The expected values are from Rosenfeld (2012), table 1.
        for (q, z, percent) in [
            (0.1, 1, 20.0),
            (0.1, 2, 5.6),
            (0.1, 6, 0.059),
            (0.3, 1, 60.0),
            (0.3, 6, 15.645),
            (0.4, 10, 37.218),
        ] {
            assert_close(double_spend(q, z, AttackModel::CLASSIC) * 100.0, percent, 0.001);
        }
        // The expected values are from Nakamoto (2008), §11.
        for (q, z, chance) in
            [(0.1, 1, 0.2045873), (0.1, 10, 0.0000012), (0.3, 5, 0.1773523), (0.3, 50, 0.0000006)]
        {
            assert_close(double_spend_by_poisson(q, z), chance, 1e-7);
        }
        assert_close(double_spend(0.5, 6, AttackModel::CLASSIC), 1.0, 1e-12);
    }

    #[test]
    fn giving_up_far_behind_hardly_lowers_the_chance() {
        let race = |max_deficit| AttackModel { lead: 1, max_deficit };
        assert_close(catches_up(0.3, 2, race(Some(60))), catches_up(0.3, 2, race(None)), 1e-12);
        assert_close(catches_up(0.5, 0, race(Some(9))), 0.9, 1e-12);
        assert_close(catches_up(0.3, 9, race(Some(9))), 0.0, 1e-12);
        assert_close(catches_up(0.3, -1, race(Some(9))), 1.0, 1e-12);
    }

    #[test]
    fn selfish_mining_pays_above_the_published_threshold() {
        for (g, threshold) in [(0.0, 1.0 / 3.0), (0.5, 0.25), (1.0, 0.0)] {
            assert_close(selfish_threshold(g), threshold, 1e-12);
        }
        for g in [0.0, 0.5, 0.9] {
            let threshold = selfish_threshold(g);
            assert_close(selfish_revenue(threshold, g), threshold, 1e-12);
            assert!(selfish_revenue(threshold + 0.01, g) > threshold + 0.01);
        }
    }
}
