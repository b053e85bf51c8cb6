//! Traps in a run: what triggers them, and the faults that they cause.

use super::{Event, Simulation};
use crate::contract::client::Client;
use crate::contract::context::Effect;
use crate::contract::decide::{MidStepCrash, StepCause, ask};
use crate::contract::protocol::{Kind, Protocol};
use crate::environment::fault::Fault;
use crate::environment::schedule::StepName;
use crate::environment::trap::{Blow, StandIns, Tampering, Trap, Trigger};
use crate::environment::world::World;
use crate::observe::trace::Happening;
use crate::values::fate::Fate;
use crate::values::id::Seat;
use crate::values::rng::Draw;
use crate::values::time::{Duration, Time};

/// The key of the draws of traps; the families of a swarm have small numbers.
const TRAPS: u64 = u64::MAX - 1;

/// The state of all traps of a run.
pub(super) struct Traps {
    states: Vec<State>,
    /// Of each seat: the incarnation and the role that were seen last.
    roles: Vec<(u32, &'static str)>,
}

#[derive(Clone, Default)]
struct State {
    /// How often its trigger has occurred.
    seen: u64,
    sprung: u32,
    /// The earliest time at which it may spring again.
    ready: Time,
}

impl Traps {
    /// The traps of a world, if it has any.
    pub(super) fn of(world: &World) -> Option<Box<Self>> {
        if world.traps.is_empty() {
            return None;
        }
        let states = vec![State::default(); world.traps.len()];
        let roles = vec![(u32::MAX, ""); world.seats() as usize];
        Some(Box::new(Self { states, roles }))
    }

    /// Counts an occurrence of a trap's trigger; returns its ordinal if the trap may spring.
    fn count(&mut self, number: usize, trap: &Trap, now: Time) -> Option<u64> {
        if now < trap.from || now >= trap.until {
            return None;
        }
        let state = &mut self.states[number];
        state.seen += 1;
        let is_counted = trap.nth.is_none_or(|nth| nth.max(1) == state.seen);
        (is_counted && state.sprung < trap.times && now >= state.ready).then_some(state.seen)
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Springs the traps for a role that a process has taken in the step that is now complete.
    #[cold]
    pub(super) fn notice_role(&mut self, seat: Seat) {
        let Some(role) = self.new_role(seat) else { return };
        if let Some(traps) = &mut self.traps {
            traps.roles[seat.index()] = (self.nodes[seat.index()].incarnation, role);
        }
        self.notice(seat, None, |when| *when == Trigger::Role(role));
    }

    /// Arms a trap for the node that has a role. If several nodes have it, one is drawn. If none
    /// has it, the next node that takes the role springs the trap.
    #[cold]
    pub(super) fn spring_for_current_role(&mut self, number: usize) {
        let Trigger::Role(role) = self.world.traps[number].when else { return };
        let has_it = |seat: &Seat| {
            self.nodes[seat.index()].process.as_ref().is_some_and(|process| process.role() == role)
        };
        let holders = seats_that(&self.world, &has_it);
        if holders.is_empty() {
            return;
        }
        let Some(mut draw) = self.springs(number) else { return };
        let it = holders[draw.index(holders.len())];
        self.spring(number, StandIns { it, receiver: None, seats: self.world.seats() }, draw);
    }

    /// The role of a process, if it is new.
    fn new_role(&self, seat: Seat) -> Option<&'static str> {
        let node = &self.nodes[seat.index()];
        let role = node.process.as_ref()?.role();
        let known = self.traps.as_ref()?.roles[seat.index()];
        (known != (node.incarnation, role)).then_some(role)
    }

    #[cold]
    pub(super) fn notice_point(&mut self, seat: Seat, point: &'static str) {
        self.notice(seat, None, |when| *when == Trigger::Reached(point));
    }

    #[cold]
    pub(super) fn notice_persisted(&mut self, seat: Seat) {
        self.notice(seat, None, |when| *when == Trigger::Persisted);
    }

