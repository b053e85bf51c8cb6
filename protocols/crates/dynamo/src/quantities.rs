//! Defines metrics, such as how evenly keys are distributed and how many keys move when the ring changes. Also computes
//! the values that theory predicts for these metrics.

#![expect(clippy::float_arithmetic, reason = "expected values are real numbers")]

use sim_core::history::Outcome;
use sim_core::internal::plan::Plan;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::HashRing;

use super::{
    ClientOperation, Config, DynamoNode, DynamoSubject, Membership, OperationResult,
    ReplicaPlacement, Request,
};

/// Measurements of how keys move between nodes. They never affect the node's behaviour.
#[derive(Clone, Default, Debug)]
pub(super) struct NodeMetrics {
    /// The initial ring.
    first: Option<Rc<ReplicaPlacement>>,
    /// The number of keys that moved to this node in membership changes.
    moved: u64,
    /// A running total. After each membership change, it increases by the number of keys that this node then
    /// replicates.
    copies: u64,
    /// A running total. After each membership change, it increases by the number of keys for which this node is then
    /// the first replica.
    keys: u64,
}

impl NodeMetrics {
    pub(super) fn record_ring(&mut self, placement: &Rc<ReplicaPlacement>) {
        if placement.epoch() == 1 {
            self.first = Some(placement.clone());
        }
    }
}

impl DynamoNode {
    /// Updates the key movement metrics if switching to the membership `later` completes a membership change.
    pub(super) fn count_moves(&mut self, later: &Membership) {
        let now = self.placement.membership();
        if later.next.is_some() || now.next.as_ref() != Some(&later.members) {
            return;
        }
        for key in self.copies.keys() {
            let mut lists = self.placement.lists_of(*key);
            let (Some(old), Some(new)) = (lists.next(), lists.next()) else { return };
            if new.contains(&self.me) {
                self.metrics.copies += 1;
                self.metrics.moved += u64::from(!old.contains(&self.me));
                self.metrics.keys += u64::from(new.first() == Some(&self.me));
            }
        }
    }
}

type Run = RunOf<DynamoSubject>;

fn metrics(run: &Run) -> impl Iterator<Item = &NodeMetrics> {
    run.processes().map(|node| &node.metrics)
}

pub(super) const QUANTITIES: &[MetricDefinition<DynamoSubject>] = &[
    MetricDefinition {
        name: "fullest",
        about: "the largest fraction of the initial ring that any one node owns",
        gauge: MeasurementFn::Share(|run| {
            let ring = metrics(run).find_map(|node| node.first.as_ref()?.rings().first());
            let owned = ring.map(HashRing::owned).unwrap_or_default();
            (owned.into_values().max().unwrap_or(0) >> 32, 1 << 32)
        }),
    },
    MetricDefinition {
        name: "moved",
        about: "the fraction of all copies that a membership change moves to another node",
        gauge: MeasurementFn::Share(|run| {
            (metrics(run).map(|node| node.moved).sum(), metrics(run).map(|node| node.copies).sum())
        }),
    },
    MetricDefinition {
        name: "lost_updates",
        about: "the fraction of acknowledged writes that would be lost if clients used them to \
                increment a counter",
        gauge: MeasurementFn::Share(|run| {
            let copies = run.processes().flat_map(DynamoNode::copies);
            let values =
                copies.flat_map(|(key, copy)| copy.values().values().map(|value| (*key, *value)));
            lost_updates(run.history(), values)
        }),
    },
    MetricDefinition {
        name: "still_open",
        about: "the fraction of requests whose coordinator still holds \
             state for them at the end of the run",
        gauge: MeasurementFn::Share(|run| {
            let open = run.processes().map(|node: &DynamoNode| node.open.len() as u64).sum();
            (open, run.history().operations().len() as u64)
        }),
    },
    MetricDefinition {
        name: "affected",
        about: "the fraction of keys for which a membership change moves at least one copy",
        gauge: MeasurementFn::Share(|run| {
            (metrics(run).map(|node| node.moved).sum(), metrics(run).map(|node| node.keys).sum())
        }),
    },
];

