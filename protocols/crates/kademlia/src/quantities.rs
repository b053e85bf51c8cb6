//! Lookup and replication metrics, and a formula for the expected number of hops in a lookup.

#![expect(clippy::float_arithmetic, reason = "expected values are real numbers")]

use sim_core::internal::plan::Plan;
use sim_protocol_parts::prelude::*;

use super::{Config, Document, KademliaId, KademliaSubject};

pub(super) const QUANTITIES: &[MetricDefinition<KademliaSubject>] = &[
    MetricDefinition {
        name: "hops",
        about: "the number of nodes that a lookup queries in turn to reach the closest one",
        gauge: MeasurementFn::Numbers(hops),
    },
    MetricDefinition {
        name: "copies",
        about: "the number of nodes with a replica or a cached copy of \
             a document at the end of the run",
        gauge: MeasurementFn::Numbers(copies),
    },
];

fn copies(run: &RunOf<KademliaSubject>) -> Vec<u64> {
    let nodes = run.processes();
    let mut copies = BTreeMap::new();
    nodes
        .flat_map(|node| node.copies.keys())
        .for_each(|document| *copies.entry(document).or_default() += 1);
    copies.into_values().collect()
}

fn hops(run: &RunOf<KademliaSubject>) -> Vec<u64> {
    let hops = run.processes().flat_map(|node| node.hops.iter());
    hops.map(|hops| u64::from(*hops)).collect()
}

pub(super) const THEORETICAL_VALUES: &[TheoreticalValue<KademliaSubject>] =
    &[TheoreticalValue { of: "hops", source: "Cai and Devroye 2013", says: predicted_hops }];

/// Predicts the number of hops, provided that lookups send one request at a time and buckets hold random contacts.
fn predicted_hops(plan: &Plan, cluster: &Cluster<Config>) -> Option<f64> {
    let config = cluster.config(NodeId(0));
    let is_fault_free = plan.faults.is_empty() && plan.triggers.is_empty() && plan.late.is_empty();
    let matches_model =
        config.alpha.get() == 1 && config.prefilled_buckets && config.flaw.is_none();
    (is_fault_free && matches_model).then(|| expected_hops(cluster.size(), config.k(), 2_000))
}

/// Returns the mean number of hops from a random node to the node closest to a key, averaged over `keys` keys. Each
/// bucket is assumed to hold `k` random nodes from its range.
///
/// To make a hop, a node takes its first non-empty bucket in the direction of the key, and picks whichever of the `k`
/// contacts is closest to the key. The bucket's contacts are a random sample of the `m` nodes closest to the key, for
/// some `m`. A node's expected hop count therefore depends only on the hop counts of nodes that are closer to the key,
/// so the counts can be computed in order of increasing distance.
pub(super) fn expected_hops(nodes: u32, k: usize, keys: u32) -> f64 {
    let ids: Vec<KademliaId> = (0..nodes).map(|node| KademliaId::of(NodeId(node))).collect();
    let mean = |key: KademliaId| {
        let mut distances: Vec<u64> = ids.iter().map(|id| id.distance(key)).collect();
        distances.sort_unstable();
        let mut hops = vec![0.0; distances.len()];
        // Memoises `expected_first_of_sample`, keyed by the number of nodes in the bucket's range.
        let mut known: BTreeMap<usize, f64> = BTreeMap::new();
        for at in 1..distances.len() {
            let bit = (distances[at] ^ distances[0]).ilog2();
            let end = distances[at] >> bit << bit;
            let fit = distances[..at].partition_point(|distance| *distance < end);
            // A bucket may exceed its capacity if the node has fewer than `k` contacts in closer buckets. In that case,
            // the node knows every node in the bucket's range, so the lookup takes only one hop.
            let subtree =
                distances[fit..].partition_point(|distance| distance >> bit == end >> bit);
            hops[at] = 1.0;
            if subtree > k {
                hops[at] +=
                    *known.entry(fit).or_insert_with(|| expected_first_of_sample(&hops[..fit], k));
            }
        }
        hops.iter().sum::<f64>() / f64::from(nodes)
    };
    let sum: f64 = (0..keys).map(|key| mean(Document(key.into()).into())).sum();
    sum / f64::from(keys)
}

/// Suppose that `k` elements are drawn from `values` at random, without replacement. Returns the expected value of the
/// drawn element that has the lowest index.
fn expected_first_of_sample(values: &[f64], k: usize) -> f64 {
    let (mut left, mut mean) = (1.0, 0.0);
    for (at, value) in values.iter().enumerate() {
        // The probability that this element is drawn, given that no earlier one was.
        let chance = (k as f64 / (values.len() - at) as f64).min(1.0);
        mean += left * chance * value;
        left *= 1.0 - chance;
    }
    mean
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hops_are_a_logarithm_of_the_number_of_nodes() {
        let rounded = |nodes, k| (expected_hops(nodes, k, 200) * 100.0).round() / 100.0;
        assert_eq!(rounded(1, 3), 0.0);
        // Every node knows every other node, so a lookup takes one hop unless it starts on the node closest to the key.
        assert_eq!(rounded(10, 20), 0.9);
        let grows = |k| expected_hops(1_000, k, 50) - expected_hops(10, k, 50);
        assert!((grows(1) - 100_f64.log2() / 2.0).abs() < 0.3, "each hop settles two bits");
        assert!(grows(20) < grows(3) && grows(3) < grows(1));
    }
}
