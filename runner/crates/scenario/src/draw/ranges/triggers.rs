//! Generates faults that are triggered by protocol events.

use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::trigger::{
    IT, MessageTampering, REST, Trigger, TriggeredAction, TriggeredFault, another,
};
use sim_core::{Duration, MachineId, Time};

use super::{between, u32_below};
use crate::draw::pick;
use crate::model::swarm::SwarmSettings;

/// The probability that a trigger fires when its event occurs is chosen from these percentages. If triggers always
/// fired, the protocol might never make enough progress for a fault to expose a bug.
const FIRE_PERCENTS: [u32; 3] = [100, 50, 10];

impl SwarmSettings {
    pub(super) fn draw_triggers(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let Some(triggers) = &self.triggers else { return };
        for _ in 0..=u32_below(draw, triggers.count) {
            let when = pick(&triggers.at, draw);
            let action = action(draw);
            let chance = Probability::from_percent(pick(&FIRE_PERCENTS, draw));
            let after = DelayDistribution::Uniform {
                from: Duration::ZERO,
                to: between(draw, triggers.after),
            };
            let (from, to) = triggers.lasting;
            let lasting = Some(DelayDistribution::Uniform { from, to });
            let set = TriggeredFault::set(when, action, self.chaos);
            // Use the longest possible fault duration as the cooldown (`rest`), so that the trigger's faults rarely
            // overlap.
            plan.triggers.push(TriggeredFault { chance, rest: to, after, lasting, ..set });
        }
    }
}

/// The probability of delivering a late duplicate of a message is chosen from these percentages.
const DUPLICATE_PERCENTS: [u32; 3] = [20, 5, 1];

impl SwarmSettings {
    /// Adds triggers that deliver a duplicate of a message much later, for example after a restart or two elections.
    /// These triggers are added to half of the runs that wait for a message, and only if the scenario allows the
    /// network to duplicate messages.
    pub(super) fn draw_late_copies(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let may_copy = self.duplicate.is_some() || !plan.network.link.duplicate.is_never();
        let triggers = self.triggers.iter().flat_map(|settings| &settings.at);
        let messages = triggers.filter(|when| matches!(when, Trigger::Message(_)));
        let chance = Probability::from_percent(pick(&DUPLICATE_PERCENTS, draw));
        if draw.below(2) == 0 || !may_copy {
            return;
        }
        let chaos = self.chaos.as_nanos();
        let (from, to) = (Duration::from_nanos(chaos / 100), Duration::from_nanos(chaos / 4));
        // Stop creating duplicates early enough that all of them arrive before fault injection ends.
        let until = Time::from_nanos(chaos - chaos / 4);
        for when in messages {
            let copy =
                TriggeredAction::Tamper(MessageTampering::Copy(DelayDistribution::Uniform {
                    from,
                    to,
                }));
            plan.triggers
                .push(TriggeredFault { chance, ..TriggeredFault::set(when.clone(), copy, until) });
        }
    }
}

/// Chooses the fault to apply to the node that fires a trigger. This is a crash, a mid-step crash, a pause or a
/// partition. A partition isolates either that node alone, or that node and one other.
fn action(draw: &mut KeyedRng) -> TriggeredAction {
    let partition = |with: &[MachineId]| {
        let group = with.iter().map(|&machine| Endpoint::Machine(machine)).collect();
        FaultKind::Partition { groups: vec![group, vec![Endpoint::Machine(REST)]] }
    };
    TriggeredAction::Fault(match draw.below(5) {
        0 => FaultKind::Crash { machines: vec![IT], mid_step: false },
        1 => return TriggeredAction::CutStep,
        2 => FaultKind::Pause { machines: vec![IT] },
        3 => partition(&[IT]),
        _ => partition(&[IT, another(0)]),
    })
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RootRngKeys;

    use super::*;
    use crate::model::swarm::TriggeredFaultSettings;

    #[test]
    fn triggers_are_armed_until_the_fault_phase_ends() {
        let ms = Duration::from_millis;
        let (at, after, lasting) =
            (vec![Trigger::Role("leader")], (ms(0), ms(150)), (ms(50), ms(400)));
        let triggers = Some(TriggeredFaultSettings { at, count: 3, after, lasting });
        let swarm =
            SwarmSettings { triggers, chaos: Time::ZERO + ms(20_000), ..SwarmSettings::calm() };
        let base = Plan::calm(3, Time::ZERO + ms(30_000));
        let drawn = swarm.draw(&base, &RootRngKeys::new(1)).triggers;
        assert!((1..=3).contains(&drawn.len()));
        assert!(drawn.iter().all(|trigger| trigger.until == swarm.chaos));
    }

    #[test]
    fn every_fault_is_combined_with_every_trigger() {
        let ms = Duration::from_millis;
        let at = vec![Trigger::Role("leader"), Trigger::Reached("split_vote")];
        let (after, lasting) = ((ms(0), ms(150)), (ms(50), ms(400)));
        let triggers = Some(TriggeredFaultSettings { at: at.clone(), count: 3, after, lasting });
        let swarm =
            SwarmSettings { triggers, chaos: Time::ZERO + ms(20_000), ..SwarmSettings::calm() };
        let base = Plan::calm(3, Time::ZERO + ms(30_000));
        let drawn = (0..300).flat_map(|seed| swarm.draw(&base, &RootRngKeys::new(seed)).triggers);
        let drawn: Vec<TriggeredFault> = drawn.collect();
        // Each of the 300 runs has one to three triggers, so expect 600 in total, with a standard deviation of 14.
        assert!((544..656).contains(&drawn.len()), "{} traps", drawn.len());
        for moment in &at {
            let mut actions: Vec<&TriggeredAction> = Vec::new();
            for trigger in drawn.iter().filter(|trigger| trigger.when == *moment) {
                if !actions.contains(&&trigger.action) {
                    actions.push(&trigger.action);
                }
            }
            assert_eq!(actions.len(), 5, "{moment:?}: {actions:?}");
        }
    }
}
