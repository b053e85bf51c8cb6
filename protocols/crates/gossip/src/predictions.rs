//! Theoretical results on gossip: how long an update takes to reach all nodes, and how many nodes rumour mongering
//! misses.

#![expect(clippy::float_arithmetic, reason = "probabilities are real numbers")]

use sim_core::internal::plan::Plan;
use sim_protocol_parts::measured::seconds;
use sim_protocol_parts::prelude::*;

use super::{Config, GossipStrategy, GossipSubject, StoppingRule};

/// Returns the expected number of rounds for an update to reach all `n` nodes, if each node contacts `fanout` peers at
/// random times, once per round on average.
///
/// The calculation treats the number of nodes that have the update as a Markov chain. With a fan-out of 1, the result
/// is `2 (n − 1) H(n − 1) / n` for push or pull, and half of that for push–pull, where `H` denotes the harmonic numbers
/// (Janson 1999; Acan et al. 2017).
#[must_use]
pub fn rounds_at_random_times(n: u32, fanout: u32, push: bool, pull: bool) -> f64 {
    let fanout = fanout.min(n - 1);
    let mut left = vec![0.0; n as usize + fanout as usize + 1];
    for informed in (1..n).rev() {
        let (knows, lacks) = (f64::from(informed), f64::from(n - informed));
        let (mut rate, mut sum) = (0.0, 1.0);
        if push {
            for (new, chance) in (0..).zip(hypergeometric(n - 1, n - informed, fanout)).skip(1) {
                rate += knows * chance;
                sum += knows * chance * left[informed as usize + new];
            }
        }
        if pull {
            let finds = lacks * (1.0 - hypergeometric(n - 1, informed, fanout)[0]);
            rate += finds;
            sum += finds * left[informed as usize + 1];
        }
        left[informed as usize] = sum / rate;
    }
    left[1]
}

/// Returns the hypergeometric distribution. Element `k` is the probability of getting exactly `k` successes when
/// drawing `drawn` items without replacement from `population` items, of which `successes` count as a success.
fn hypergeometric(population: u32, successes: u32, drawn: u32) -> Vec<f64> {
    let mut chances = vec![1.0];
    for before in 0..drawn {
        let mut next = vec![0.0; chances.len() + 1];
        for (hit, chance) in (0..).zip(&chances) {
            let special = f64::from(successes.saturating_sub(hit)) / f64::from(population - before);
            next[hit as usize] += chance * (1.0 - special);
            next[hit as usize + 1] += chance * special;
        }
        chances = next;
    }
    chances
}

/// Returns the expected number of rounds for an update to reach all `n` nodes, if they all contact `fanout` peers in
/// lockstep. With a fan-out of 1, this is about `log2 n + ln n` for push (Pittel 1987), and `log3 n` for push–pull
/// (Karp et al. 2000).
///
/// The calculation models the number of *informed* nodes (nodes that have the update) as a Markov chain. In each round,
/// the informed nodes first push the update to their peers. Each node that is still uninformed then tries to pull it,
/// and all of these pulls have the same probability of success. When many nodes push, the calculation makes the
/// approximation that each recipient is reached independently.
#[must_use]
pub fn rounds_together(n: u32, fanout: u32, push: bool, pull: bool) -> f64 {
    const FEW: u32 = 64;
    let fanout = fanout.min(n - 1);
    let mut left = vec![0.0; n as usize + 1];
    for informed in (1..n).rev() {
        let lack = n - informed;
        let mut misses = if pull { hypergeometric(n - 1, informed, fanout)[0] } else { 1.0 };
        let mut marked = vec![1.0];
        if push && informed <= FEW {
            (0..informed).for_each(|_| marked = after_one_push(&marked, n, lack, fanout));
        } else if push {
            let missed = 1.0 - f64::from(fanout) / f64::from(n - 1);
            misses *= libm::pow(missed, f64::from(informed));
        }
        let (mut sum, mut stays) = (1.0, 0.0);
        for (new, chance) in (0..=lack).zip(&marked) {
            let (first, found) = binomial(lack - new, 1.0 - misses);
            for (more, share) in (first..).zip(found) {
                match new + more {
                    0 => stays += chance * share,
                    all => sum += chance * share * left[(informed + all) as usize],
                }
            }
        }
        left[informed as usize] = sum / (1.0 - stays);
    }
    left[1]
}

