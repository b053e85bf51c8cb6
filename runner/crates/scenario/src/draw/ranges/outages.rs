//! Generates random node outages: crashes, pauses and stopped clocks.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{AffectedNodeLimit, Plan};
use sim_core::{Duration, MachineId, Time};

use super::{between, drawn_fault, shuffled, u32_below};
use crate::draw::{ends, pick};
use crate::model::swarm::{OutageSettings, OutageTarget, SwarmSettings};

/// An interval during which one node is affected by a fault.
struct NodeOutage {
    machine: MachineId,
    at: Time,
    until: Time,
}

impl SwarmSettings {
    pub(super) fn draw_crashes(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(crashes) = &self.crash else { return };
        self.draw_outages(plan, crashes, draw, |machine, draw| {
            let mid_step = draw.chance(crashes.mid_step);
            FaultKind::Crash { machines: vec![machine], mid_step }
        });
    }

    pub(super) fn draw_pauses(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(pauses) = &self.pause else { return };
        self.draw_outages(plan, pauses, draw, |machine, _| FaultKind::Pause {
            machines: vec![machine],
        });
    }

    /// Picks some of the paused nodes and cuts their incoming links until after they have resumed. When such a node
    /// resumes, it acts on stale state. It also processes replies that were queued before the links were cut as if they
    /// had just arrived.
    pub(super) fn draw_isolated_resumes(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(partitions) = self.partition.as_ref().filter(|_| plan.nodes > 1) else { return };
        let mut cuts = Vec::new();
        for fault in &plan.faults {
            let (FaultKind::Pause { machines }, Some(resumes)) = (&fault.kind, fault.until) else {
                continue;
            };
            let asleep = resumes.since(fault.at);
            let at = fault.at.saturating_add(between(draw, (Duration::ZERO, asleep)));
            let until = resumes.saturating_add(between(draw, partitions.lasting)).min(self.chaos);
            if draw.below(2) == 0 && at < until {
                let all = (0..plan.nodes).map(MachineId);
                let rest: Vec<MachineId> =
                    all.filter(|machine| !machines.contains(machine)).collect();
                let kind = FaultKind::Cut { from: ends(&rest), to: ends(machines) };
                cuts.push(drawn_fault(at, Some(until), kind));
            }
        }
        plan.faults.extend(cuts);
    }

    pub(super) fn draw_clock_stops(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(stops) = &self.clock_stops else { return };
        self.draw_outages(plan, stops, draw, |machine, _| FaultKind::ClockStops {
            machines: vec![machine],
        });
    }

    pub(super) fn draw_outages(
        &self,
        plan: &mut Plan,
        outages: &OutageSettings,
        draw: &mut KeyedRng,
        kind: impl Fn(MachineId, &mut KeyedRng) -> FaultKind,
    ) {
        let nodes = plan.nodes;
        let at_most = if plan.safety_only { AffectedNodeLimit::Any } else { outages.at_most };
        let bound = at_most.of(nodes);
        let mut back: Vec<Time> = vec![Time::ZERO; nodes as usize];
        let mut gone = 0;
        let mut at = Time::ZERO;
        loop {
            at = at.saturating_add(between(draw, outages.every));
            let until = at.saturating_add(between(draw, outages.lasting));
            for outage in outages.targets(nodes, (at, until), draw) {
                let NodeOutage { machine, at, until } = outage;
                let kind = kind(machine, draw);
                if until > self.chaos {
                    // Skip an outage if it would end after the fault injection phase. This can happen to the last few
                    // nodes of a rolling restart.
                    continue;
                }
                let out = back.iter().filter(|&&back| back > at).count();
                if back[machine.index()] > at || out >= bound {
                    continue;
                }
                let most_gone = AffectedNodeLimit::Minority.of(nodes).min(bound);
                let never = !outages.permanent.is_never() && draw.chance(outages.permanent);
                let until = if never && gone < most_gone { None } else { Some(until) };
                gone += usize::from(until.is_none());
                back[machine.index()] = until.unwrap_or(Time::MAX);
                plan.faults.push(drawn_fault(at, until, kind));
            }
            if until > self.chaos {
                return;
            }
        }
    }
}

impl OutageSettings {
    /// Chooses the nodes that an outage affects, and when the outage starts and ends on each node.
    fn targets(
        &self,
        nodes: u32,
        (at, until): (Time, Time),
        draw: &mut KeyedRng,
    ) -> Vec<NodeOutage> {
        let aim = match &self.aims[..] {
            [] => OutageTarget::Any,
            [one] => *one,
            several => pick(several, draw),
        };
        let at_once = |machines: &[MachineId]| {
            machines
                .iter()
                .map(|&machine| NodeOutage { machine, at, until })
                .collect::<Vec<NodeOutage>>()
        };
        match aim {
            OutageTarget::Any => at_once(&[MachineId(u32_below(draw, nodes))]),
            OutageTarget::Minority => {
                let most = u32::try_from(AffectedNodeLimit::Minority.of(nodes))
                    .expect("fewer than 2³² nodes")
                    .max(1);
                let many = 1 + u32_below(draw, most);
                at_once(&shuffled(nodes, draw)[..many as usize])
            }
            OutageTarget::All => at_once(&shuffled(nodes, draw)),
            OutageTarget::Rolling => {
                let lasting = until.since(at);
                let mut begins = at;
                let mut rolling = Vec::new();
                for machine in shuffled(nodes, draw) {
                    let until = begins.saturating_add(lasting);
                    rolling.push(NodeOutage { machine, at: begins, until });
                    begins = until;
                }
                rolling
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::chance::Probability;
    use sim_core::internal::rng::RootRngKeys;

    use super::*;

    #[test]
    fn with_a_limit_of_one_a_node_restarts_before_the_next_crashes() {
        let (ms, secs) = (Duration::from_millis, Duration::from_secs);
        let crash = Some(OutageSettings {
            every: (secs(1), secs(2)),
            lasting: (ms(10), ms(500)),
            at_most: AffectedNodeLimit::One,
            mid_step: Probability::NEVER,
            aims: vec![OutageTarget::Any],
            permanent: Probability::NEVER,
        });
        let swarm = SwarmSettings { crash, chaos: Time::ZERO + secs(20), ..SwarmSettings::calm() };
        let faults = swarm.draw(&Plan::calm(3, Time::ZERO + secs(30)), &RootRngKeys::new(1)).faults;
        assert!((9..=20).contains(&faults.len()), "{} crashes", faults.len());
        assert!(faults.windows(2).all(|pair| pair[0].until < Some(pair[1].at)));
    }
}
