//! Generates message priorities, to find bugs that need a rare delivery order rather than a fault.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{LinkSettings, Plan};
use sim_core::{Duration, MachineId, Time};

use super::{between, drawn_fault, shuffled, u32_below};
use crate::draw::{ends, pick};
use crate::model::swarm::{MessagePrioritySettings, SwarmSettings};

impl SwarmSettings {
    /// Generates random priorities, and adds them to `plan` as faults that change link latencies. All other link
    /// settings are copied from `link`.
    pub(super) fn draw_priorities(&self, plan: &mut Plan, link: LinkSettings, draw: &mut KeyedRng) {
        let Some(priorities) = &self.priorities else { return };
        let all = shuffled(plan.nodes, draw);
        let mut demotions: Vec<Demotion> =
            all.iter().map(|&from| (Time::ZERO, from, None)).collect();
        let chaos = self.chaos.since(Time::ZERO);
        let mut changes: Vec<Demotion> = (0..priorities.changes)
            .map(|_| {
                let at = Time::ZERO + between(draw, (Duration::ZERO, chaos));
                let (from, to) = (pick(&all, draw), pick(&all, draw));
                // Choose at random whether this change demotes a single link or all of the node's outgoing links.
                let is_link = u32_below(draw, 2) == 0 && to != from;
                (at, from, is_link.then_some(to))
            })
            .collect();
        changes.sort_by_cached_key(|(at, ..)| *at);
        demotions.append(&mut changes);
        let lowest = demotions.len() - 1;
        for (place, (at, from, to)) in demotions.into_iter().enumerate() {
            let latency = priorities.latency(lowest - place).into();
            let others = || all.iter().copied().filter(|&other| other != from).collect();
            let to: Vec<MachineId> = to.map_or_else(others, |to| vec![to]);
            let (from, to, link) = (ends(&[from]), ends(&to), LinkSettings { latency, ..link });
            if !to.is_empty() {
                let kind = FaultKind::Link { from, to, link };
                plan.faults.push(drawn_fault(at, Some(self.chaos), kind));
            }
        }
    }
}

/// A demotion to the lowest priority, as (time, sender, receiver). A receiver of `None` means all receivers.
type Demotion = (Time, MachineId, Option<MachineId>);

impl MessagePrioritySettings {
    /// Returns the latency of the priority level that has `below` levels beneath it.
    fn latency(&self, below: usize) -> Duration {
        let (shortest, longest) = self.latency;
        let halved =
            u32::try_from(below).ok().and_then(|below| longest.as_nanos().checked_shr(below));
        shortest.max(Duration::from_nanos(halved.unwrap_or(0)))
    }
}

#[cfg(test)]
mod tests {
    use sim_core::chance::{DelayDistribution, Probability};
    use sim_core::internal::rng::RootRngKeys;

    use super::*;

    #[test]
    fn the_latency_doubles_with_each_step_down() {
        let ms = Duration::from_millis;
        let priorities = Some(MessagePrioritySettings { latency: (ms(1), ms(400)), changes: 2 });
        let chaos = Time::ZERO + Duration::from_secs(20);
        let swarm = SwarmSettings { priorities, chaos, ..SwarmSettings::calm() };
        let faults = swarm.draw(&Plan::calm(3, chaos), &RootRngKeys::new(1)).faults;
        let latencies = faults.iter().map(|fault| match &fault.kind {
            FaultKind::Link { link, .. } => link.latency.to_string(),
            other => panic!("{other:?}"),
        });
        assert_eq!(Vec::from_iter(latencies), ["25ms", "50ms", "100ms", "200ms", "400ms"]);
    }

    #[test]
    fn a_changed_priority_is_the_lowest() {
        let ms = Duration::from_millis;
        let chaos = Time::ZERO + Duration::from_secs(20);
        let loss = Some((Probability::from_percent(5), Probability::from_percent(5)));
        let priorities = Some(MessagePrioritySettings { latency: (ms(1), ms(400)), changes: 3 });
        let swarm = SwarmSettings { priorities, loss, chaos, ..SwarmSettings::calm() };
        let base = Plan::calm(5, chaos);
        let (mut links, mut nodes) = (0, 0);
        for seed in 0..100 {
            let plan = swarm.draw(&base, &RootRngKeys::new(seed));
            let mut longest = Duration::ZERO;
            // Skip the first fault, which applies to the whole network.
            for fault in &plan.faults[1..] {
                let FaultKind::Link { to, link, .. } = &fault.kind else { panic!("{fault:?}") };
                let DelayDistribution::Fixed(latency) = link.latency else { panic!("{fault:?}") };
                assert!(latency > longest && fault.until == Some(chaos));
                assert_eq!(link.loss, Probability::from_percent(5), "what else was drawn stays");
                longest = latency;
                links += u32::from(to.len() == 1);
                nodes += u32::from(to.len() == 4);
            }
            assert_eq!((plan.faults.len(), longest), (1 + 5 + 3, ms(400)));
        }
        // About half of the 300 changes pick a single link. A fifth of these links lead from a node to itself and do
        // not count, so the expected number is 120 ± 8.5.
        assert!((86..154).contains(&links), "{links} links");
        assert_eq!(links + nodes, 800);
    }
}