/// Accounts for one more node pushing the update. `marked[k]` is the probability that the pushes so far have reached
/// `k` of the nodes that lacked the update. Returns the same distribution after the additional push.
fn after_one_push(marked: &[f64], n: u32, lack: u32, fanout: u32) -> Vec<f64> {
    let mut next = vec![0.0; marked.len() + fanout as usize];
    for (before, chance) in (0..=lack).zip(marked).filter(|(_, chance)| **chance > 1e-15) {
        for (more, share) in hypergeometric(n - 1, lack - before, fanout).into_iter().enumerate() {
            next[before as usize + more] += chance * share;
        }
    }
    next
}

/// Computes a binomial distribution, omitting the tails where the probabilities are negligible. Returns
/// `(first, probabilities)`, where `probabilities[i]` is the probability of `first + i` successes.
fn binomial(trials: u32, chance: f64) -> (u32, Vec<f64>) {
    let all = f64::from(trials);
    let (mean, spread) = (all * chance, libm::sqrt(all * chance * (1.0 - chance)));
    let first = (mean - 9.0 * spread - 9.0).max(0.0) as u32;
    let last = ((mean + 9.0 * spread + 9.0) as u32).min(trials);
    if chance >= 1.0 {
        return (trials, vec![1.0]);
    }
    // To avoid underflow, start at the most likely number of successes and work outwards, computing each probability
    // from its neighbour.
    let middle = (mean as u32).clamp(first, last);
    let odds = chance / (1.0 - chance);
    let mut shares = vec![1.0; (last - first) as usize + 1];
    for at in middle..last {
        let next =
            shares[(at - first) as usize] * odds * f64::from(trials - at) / f64::from(at + 1);
        shares[(at + 1 - first) as usize] = next;
    }
    for at in (first..middle).rev() {
        let next =
            shares[(at + 1 - first) as usize] / odds * f64::from(at + 1) / f64::from(trials - at);
        shares[(at - first) as usize] = next;
    }
    let sum: f64 = shares.iter().sum();
    shares.iter_mut().for_each(|share| *share /= sum);
    (first, shares)
}

/// Returns the fraction `s` of nodes that a rumour never reaches (Demers et al. 1987, §1.4).
///
/// Normally, a node stops spreading the rumour with probability `1 / k` each time it contacts a peer that already knows
/// it. Then `s` is the solution of `s = e^(−(k+1)(1−s))`. If `blind` is set, the node may stop after contacting any
/// peer, and `s` is the solution of `s = e^(−k(1−s))`.
#[must_use]
pub fn residue(k: u32, blind: bool) -> f64 {
    let exponent = f64::from(k) + f64::from(u8::from(!blind));
    // Solve the equation by fixed-point iteration. Start at 0, to avoid the trivial solution `s = 1`.
    (0..10_000).fold(0.0, |share, _| libm::exp(-exponent * (1.0 - share)))
}

pub(super) const THEORETICAL_VALUES: &[TheoreticalValue<GossipSubject>] = &[
    TheoreticalValue {
        of: "time_to_all",
        source: "Janson 1999",
        says: |plan, cluster| {
            let config = ideal_config(plan, cluster)?;
            let DelayDistribution::Exponential { mean, max } = config.round else { return None };
            let [push, pull] = config.spread.directions()?;
            let is_cut = seconds(max) < 20.0 * seconds(mean);
            let rounds = rounds_at_random_times(cluster.size(), config.fanout.get(), push, pull);
            (!is_cut).then_some(rounds * seconds(mean))
        },
    },
    TheoreticalValue {
        of: "rounds_to_all",
        source: "Karp et al. 2000",
        says: |plan, cluster| {
            let config = ideal_config(plan, cluster)?;
            let DelayDistribution::Fixed(_) = config.round else { return None };
            let [push, pull] = config.spread.directions()?;
            Some(rounds_together(cluster.size(), config.fanout.get(), push, pull))
        },
    },
    TheoreticalValue { of: "residue", source: "Demers et al. 1987", says: predicted_residue },
    TheoreticalValue {
        of: "traffic",
        source: "Demers et al. 1987",
        // If `n` nodes send `m` messages each, and every message misses a given node with probability `1 − 1/n`, the
        // fraction of nodes missed (the residue) is about `e^(−m)`. Solve this for `m`.
        says: |plan, cluster| predicted_residue(plan, cluster).map(|residue| -libm::log(residue)),
    },
];

