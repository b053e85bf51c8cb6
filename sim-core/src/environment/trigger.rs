//! Triggers, which inject a fault when a specific protocol event occurs.
//!
//! A fault that is scheduled for a fixed time will only hit a critical moment by chance. A trigger instead waits for an
//! event, such as a node entering a role, reaching a coverage point, sending a message, beginning a step or completing
//! a flush. Triggers work with any protocol, because they refer to events by the names that the protocol declares.
//!
//! A trigger's impact on a run is limited. It is only armed during a given interval, and its temporary faults all end
//! within that interval. It fires a limited number of times, with a pause after each firing.
//!
//! A trigger's random numbers are derived from its index and from how many times its event has occurred (rule 6 in the
//! crate docs). Each fault that it causes is added to the fault schedule.

use crate::contract::protocol::MessageKindId;
use crate::environment::fault::{FaultCategory, FaultKind};
use crate::environment::schedule::StepKind;
use crate::values::chance::{DelayDistribution, Probability};
use crate::values::id::MachineId;
use crate::values::rng::KeyedRng;
use crate::values::time::{Duration, Time};

/// A rule that injects a fault when a specific protocol event occurs, such as a node becoming leader.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TriggeredFault {
    /// The event that triggers the fault.
    pub when: Trigger,
    /// If `Some(n)`, only the `n`th occurrence of the trigger can cause the fault. Occurrences are numbered from 1,
    /// starting at time `from`. If `None`, any occurrence can cause the fault.
    ///
    /// For a role trigger, `Some(0)` selects the node that already has the role at time `from`. If there is no such
    /// node, it selects the next node to enter the role.
    pub nth: Option<u64>,
    /// The time from which the trigger is active.
    pub from: Time,
    /// The time at which the trigger is disarmed. Any faults that the trigger has caused also end by this time, unless
    /// they are permanent.
    pub until: Time,
    /// The probability that an occurrence of the trigger causes the fault.
    pub chance: Probability,
    /// The maximum number of times that the fault is injected.
    pub times: u32,
    /// The cooldown after the trigger fires, during which it cannot fire again.
    pub rest: Duration,
    /// The delay between the trigger and the fault. The delay is always at least one nanosecond, so the fault comes
    /// after everything that the protocol does at the instant of the trigger.
    pub after: DelayDistribution,
    /// The duration of the fault; `None` if it is permanent or instantaneous.
    pub lasting: Option<DelayDistribution>,
    /// The action to take when the trigger occurs.
    pub action: TriggeredAction,
}

impl TriggeredFault {
    /// Creates a trigger that is armed from the start of the run to the time `until`. It fires every time its event
    /// occurs, and the faults that it causes are permanent.
    #[must_use]
    pub const fn set(when: Trigger, action: TriggeredAction, until: Time) -> Self {
        Self {
            when,
            nth: None,
            from: Time::ZERO,
            until,
            chance: Probability::ALWAYS,
            times: MOST_TIMES,
            rest: Duration::ZERO,
            after: DelayDistribution::NONE,
            lasting: None,
            action,
        }
    }

    /// Returns the fault that the trigger injects, or `None` if it interrupts a step or tampers with a message.
    #[must_use]
    pub const fn kind(&self) -> Option<&FaultKind> {
        match &self.action {
            TriggeredAction::Fault(kind) => Some(kind),
            TriggeredAction::CutStep | TriggeredAction::Tamper(_) => None,
        }
    }

    /// Returns whether the trigger targets whichever node already has its role at the time the trigger is armed.
    pub(crate) const fn targets_current_role(&self) -> bool {
        matches!(self.when, Trigger::Role(_)) && matches!(self.nth, Some(0))
    }
}

/// The upper limit on how many times a trigger fires in one run.
pub const MOST_TIMES: u32 = 10_000;

/// The [`Trigger::Reached`] that occurs when a Linux program logs a kind of line for the first time. It is not a coverage
/// point, so it changes no run that has no such trigger.
pub const NEW_LOG_LINE: &str = "new_log_line";