    /// Springs traps on a message that is sent; returns the fate of the message.
    #[cold]
    pub(super) fn notice_message(&mut self, from: Seat, to: Seat, kind: Kind, drawn: Fate) -> Fate {
        let when = Trigger::Message(kind);
        self.notice(from, Some(to), |waits| *waits == when);
        let mut fate = drawn;
        for number in 0..self.world.traps.len() {
            let trap = &self.world.traps[number];
            let Blow::Tamper(tampering) = trap.blow else { continue };
            if trap.when != when || drawn == Fate::Cut {
                continue;
            }
            if let Some(mut draw) = self.springs(number) {
                self.has_sprung(number);
                self.emit(|| Happening::Tampered);
                fate = tampered(tampering, fate, &mut draw);
            }
        }
        fate
    }

    /// Springs traps on a step whose handler has returned. If one cuts the step: the crash, and the
    /// latest time at which the process must be back.
    #[cold]
    pub(super) fn notice_step(
        &mut self,
        seat: Seat,
        cause: &StepCause<'_>,
        effects: &[Effect<P>],
    ) -> Option<(MidStepCrash, Time)> {
        let is_named = |when: &Trigger| matches!(when, Trigger::Step(step) if names(step, cause));
        self.notice(seat, None, is_named);
        let mut cut: Option<(MidStepCrash, Time)> = None;
        for number in 0..self.world.traps.len() {
            let trap = &self.world.traps[number];
            if !matches!(trap.blow, Blow::CutStep) {
                continue;
            }
            let place = match &trap.when {
                Trigger::Role(role) => (self.new_role(seat) == Some(role)).then_some(None),
                Trigger::Step(_) => is_named(&trap.when).then_some(None),
                when => self.place(seat, when, effects).map(Some),
            };
            let Some(place) = place.filter(|_| !effects.is_empty()) else { continue };
            let Some(mut draw) = self.springs(number) else { continue };
            self.has_sprung(number);
            let trap = &self.world.traps[number];
            let after = place.unwrap_or_else(|| draw.index(effects.len() + 1));
            let lasting = trap.lasting.map(|lasting| lasting.draw(&mut draw));
            if cut.is_none_or(|(cut, _)| after < cut.after) {
                cut = Some((MidStepCrash { after, lasting }, last_moment(trap)));
            }
        }
        cut
    }

    /// The number of effects up to and including the one that triggers a trap.
    fn place(&self, seat: Seat, when: &Trigger, effects: &[Effect<P>]) -> Option<usize> {
        let mut is_clean = self.nodes[seat.index()].disk.is_clean();
        let found = effects.iter().position(|effect| match (when, effect) {
            (Trigger::Reached(point), Effect::Reached { point: reached }) => point == reached,
            (Trigger::Message(kind), Effect::Send { message, .. }) => P::kind(message) == *kind,
            (Trigger::Persisted, Effect::Write { .. } | Effect::Checkpoint { .. }) => {
                is_clean = false;
                false
            }
            // A flush with no writes before it does not wait.
            (Trigger::Persisted, Effect::Flush) => !is_clean,
            _ => false,
        });
        found.map(|place| place + 1)
    }

    /// Springs the traps for a trigger that has just occurred, if they cause faults.
    fn notice(&mut self, it: Seat, receiver: Option<Seat>, is: impl Fn(&Trigger) -> bool) {
        for number in 0..self.world.traps.len() {
            let trap = &self.world.traps[number];
            if !matches!(trap.blow, Blow::Fault(_)) || !is(&trap.when) {
                continue;
            }
            if let Some(draw) = self.springs(number) {
                self.spring(number, StandIns { it, receiver, seats: self.world.seats() }, draw);
            }
        }
    }

