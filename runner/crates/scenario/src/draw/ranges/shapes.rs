//! Generates network partitions of various shapes.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::{Duration, MachineId, Time};

use super::{between, drawn_fault, shuffled};
use crate::draw::{ends, index_below, pick};
use crate::model::swarm::{PartitionShape, SwarmSettings};

impl SwarmSettings {
    pub(super) fn draw_partitions(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(partitions) = &self.partition else { return };
        if plan.nodes < 2 {
            return;
        }
        let mut at = Time::ZERO;
        loop {
            at = at.saturating_add(between(draw, partitions.every));
            let until = at.saturating_add(between(draw, partitions.lasting));
            if until > self.chaos {
                return;
            }
            let shape = pick(&partitions.shapes, draw);
            let order = shuffled(plan.nodes, draw);
            if let PartitionShape::Flapping = shape {
                plan.faults.extend(flapping(&order, (at, until), draw));
            } else {
                let kinds = divide(shape, order, draw).into_iter();
                plan.faults.extend(kinds.map(|kind| drawn_fault(at, Some(until), kind)));
            }
            at = until;
        }
    }
}

/// The maximum number of times that a flapping partition isolates its node.
const FLAPS: u64 = 8;

fn flapping(order: &[MachineId], (at, until): (Time, Time), draw: &mut KeyedRng) -> Vec<Fault> {
    let flaps = 2 + draw.below(FLAPS - 1);
    let turn = until.since(at).as_nanos() / (2 * flaps);
    let begins = |flap: u64| at.saturating_add(Duration::from_nanos(2 * flap * turn));
    let (alone, rest) = order.split_at(1);
    let flap = |flap| {
        drawn_fault(
            begins(flap),
            Some(begins(flap).saturating_add(Duration::from_nanos(turn))),
            FaultKind::Partition { groups: vec![ends(alone), ends(rest)] },
        )
    };
    // Generate no faults if each period of isolation would round down to zero nanoseconds.
    (0..flaps).filter(|_| turn > 0).map(flap).collect()
}

fn divide(shape: PartitionShape, mut order: Vec<MachineId>, draw: &mut KeyedRng) -> Vec<FaultKind> {
    let partition = |groups: &[&[MachineId]]| {
        vec![FaultKind::Partition { groups: groups.iter().map(|group| ends(group)).collect() }]
    };
    let half = order.len() / 2;
    match shape {
        // A bridge needs a third node between the two sides.
        PartitionShape::Bridge if order.len() < 3 => Vec::new(),
        PartitionShape::OneAlone | PartitionShape::Flapping => {
            partition(&[&order[..1], &order[1..]])
        }
        PartitionShape::Halves => partition(&[&order[..half], &order[half..]]),
        PartitionShape::OneWay => {
            let rest = order.split_off(1);
            let deaf = draw.below(2) == 0;
            let (from, to) = if deaf { (rest, order) } else { (order, rest) };
            vec![FaultKind::Cut { from: ends(&from), to: ends(&to) }]
        }
        // Leave the middle node out of both groups, so that it can communicate with both sides.
        PartitionShape::Bridge => partition(&[&order[..half], &order[half + 1..]]),
        PartitionShape::MajoritiesRing => majorities_ring(&order),
        PartitionShape::Random => {
            let groups = 2 + usize::from(draw.below(2) == 1);
            let mut divided = vec![Vec::new(); groups];
            for machine in order {
                divided[index_below(draw, groups)].push(machine);
            }
            let divided: Vec<&[MachineId]> =
                divided.iter().filter(|group| !group.is_empty()).map(Vec::as_slice).collect();
            if divided.len() < 2 { Vec::new() } else { partition(&divided) }
        }
    }
}

