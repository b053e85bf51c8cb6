//! Traps: faults that wait for the protocol to do something.
//!
//! A scheduled fault hits a critical moment only by chance. A trap is bound to the moment itself: a
//! node takes a role, reaches a coverage point, sends a message, begins a step, or has made its
//! writes durable. Traps know no protocol: they use the names that the protocol declares.
//!
//! The effect of a trap is bounded. It is armed for an interval, at whose end all its faults have
//! ended, springs a limited number of times, and pauses after each. Its draws are keyed by its
//! number and the ordinal of the moment (rule 6). A fault that it causes is from then on one of the
//! fault schedule.

use crate::contract::protocol::Kind;
use crate::environment::fault::{Family, FaultKind};
use crate::environment::schedule::StepName;
use crate::values::chance::{Chance, Delay};
use crate::values::id::Seat;
use crate::values::rng::Draw;
use crate::values::time::{Duration, Time};

/// A fault that waits for the protocol to do something.
///
/// ```
/// use sim_core::fault::{Family, FaultKind};
/// use sim_core::protocol::Kind;
/// use sim_core::trap::{Blow, IT, Trap, Trigger};
/// use sim_core::{Duration, Seat, Simulation, Status, Time};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// // The sender of the third message crashes a millisecond later, for ever.
/// let crash = FaultKind::Crash { seats: vec![IT], mid_step: false };
/// let trap = Trap::set(Trigger::Message(Kind(0)), Blow::Fault(crash), Time::MAX);
/// let after = Duration::from_millis(1).into();
/// setup.world.traps.push(Trap { nth: Some(3), after, ..trap });
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert_eq!(run.status(Seat(1)), Status::Down, "each of the three sends two at once");
/// assert_eq!(run.counters().faults[Family::Crash as usize], 1);
/// assert_eq!(run.counters().sprung, [1]);
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Trap {
    /// The trigger.
    pub when: Trigger,
    /// The occurrence that springs it, counted from one while the trap is armed; `None` for all of
    /// them. With a role, `Some(0)` means the node that has the role when the trap is armed, or
    /// else the next to take it.
    pub nth: Option<u64>,
    /// The start of the interval in which it is armed.
    pub from: Time,
    /// The end of that interval, and of all faults that it caused, except permanent ones.
    pub until: Time,
    /// The probability that it springs at an occurrence.
    pub chance: Chance,
    /// The largest number of times that it springs.
    pub times: u32,
    /// The pause after it has sprung.
    pub rest: Duration,
    /// The delay from the occurrence to the fault. At least a nanosecond, so that the fault comes
    /// after everything that the protocol does at that instant.
    pub after: Delay,
    /// The duration of the fault; `None` if it lasts for ever, or has none.
    pub lasting: Option<Delay>,
    /// The effect of the trap.
    pub blow: Blow,
}

impl Trap {
    /// A trap that springs at each occurrence, is armed from the beginning until `until`, and whose
    /// fault is permanent.
    #[must_use]
    pub const fn set(when: Trigger, blow: Blow, until: Time) -> Self {
        Self {
            when,
            nth: None,
            from: Time::ZERO,
            until,
            chance: Chance::ALWAYS,
            times: MOST_TIMES,
            rest: Duration::ZERO,
            after: Delay::NONE,
            lasting: None,
            blow,
        }
    }

    /// Whether it targets a node that may have the role already.
    pub(crate) const fn targets_current_role(&self) -> bool {
        matches!(self.when, Trigger::Role(_)) && matches!(self.nth, Some(0))
    }
}

/// The limit for the number of times that a trap springs in a run.
pub const MOST_TIMES: u32 = 10_000;