/// Predicts the fraction of nodes that never receive an update, provided that updates spread only as rumours.
fn predicted_residue(plan: &Plan, cluster: &Cluster<Config>) -> Option<f64> {
    let config = ideal_config(plan, cluster)?;
    let has_formula = match config.stop_rule {
        StoppingRule::Coin | StoppingRule::BlindCoin | StoppingRule::BlindCounter => {
            config.spread == GossipStrategy::Rumours
        }
        // There is no formula for this rule: Demers et al. (1987) give only simulation results.
        StoppingRule::Counter => false,
    };
    let is_alone = config.anti_entropy.shortest().as_nanos() > plan.end.as_nanos();
    // Require a large cluster, because the formula is asymptotic: its error is up to `1 / n` for `n` nodes.
    let are_many = cluster.size() >= 300;
    (has_formula && is_alone && are_many && config.fanout.get() == 1)
        .then(|| residue(config.contacts.get(), config.stop_rule.is_blind()))
        // Exclude the degenerate case in which each node contacts only one peer, and the rumour dies at the first node
        // that already knows it.
        .filter(|residue| *residue < 0.9)
}

/// Returns the configuration that all nodes share, if the run meets the assumptions of the formulas: there are no
/// faults, and the latency is negligible compared with the length of a gossip round.
fn ideal_config<'a>(plan: &Plan, cluster: &'a Cluster<Config>) -> Option<&'a Config> {
    let config = cluster.config(NodeId(0));
    let round = match config.round {
        DelayDistribution::Exponential { mean, .. } => mean,
        other => other.shortest(),
    };
    let link = &plan.network.link;
    let slowest = seconds(link.latency.longest()) + seconds(plan.disk.fsync.longest());
    let is_ideal = plan.faults.is_empty()
        && plan.triggers.is_empty()
        && plan.late.is_empty()
        && plan.network.overrides.is_empty()
        && link.loss.is_never()
        && link.reorder.is_never()
        && config.member
        && config.flaw.is_none()
        && slowest * 500.0 <= seconds(round)
        && cluster.size() > 1
        && (1..cluster.size()).all(|node| cluster.config(NodeId(node)) == config);
    is_ideal.then_some(config)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_close(computed: f64, published: f64, digit: f64) {
        assert!((computed - published).abs() < digit, "{computed}, and {published} was published");
    }

    #[test]
    fn a_fanout_of_one_matches_the_harmonic_formula() {
        for n in [2, 10, 1_000] {
            let harmonic: f64 = (1..n).map(|i| 1.0 / f64::from(i)).sum();
            let one_way = 2.0 * f64::from(n - 1) * harmonic / f64::from(n);
            assert_close(rounds_at_random_times(n, 1, true, false), one_way, 1e-9);
            assert_close(rounds_at_random_times(n, 1, false, true), one_way, 1e-9);
            assert_close(rounds_at_random_times(n, 1, true, true), one_way / 2.0, 1e-9);
        }
        // With a fan-out larger than the cluster, the first push reaches every node.
        assert_close(rounds_at_random_times(10, 20, true, false), 1.0, 1e-9);
    }

    #[test]
    fn synchronous_rounds_match_published_values() {
        // These expected round counts are exact. They were computed by summing over all possible outcomes.
        for (n, rounds) in [(5, 3.9331), (10, 6.0471), (100, 12.3045)] {
            assert_close(rounds_together(n, 1, true, false), rounds, 0.02);
        }
        // Push takes log2 n + ln n rounds, plus a constant (Daknama, Panagiotou and Reisser 2021).
        let beyond = |n: u32| {
            let all = f64::from(n);
            rounds_together(n, 1, true, false) - libm::log2(all) - libm::log(all)
        };
        assert_close(beyond(1_000), beyond(2_000), 0.02);
        assert_close(rounds_together(10, 20, true, false), 1.0, 1e-9);
    }

    #[test]
    fn the_residue_matches_published_values() {
        // The expected values are from Demers et al. (1987): §1.4 for the rule with feedback, and table 2 for the rule
        // without it (`blind`).
        for (k, blind, share) in
            [(1, false, 0.2), (2, false, 0.06), (2, true, 0.205), (3, true, 0.06)]
        {
            assert_close(residue(k, blind), share, 0.004);
        }
    }
}