/// Arranges the nodes in a ring, and cuts links so that each node reaches just enough neighbours to form a majority.
fn majorities_ring(ring: &[MachineId]) -> Vec<FaultKind> {
    let nodes = ring.len();
    let near = (nodes / 2).div_ceil(2);
    let cut = |place: usize| {
        let far = (near + 1..nodes - near).map(|step| ring[(place + step) % nodes]);
        let to: Vec<MachineId> = far.collect();
        (!to.is_empty()).then(|| FaultKind::Cut { from: ends(&[ring[place]]), to: ends(&to) })
    };
    (0..nodes).filter_map(cut).collect()
}

#[cfg(test)]
mod tests {
    use sim_core::internal::plan::Endpoint;
    use sim_core::internal::rng::{RngKey, RootRngKeys};

    use super::*;
    use crate::model::swarm::PartitionSettings;

    #[test]
    fn partitions_recur_throughout_the_fault_phase() {
        let (ms, secs) = (Duration::from_millis, Duration::from_secs);
        let partition = Some(PartitionSettings {
            every: (secs(1), secs(2)),
            lasting: (ms(50), secs(1)),
            shapes: vec![PartitionShape::Halves, PartitionShape::OneAlone],
        });
        let swarm =
            SwarmSettings { partition, chaos: Time::ZERO + secs(20), ..SwarmSettings::calm() };
        let faults = swarm.draw(&Plan::calm(3, Time::ZERO + secs(30)), &RootRngKeys::new(1)).faults;
        // A partition starts every one to three seconds, for twenty seconds.
        assert!((6..=20).contains(&faults.len()), "{} partitions", faults.len());
        assert!(faults.iter().all(|fault| matches!(fault.kind, FaultKind::Partition { .. })));
    }

    #[test]
    fn in_a_ring_of_majorities_each_node_reaches_a_different_one() {
        for nodes in [5, 7, 9] {
            let order: Vec<MachineId> = (0..nodes).map(MachineId).collect();
            let cuts =
                divide(PartitionShape::MajoritiesRing, order.clone(), &mut RngKey::new(1).draw());
            let reached = |from: MachineId| {
                let passes = |to: &MachineId| {
                    !cuts.iter().any(|cut| match cut {
                        FaultKind::Cut { from: one, to: other } => {
                            one.contains(&Endpoint::Machine(from))
                                && other.contains(&Endpoint::Machine(*to))
                        }
                        _ => panic!("only cuts make a ring"),
                    })
                };
                order.iter().copied().filter(passes).collect::<Vec<MachineId>>()
            };
            let all: Vec<Vec<MachineId>> = order.iter().map(|&machine| reached(machine)).collect();
            for (place, one) in all.iter().enumerate() {
                assert!(one.len() > order.len() / 2, "{one:?} of {nodes}");
                assert!(!all[..place].contains(one), "{one:?} twice");
            }
        }
        let three = (0..3).map(MachineId).collect();
        assert_eq!(divide(PartitionShape::MajoritiesRing, three, &mut RngKey::new(1).draw()), []);
    }

    #[test]
    fn a_flapping_partition_stays_within_its_time() {
        let order: Vec<MachineId> = (0..3).map(MachineId).collect();
        let (at, until) = (Time::from_nanos(1_000), Time::from_nanos(2_000));
        for key in 0..50 {
            let flaps = flapping(&order, (at, until), &mut RngKey::new(key).draw());
            assert!((2..=8).contains(&flaps.len()));
            assert!(flaps[0].at == at && flaps.last().unwrap().until <= Some(until));
            assert!(flaps.windows(2).all(|pair| pair[0].until < Some(pair[1].at)));
        }
    }

    #[test]
    fn a_random_partition_has_at_least_two_groups() {
        for key in 0..200 {
            let order = (0..4).map(MachineId).collect();
            for kind in divide(PartitionShape::Random, order, &mut RngKey::new(key).draw()) {
                let FaultKind::Partition { groups } = kind else { panic!("no partition") };
                assert!(groups.len() >= 2 && groups.iter().flatten().count() == 4);
            }
        }
    }
}