/// The event that fires a trigger. The trigger's fault can refer to the triggering node as [`IT`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Trigger {
    /// A node enters this role. Starting in the role counts as entering it.
    Role(&'static str),
    /// A node reaches a coverage point.
    Reached(&'static str),
    /// A node sends a message of this kind. A message with several receivers counts as one occurrence per receiver.
    Message(MessageKindId),
    /// A node starts to handle this kind of input.
    Step(StepKind),
    /// A flush has completed, but the effects that were waiting for it have not been applied yet.
    Persisted,
    /// A node has had a number of effects. The run's [`EffectTrigger`](crate::internal::timing::EffectTrigger) for this fault
    /// specifies the node and the number.
    Effect,
}

/// The action that an event-triggered fault (a [`TriggeredFault`]) takes when it fires.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TriggeredAction {
    /// Injects a fault. Its targets may include the placeholders [`IT`], [`RECEIVER`], [`another`] and [`REST`].
    Fault(FaultKind),
    /// Crashes the node in the middle of the step that fired the trigger. If the event was one of the step's
    /// effects, the crash comes right after that effect. If the trigger was the start of the step, the crash comes at a
    /// random point.
    CutStep,
    /// Tampers with the message that fired the trigger.
    Tamper(MessageTampering),
}

impl TriggeredAction {
    /// Returns the category under which this action is counted in the fault statistics.
    #[must_use]
    pub const fn category(&self) -> FaultCategory {
        match self {
            Self::Fault(kind) => kind.category(),
            Self::CutStep => FaultCategory::Crash,
            Self::Tamper(MessageTampering::Drop) => FaultCategory::Drop,
            Self::Tamper(MessageTampering::Delay(_)) => FaultCategory::Delay,
            Self::Tamper(MessageTampering::Copy(_)) => FaultCategory::Copy,
        }
    }
}

/// A way of tampering with a message. Tampering has no effect if the message is sent over a link that has been cut.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageTampering {
    /// The message is lost.
    Drop,
    /// The message arrives after this delay instead of its usual latency.
    Delay(DelayDistribution),
    /// The message is duplicated. The copy arrives with this delay, measured from when the original was sent.
    Copy(DelayDistribution),
}

/// A placeholder for the node that fired the trigger.
pub const IT: MachineId = MachineId(u32::MAX);
/// A placeholder for the receiver of the message that fired the trigger.
pub const RECEIVER: MachineId = MachineId(u32::MAX - 1);
/// A placeholder for all remaining nodes, that is, every node except [`IT`] and the fault's other targets.
pub const REST: MachineId = MachineId(u32::MAX - 2);

/// Returns a placeholder for a randomly chosen node. The node is never [`IT`] or a node that the fault names
/// explicitly. Placeholders with different values of `number` resolve to different nodes.
///
/// ```
/// use sim_core::internal::fault::FaultKind;
/// use sim_core::internal::trigger::{another, Trigger, TriggeredAction, TriggeredFault};
/// use sim_core::internal::{ProcessStatus, Simulation};
/// use sim_core::protocol::MessageKindId;
/// use sim_core::{MachineId, Time};
/// # let mut setup = sim_core::internal::example::asking(&[7]);
///
/// // The two nodes that did not send the first message crash.
/// let crash = FaultKind::Crash { machines: vec![another(0), another(1)], mid_step: false };
/// let trigger = TriggeredFault::set(Trigger::Message(MessageKindId(0)), TriggeredAction::Fault(crash), Time::MAX);
/// setup.plan.triggers.push(TriggeredFault { nth: Some(1), ..trigger });
/// let mut run = Simulation::new(setup);
/// run.run();
/// let down = (0..3).filter(|&machine| run.status(MachineId(machine)) == ProcessStatus::Down);
/// assert_eq!(down.count(), 2);
/// ```
///
/// # Panics
///
/// Panics if `number` is greater than or equal to [`MOST_OTHERS`].
#[must_use]
pub const fn another(number: u32) -> MachineId {
    assert!(number < MOST_OTHERS, "a fault draws at most 1,000 random nodes");
    MachineId(REST.0 - 1 - number)
}