/// The trigger of a trap. *It* is the node that causes the occurrence.
///
/// ```
/// use sim_core::protocol::Kind;
/// use sim_core::schedule::StepName;
/// use sim_core::trap::Trigger;
///
/// const MESSAGES: [&str; 1] = ["Number"];
/// let says = |when: &Trigger| match when {
///     Trigger::Role(role) => format!("it becomes {role}"),
///     Trigger::Reached(point) => format!("it reaches {point}"),
///     Trigger::Message(Kind(kind)) => format!("it sends {}", MESSAGES[usize::from(*kind)]),
///     Trigger::Step(StepName::Start) => "it starts".to_owned(),
///     Trigger::Step(step) => format!("it begins a step for {step:?}"),
///     Trigger::Persisted => "what it wrote is durable".to_owned(),
/// };
/// assert_eq!(says(&Trigger::Message(Kind(0))), "it sends Number");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Trigger {
    /// A node takes this role. A process that starts takes its first role.
    Role(&'static str),
    /// A node reaches a coverage point.
    Reached(&'static str),
    /// A node sends a message of this kind. Each receiver counts.
    Message(Kind),
    /// A node begins a step of this name.
    Step(StepName),
    /// A flush is over: the writes of a node are durable, and the effects that wait for them are
    /// still to come.
    Persisted,
}

/// The effect of a trap.
///
/// ```
/// use sim_core::protocol::Kind;
/// use sim_core::trap::{Blow, Trap, Trigger, Tampering};
/// use sim_core::{Simulation, Time};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// // The first message is lost.
/// let lost = Trap::set(Trigger::Message(Kind(0)), Blow::Tamper(Tampering::Drop), Time::MAX);
/// setup.world.traps.push(Trap { nth: Some(1), ..lost });
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert_eq!(run.counters().lost, 1);
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Blow {
    /// A fault. Its seats may be [`IT`], [`RECEIVER`], [`another`] and [`REST`].
    Fault(FaultKind),
    /// The node crashes in the middle of the same step: right after the effect that sprang the
    /// trap, or at a random place if the whole step did.
    CutStep,
    /// The message that sprang the trap is tampered with.
    Tamper(Tampering),
}

impl Blow {
    /// The family of faults that it counts as.
    #[must_use]
    pub const fn family(&self) -> Family {
        match self {
            Self::Fault(kind) => kind.family(),
            Self::CutStep => Family::Crash,
            Self::Tamper(Tampering::Drop) => Family::Drop,
            Self::Tamper(Tampering::Delay(_)) => Family::Delay,
            Self::Tamper(Tampering::Copy(_)) => Family::Copy,
        }
    }
}

/// Tampering with a message. A cut link stays cut.
///
/// ```
/// use sim_core::Duration;
/// use sim_core::fault::Family;
/// use sim_core::trap::{Blow, Tampering};
///
/// let late = Blow::Tamper(Tampering::Delay(Duration::from_millis(120).into()));
/// assert_eq!(late.family(), Family::Delay);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tampering {
    /// The message is lost.
    Drop,
    /// The message takes this long instead.
    Delay(Delay),
    /// The message arrives a second time, this long after it was sent.
    Copy(Delay),
}

/// Stands for the node that sprang the trap.
pub const IT: Seat = Seat(u32::MAX);
/// Stands for the receiver of the message that sprang the trap.
pub const RECEIVER: Seat = Seat(u32::MAX - 1);
/// Stands for all nodes that the fault does not name otherwise, [`IT`] excepted.
pub const REST: Seat = Seat(u32::MAX - 2);

/// Stands for a random node that is neither [`IT`] nor named by the fault. Each number stands for a
/// different node.
///
/// ```
/// use sim_core::fault::FaultKind;
/// use sim_core::protocol::Kind;
/// use sim_core::trap::{Blow, Trap, Trigger, another};
/// use sim_core::{Seat, Simulation, Status, Time};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// // The two nodes that did not send the first message crash.
/// let crash = FaultKind::Crash { seats: vec![another(0), another(1)], mid_step: false };
/// let trap = Trap::set(Trigger::Message(Kind(0)), Blow::Fault(crash), Time::MAX);
/// setup.world.traps.push(Trap { nth: Some(1), ..trap });
/// let mut run = Simulation::new(setup);
/// run.run();
/// let down = (0..3).filter(|&seat| run.status(Seat(seat)) == Status::Down);
/// assert_eq!(down.count(), 2);
/// ```
///
/// # Panics
/// If the number is not below [`MOST_OTHERS`].
#[must_use]
pub const fn another(number: u32) -> Seat {
    assert!(number < MOST_OTHERS, "a fault draws at most 1,000 random nodes");
    Seat(REST.0 - 1 - number)
}