    /// Counts an occurrence of a trap's trigger; returns its draws if the trap springs.
    fn springs(&mut self, number: usize) -> Option<Draw> {
        let trap = &self.world.traps[number];
        let seen = self.traps.as_mut()?.count(number, trap, self.now)?;
        let key = self.keys.nemesis.about(TRAPS).about(number as u64).about(seen);
        let key = ask(self.decider.as_ref(), key, |decider, key| decider.trap(number, key));
        let mut draw = key.draw();
        draw.chance(trap.chance).then_some(draw)
    }

    fn has_sprung(&mut self, number: usize) {
        let Trap { rest, ref blow, .. } = self.world.traps[number];
        if let Blow::Tamper(_) = blow {
            self.counters.fault(blow.family());
        }
        self.counters.sprung(number);
        if let Some(traps) = &mut self.traps {
            let state = &mut traps.states[number];
            state.sprung += 1;
            state.ready = self.now.saturating_add(rest);
        }
    }

    /// Adds the fault of a trap to the fault schedule.
    fn spring(&mut self, number: usize, targets: StandIns, mut draw: Draw) {
        let trap = &self.world.traps[number];
        let Blow::Fault(kind) = &trap.blow else { return };
        let Some((at, until)) = interval(trap, self.now, &mut draw) else { return };
        let Some(kind) = targets.resolve(kind, &mut draw) else { return };
        self.has_sprung(number);
        let fault = Fault { at, until, kind };
        self.emit(|| Happening::Sprung { seat: targets.it, fault: &fault });
        let planned = u32::try_from(self.world.faults.len()).expect("fewer than 2³² faults");
        self.world.faults.push(fault);
        self.queue.push_first(at, Event::FaultBegins { fault: planned });
        if let Some(until) = until {
            self.queue.push_first(until, Event::FaultEnds { fault: planned });
        }
    }
}

fn seats_that(world: &World, qualify: &dyn Fn(&Seat) -> bool) -> Vec<Seat> {
    (0..world.seats()).map(Seat).filter(qualify).collect()
}

/// The beginning and the end of the fault of a trap that springs now, unless it would begin too late.
fn interval(trap: &Trap, now: Time, draw: &mut Draw) -> Option<(Time, Option<Time>)> {
    let at = now.saturating_add(trap.after.draw(draw).max(NEXT));
    let last = last_moment(trap);
    if at >= last {
        return None;
    }
    let end = trap.lasting.map(|lasting| at.saturating_add(lasting.draw(draw)));
    Some((at, end.map(|end| end.min(last).max(at.saturating_add(NEXT)))))
}

/// The last instant at which faults of a trap may last: an event at the trap's end finds everything
/// restored.
fn last_moment(trap: &Trap) -> Time {
    Time::from_nanos(trap.until.as_nanos() - NEXT.as_nanos())
}

/// A fault begins after all events of the instant that triggered its trap.
const NEXT: Duration = Duration::from_nanos(1);

fn tampered(tampering: Tampering, fate: Fate, draw: &mut Draw) -> Fate {
    match (tampering, fate) {
        (Tampering::Drop, _) => Fate::Lost,
        (Tampering::Delay(delay), Fate::Arrives { copy, .. }) => {
            Fate::Arrives { after: delay.draw(draw), copy }
        }
        (Tampering::Copy(delay), Fate::Arrives { after, .. }) => {
            Fate::Arrives { after, copy: Some(delay.draw(draw)) }
        }
        (Tampering::Delay(delay) | Tampering::Copy(delay), _) => {
            Fate::Arrives { after: delay.draw(draw), copy: None }
        }
    }
}

/// Whether a step has this name.
fn names(step: &StepName, cause: &StepCause<'_>) -> bool {
    match (step, cause) {
        (StepName::Start, StepCause::Start)
        | (StepName::Request, StepCause::Request)
        | (StepName::Disk, StepCause::Disk) => true,
        (StepName::Message(one), StepCause::Message(other)) => one == other,
        (StepName::Timer(name), StepCause::Timer(timer)) => *name == format!("{timer:?}"),
        _ => false,
    }
}