/// The maximum number of randomly chosen nodes that one fault can target.
pub const MOST_OTHERS: u32 = 1_000;

/// Whether `machine` stands for machines that are only chosen when a trigger fires.
#[must_use]
pub const fn is_placeholder(machine: MachineId) -> bool {
    machine.0 >= REST.0 - MOST_OTHERS
}

/// The information needed to replace the placeholders in a trigger's fault with actual machines.
pub(crate) struct TriggeredFaultTargets {
    pub(crate) it: MachineId,
    pub(crate) receiver: Option<MachineId>,
    /// The number of machines in the cluster.
    pub(crate) machines: u32,
}

impl TriggeredFaultTargets {
    /// Replaces the placeholders in a fault. Returns `None` if there are too few nodes to choose from.
    pub(crate) fn resolve(&self, kind: &FaultKind, draw: &mut KeyedRng) -> Option<FaultKind> {
        // Exclude the triggering node from the random choice.
        let mut named = vec![self.it];
        let mut others = 0;
        kind.clone().replace_machines(&mut |machine| {
            let known = match machine {
                IT => Some(self.it),
                RECEIVER => self.receiver,
                machine if is_placeholder(machine) => None,
                machine => Some(machine),
            };
            named.extend(known);
            if machine.0 < REST.0 && is_placeholder(machine) {
                others = others.max(REST.0 - machine.0);
            }
            vec![machine]
        });
        let mut left: Vec<MachineId> = (0..self.machines).map(MachineId).collect();
        left.retain(|machine| !named.contains(machine));
        let mut drawn = Vec::new();
        for _ in 0..others {
            let place = draw.below(u64::try_from(left.len()).ok().filter(|&len| len > 0)?);
            drawn.push(left.remove(usize::try_from(place).expect("the result is a valid index")));
        }
        let mut resolved = kind.clone();
        resolved.replace_machines(&mut |machine| match machine {
            IT => vec![self.it],
            RECEIVER => self.receiver.into_iter().collect(),
            REST => left.clone(),
            machine if is_placeholder(machine) => vec![drawn[(REST.0 - machine.0 - 1) as usize]],
            machine => vec![machine],
        });
        Some(resolved)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::id::Endpoint;
    use crate::values::rng::RngKey;

    fn ends(machines: &[MachineId]) -> Vec<Endpoint> {
        machines.iter().map(|&machine| Endpoint::Machine(machine)).collect()
    }

    #[test]
    fn stand_ins_resolve_to_distinct_nodes_and_rest_to_all_others() {
        let targets =
            TriggeredFaultTargets { it: MachineId(1), receiver: Some(MachineId(2)), machines: 5 };
        let groups = vec![ends(&[IT, another(0)]), ends(&[REST])];
        for key in 0..100 {
            let kind = FaultKind::Partition { groups: groups.clone() };
            let resolved =
                targets.resolve(&kind, &mut RngKey::new(key).draw()).expect("there are enough");
            let FaultKind::Partition { groups } = resolved else { panic!("another fault") };
            assert_eq!(groups[0][0], Endpoint::Machine(MachineId(1)));
            assert_eq!((groups[0].len(), groups[1].len()), (2, 3));
            assert!(!groups[1].contains(&groups[0][0]) && !groups[1].contains(&groups[0][1]));
        }
        let cut = FaultKind::Cut { from: ends(&[IT]), to: ends(&[RECEIVER]) };
        let resolved = FaultKind::Cut { from: ends(&[MachineId(1)]), to: ends(&[MachineId(2)]) };
        assert_eq!(targets.resolve(&cut, &mut RngKey::new(0).draw()), Some(resolved));
    }

    #[test]
    fn a_fault_with_too_few_nodes_to_draw_from_does_not_resolve() {
        let targets = TriggeredFaultTargets { it: MachineId(0), receiver: None, machines: 2 };
        let kind = FaultKind::Pause { machines: vec![another(0), another(1)] };
        assert_eq!(targets.resolve(&kind, &mut RngKey::new(0).draw()), None);
    }
}