/// The largest number of random nodes in a fault.
pub const MOST_OTHERS: u32 = 1_000;

const fn is_stand_in(seat: Seat) -> bool {
    seat.0 >= REST.0 - MOST_OTHERS
}

/// The seats that the stand-ins of a trap's fault mean.
pub(crate) struct StandIns {
    pub(crate) it: Seat,
    pub(crate) receiver: Option<Seat>,
    /// The number of seats.
    pub(crate) seats: u32,
}

impl StandIns {
    /// The fault with real seats; `None` if there are too few nodes to draw from.
    pub(crate) fn resolve(&self, kind: &FaultKind, draw: &mut Draw) -> Option<FaultKind> {
        // The triggering node is never drawn.
        let mut named = vec![self.it];
        let mut others = 0;
        kind.clone().replace_seats(&mut |seat| {
            let known = match seat {
                IT => Some(self.it),
                RECEIVER => self.receiver,
                seat if is_stand_in(seat) => None,
                seat => Some(seat),
            };
            named.extend(known);
            if seat.0 < REST.0 && is_stand_in(seat) {
                others = others.max(REST.0 - seat.0);
            }
            vec![seat]
        });
        let mut left: Vec<Seat> = (0..self.seats).map(Seat).collect();
        left.retain(|seat| !named.contains(seat));
        let mut drawn = Vec::new();
        for _ in 0..others {
            let place = draw.below(u64::try_from(left.len()).ok().filter(|&len| len > 0)?);
            drawn.push(left.remove(usize::try_from(place).expect("below a length")));
        }
        let mut resolved = kind.clone();
        resolved.replace_seats(&mut |seat| match seat {
            IT => vec![self.it],
            RECEIVER => self.receiver.into_iter().collect(),
            REST => left.clone(),
            seat if is_stand_in(seat) => vec![drawn[(REST.0 - seat.0 - 1) as usize]],
            seat => vec![seat],
        });
        Some(resolved)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::id::Endpoint;
    use crate::values::rng::Key;

    fn ends(seats: &[Seat]) -> Vec<Endpoint> {
        seats.iter().map(|&seat| Endpoint::Seat(seat)).collect()
    }

    #[test]
    fn stand_ins_resolve_to_distinct_nodes_and_rest_to_all_others() {
        let targets = StandIns { it: Seat(1), receiver: Some(Seat(2)), seats: 5 };
        let groups = vec![ends(&[IT, another(0)]), ends(&[REST])];
        for key in 0..100 {
            let kind = FaultKind::Partition { groups: groups.clone() };
            let resolved =
                targets.resolve(&kind, &mut Key::new(key).draw()).expect("there are enough");
            let FaultKind::Partition { groups } = resolved else { panic!("another fault") };
            assert_eq!(groups[0][0], Endpoint::Seat(Seat(1)));
            assert_eq!((groups[0].len(), groups[1].len()), (2, 3));
            assert!(!groups[1].contains(&groups[0][0]) && !groups[1].contains(&groups[0][1]));
        }
        let cut = FaultKind::Cut { from: ends(&[IT]), to: ends(&[RECEIVER]) };
        let resolved = FaultKind::Cut { from: ends(&[Seat(1)]), to: ends(&[Seat(2)]) };
        assert_eq!(targets.resolve(&cut, &mut Key::new(0).draw()), Some(resolved));
    }

    #[test]
    fn a_fault_with_too_few_nodes_to_draw_from_does_not_resolve() {
        let targets = StandIns { it: Seat(0), receiver: None, seats: 2 };
        let kind = FaultKind::Pause { seats: vec![another(0), another(1)] };
        assert_eq!(targets.resolve(&kind, &mut Key::new(0).draw()), None);
    }
}