/// Counts lost updates, treating each key as a counter. Returns the number of acknowledged writes that would have been
/// lost, and the total number of acknowledged writes.
///
/// Each write is treated as an increment of the value that its client last read. Conflicts between concurrent values
/// are resolved by taking the maximum.
fn lost_updates(
    history: &History<Request, OperationResult>,
    last: impl Iterator<Item = (Key, u64)>,
) -> (u64, u64) {
    let mut moments = BTreeMap::new();
    for operation in history.operations() {
        moments.insert(operation.invoked, (operation, true));
        moments.extend(operation.ended.map(|ended| (ended, (operation, false))));
    }
    // `counts` maps each write to the counter value that it represents. `read` maps each client and key to the counter
    // value that the client last saw.
    let (mut counts, mut read) = (BTreeMap::new(), BTreeMap::new());
    let mut all = 0;
    for (operation, begins) in moments.into_values() {
        let ClientOperation::Command { command, .. } = operation.request.ask else { continue };
        let (key, client) = (command.key(), operation.id.client);
        let known: &mut u64 = read.entry((client, key)).or_default();
        match (command, &operation.outcome) {
            (Command::Put { value, .. }, outcome) if begins => {
                let is_acknowledged = u64::from(matches!(outcome, Outcome::Ok(_)));
                all += is_acknowledged;
                counts.insert((key, value), *known + is_acknowledged);
            }
            (Command::Put { value, .. }, Outcome::Ok(_)) => *known = counts[&(key, value)],
            (Command::Get { .. }, Outcome::Ok(result)) if !begins => {
                let values = result.copy.values().values();
                let known_counts = values.filter_map(|value| counts.get(&(key, *value)));
                *known = known_counts.max().copied().unwrap_or(0);
            }
            _ => {}
        }
    }
    let mut kept: BTreeMap<Key, u64> = BTreeMap::new();
    for (key, value) in last {
        let kept = kept.entry(key).or_default();
        *kept = (*kept).max(counts.get(&(key, value)).copied().unwrap_or(0));
    }
    (all - kept.into_values().sum::<u64>(), all)
}

pub(super) const THEORETICAL_VALUES: &[TheoreticalValue<DynamoSubject>] = &[
    TheoreticalValue {
        of: "fullest",
        source: "the spacings of random points",
        says: |_, cluster| {
            let members = random(cluster)?.filter(|config| config.member);
            Some(largest_share(&members.map(Config::virtual_nodes_by_weight).collect::<Vec<_>>()))
        },
    },
    TheoreticalValue {
        of: "moved",
        source: "Karger et al. 1997",
        says: |plan, cluster| size_for_single_change(plan, cluster).map(|nodes| 1.0 / nodes),
    },
    TheoreticalValue {
        of: "affected",
        source: "Karger et al. 1997",
        says: |plan, cluster| {
            let replicas = f64::from(cluster.config(NodeId(0)).replicas.get());
            size_for_single_change(plan, cluster).map(|nodes| (replicas / nodes).min(1.0))
        },
    },
];

/// Returns every node's configuration, but only if ring positions are chosen randomly in each run. The theoretical
/// values are averages over random rings, so they do not apply to a fixed ring.
fn random(cluster: &Cluster<Config>) -> Option<impl Iterator<Item = &Config>> {
    let first = cluster.config(NodeId(0));
    let configs = (0..cluster.size()).map(|node| cluster.config(NodeId(node)));
    (first.random_ring && first.flaw.is_none()).then_some(configs)
}

/// Returns the cluster size if all nodes have equal weight and only one node can join or leave the ring. The size
/// includes that node. Returns `None` for any other scenario.
fn size_for_single_change(plan: &Plan, cluster: &Cluster<Config>) -> Option<f64> {
    let are_equal = random(cluster)?.map(Config::virtual_nodes_by_weight).all_equal();
    let outside = random(cluster)?.filter(|config| !config.member).count();
    (are_equal && outside <= 1 && plan.faults.is_empty()).then(|| f64::from(cluster.size()))
}

/// Returns the expected fraction of the ring owned by the node that owns the most, assuming that virtual nodes are
/// placed at random. `places` gives each node's number of virtual nodes.
///
/// The arcs between `V` random positions are distributed as `V` exponential variables divided by their sum. The share
/// of a node with `v` positions is therefore a gamma variable of shape `v` divided by that sum. The sum has mean `V`
/// and is independent of the shares, so the largest share has mean `∫ (1 − Π P(vᵢ, x)) dx / V`, where `P` is the gamma
/// distribution's CDF.
fn largest_share(places: &[u32]) -> f64 {
    let mut nodes: BTreeMap<u32, i32> = BTreeMap::new();
    places.iter().for_each(|places| *nodes.entry(*places).or_default() += 1);
    let most = f64::from(places.iter().copied().max().unwrap_or(0));
    let end = most + 12.0 * most.sqrt() + 40.0;
    let steps = 4_000;
    let width = end / f64::from(steps);
    // Integrate using the trapezoidal rule. The two endpoints need not be evaluated, because the integrand is 1 at zero
    // and negligible at `end`.
    let inner = (1..steps).map(|step| {
        let x = width * f64::from(step);
        let all_below: f64 = nodes
            .iter()
            .map(|(&places, &count)| (1.0 - gamma_tail(places, x)).powi(count))
            .product();
        1.0 - all_below
    });
    let area = width * (0.5 + inner.sum::<f64>());
    area / places.iter().map(|places| f64::from(*places)).sum::<f64>()
}

/// Returns the probability that a gamma variable exceeds `x`. This equals the probability that a Poisson process has
/// fewer than `shape` events by time `x`.
fn gamma_tail(shape: u32, x: f64) -> f64 {
    let Some(last) = shape.checked_sub(1) else { return 0.0 };
    let last = f64::from(last);
    let mut term = libm::exp(last * libm::log(x) - x - libm::lgamma(last + 1.0));
    let (mut sum, mut events) = (0.0, last);
    // Sum from the last term downwards. Once `events` is below `x` the terms only shrink, so we can stop early.
    while events >= 0.0 && (term > 1e-18 || events > x) {
        sum += term;
        term *= events / x;
        events -= 1.0;
    }
    sum.min(1.0)
}

#[cfg(test)]
mod tests {
    use sim_core::{ClientId, RequestId, Time};

    use super::super::ConsistencyLevel;
    use super::super::placement::position_of;
    use super::super::testing::{X, request_for};
    use super::*;
    use sim_protocol_parts::dots::DotSet;

    #[test]
    fn an_update_is_lost_if_its_client_had_not_read_the_one_before() {
        let lost = |script: &[(u32, &str, &str)], last: &[u64]| {
            let mut history = History::default();
            for (number, (client, command, result)) in (1..).zip(script) {
                let id = RequestId { client: ClientId(*client), number };
                let command =
                    sim_protocol_parts::kv::parse_command(command).expect("the command is valid");
                history.invoke(
                    id,
                    request_for(command, ConsistencyLevel::One, &DotSet::default()),
                    Time::ZERO,
                );
                let result = OperationResult::parse(result).map_or(Outcome::Unknown, Outcome::Ok);
                history.complete(id.client, result, Time::ZERO);
            }
            lost_updates(&history, last.iter().map(|value| (X, *value)))
        };
        let both = [(0, "put x 1", "done"), (1, "get x", "1"), (1, "put x 2", "done")];
        assert_eq!(lost(&both, &[2]), (0, 2));
        let blind = [(0, "put x 1", "done"), (1, "put x 2", "done"), (0, "put x 3", "done")];
        assert_eq!(lost(&blind, &[3]), (1, 3));
        assert_eq!(lost(&blind, &[2, 3]), (1, 3), "of two siblings the higher one counts");
        assert_eq!(lost(&[(0, "put x 1", "?")], &[1]), (0, 0), "it was not acknowledged");
    }

    #[test]
    fn the_largest_share_is_that_of_random_rings() {
        // If a ring is cut at `n` random points, the expected size of the largest arc is H(n) / n, where H(n) is the
        // `n`-th harmonic number.
        for nodes in [1_usize, 2, 10] {
            let harmonic: f64 = (1..=nodes).map(|k| 1.0 / k as f64).sum();
            assert!((largest_share(&vec![1; nodes]) - harmonic / nodes as f64).abs() < 1e-3);
        }
        for places in [3, 150] {
            let rings = 400;
            let sum: f64 = (0..rings)
                .map(|salt| {
                    let of = |node| {
                        (0..places).map(move |n| (position_of(salt, NodeId(node), n), NodeId(node)))
                    };
                    let ring: HashRing = (0..10).flat_map(of).collect();
                    ring.owned().into_values().max().expect("ten nodes") as f64 / 2_f64.powi(64)
                })
                .sum();
            let (mean, prediction) = (sum / rings as f64, largest_share(&[places; 10]));
            assert!(
                (mean / prediction - 1.0).abs() < 0.03,
                "{mean}, not {prediction}, with {places} places"
            );
        }
    }
}
