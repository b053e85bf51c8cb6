//! Detects the triggers of traps during a run, and injects their faults.

use super::{Event, RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::context::Effect;
use crate::contract::decide::{MidStepCrash, StepCause, ask};
use crate::contract::protocol::{Kind, Protocol};
use crate::environment::fault::Fault;
use crate::environment::schedule::StepName;
use crate::environment::trap::{Blow, StandIns, Tampering, Trap, Trigger};
use crate::environment::world::World;
use crate::observe::trace::Happening;
use crate::run::node::Node;
use crate::values::fate::Fate;
use crate::values::id::Seat;
use crate::values::rng::Draw;
use crate::values::time::{Duration, Time};

/// Selects the random stream for traps. It is large to avoid the streams of a swarm's fault families.
const TRAPS: u64 = u64::MAX - 1;

/// The state of all traps of a run.
pub(super) struct Traps {
    states: Vec<State>,
    /// The last observed incarnation and role of each process.
    roles: Vec<(u32, &'static str)>,
}

#[derive(Clone, Default)]
struct State {
    /// How many times the trigger has occurred.
    seen: u64,
    sprung: u32,
    /// The earliest time at which the trap may fire again.
    ready: Time,
}

/// Something that has just occurred, and that traps may be waiting for.
#[derive(Clone, Copy)]
enum Occurrence<'a> {
    Role(&'static str),
    Reached(&'static str),
    Persisted,
    Message(Kind),
    Step(&'a StepCause<'a>),
}

impl Occurrence<'_> {
    fn matches(self, trigger: &Trigger) -> bool {
        match (self, trigger) {
            (Self::Role(one), Trigger::Role(other))
            | (Self::Reached(one), Trigger::Reached(other)) => one == *other,
            (Self::Persisted, Trigger::Persisted) => true,
            (Self::Message(one), Trigger::Message(other)) => one == *other,
            (Self::Step(cause), Trigger::Step(step)) => names(step, cause),
            _ => false,
        }
    }
}

/// Finds a trigger in a step. The result is `None` if the trigger does not occur, `Some(None)` if
/// it applies to the step as a whole, and otherwise the number of effects up to and including it.
type FindTrigger<'a> = dyn Fn(&Traps, &Trigger) -> Option<Option<usize>> + 'a;

impl Traps {
    /// Creates the initial state, or returns `None` if there are no traps.
    pub(super) fn of(world: &World) -> Option<Box<Self>> {
        if world.traps.is_empty() {
            return None;
        }
        let states = vec![State::default(); world.traps.len()];
        let roles = vec![(u32::MAX, ""); world.seats() as usize];
        Some(Box::new(Self { states, roles }))
    }

    /// The role of the process in a seat, if it has changed since it was last seen.
    fn new_role<P: Protocol>(&self, seat: Seat, node: &Node<P>) -> Option<&'static str> {
        let role = node.process.as_ref()?.role();
        (self.roles[seat.index()] != (node.incarnation, role)).then_some(role)
    }

    /// Counts an occurrence of a trap's trigger, and returns its ordinal if the trap is allowed to fire.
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
    /// Fires the traps that wait for a role, if the process took that role in the step that has just completed.
    #[cold]
    pub(super) fn notice_role(&mut self, seat: Seat) {
        let Some(role) = self.new_role(seat) else { return };
        if let Some(traps) = &mut self.state.traps {
            traps.roles[seat.index()] = (self.nodes[seat.index()].incarnation, role);
        }
        self.notice(seat, None, Occurrence::Role(role));
    }

    /// Fires a trap at the node that currently has its role, choosing at random if there are several. If there is none,
    /// the next node to take the role triggers it.
    #[cold]
    pub(super) fn spring_for_current_role(&mut self, number: usize) {
        let role_of = |seat: Seat| self.nodes[seat.index()].process.as_ref().map(P::role);
        let first = self.state.world.faults.len();
        if let Some(seat) = self.state.spring_for_current_role(number, &role_of) {
            self.plan_sprung(seat, first);
        }
    }

    /// The role of a process, if it has changed since it was last observed.
    fn new_role(&self, seat: Seat) -> Option<&'static str> {
        self.state.traps.as_ref()?.new_role(seat, &self.nodes[seat.index()])
    }

    #[cold]
    pub(super) fn notice_point(&mut self, seat: Seat, point: &'static str) {
        self.notice(seat, None, Occurrence::Reached(point));
    }

    #[cold]
    pub(super) fn notice_persisted(&mut self, seat: Seat) {
        self.notice(seat, None, Occurrence::Persisted);
    }

    /// Fires the traps that wait for this kind of message, and returns what happens to the message.
    #[cold]
    pub(super) fn notice_message(&mut self, from: Seat, to: Seat, kind: Kind, drawn: Fate) -> Fate {
        self.notice(from, Some(to), Occurrence::Message(kind));
        let (fate, times) = self.state.tamper(kind, drawn);
        for _ in 0..times {
            self.emit(|| Happening::Tampered);
        }
        fate
    }

    /// Fires the traps that wait for this step, after its handler has returned. If one interrupts the step, returns the
    /// crash and the time by which the process must restart.
    #[cold]
    pub(super) fn notice_step(
        &mut self,
        seat: Seat,
        cause: &StepCause<'_>,
        effects: &[Effect<P>],
    ) -> Option<(MidStepCrash, Time)> {
        self.notice(seat, None, Occurrence::Step(cause));
        let node = &self.nodes[seat.index()];
        self.state.cut_step(effects.len(), &|traps, when| match when {
            Trigger::Role(role) => (traps.new_role(seat, node) == Some(role)).then_some(None),
            Trigger::Step(step) => names(step, cause).then_some(None),
            when => place(when, effects, node.disk.is_clean()).map(Some),
        })
    }

    /// Fires the fault-injecting traps that wait for this occurrence, and queues their faults.
    #[inline(never)]
    fn notice(&mut self, seat: Seat, receiver: Option<Seat>, what: Occurrence<'_>) {
        let first = self.state.world.faults.len();
        self.state.spring_all(seat, receiver, what);
        if self.state.world.faults.len() > first {
            self.plan_sprung(seat, first);
        }
    }

    /// Reports and queues the faults that traps have added to the schedule, from index `first` on.
    #[cold]
    fn plan_sprung(&mut self, seat: Seat, first: usize) {
        for index in first..self.state.world.faults.len() {
            let fault = &self.state.world.faults[index];
            if let Some(trace) = &mut self.trace {
                trace.happened(self.state.now, &Happening::Sprung { seat, fault });
            }
            let number = u32::try_from(index).expect("fewer than 2³² faults");
            self.queue.push_first(fault.at, Event::FaultBegins { fault: number });
            if let Some(until) = fault.until {
                self.queue.push_first(until, Event::FaultEnds { fault: number });
            }
        }
    }
}

impl RunState {
    /// Fires a trap at one of the nodes that have its role, and returns that node's seat.
    fn spring_for_current_role(
        &mut self,
        number: usize,
        role_of: &dyn Fn(Seat) -> Option<&'static str>,
    ) -> Option<Seat> {
        let Trigger::Role(role) = self.world.traps[number].when else { return None };
        let seats = self.world.seats();
        let holders: Vec<Seat> =
            (0..seats).map(Seat).filter(|&seat| role_of(seat) == Some(role)).collect();
        if holders.is_empty() {
            return None;
        }
        let mut draw = self.springs(number)?;
        let it = holders[draw.index(holders.len())];
        self.spring(number, StandIns { it, receiver: None, seats }, draw);
        Some(it)
    }

    /// Fires the traps that respond to this occurrence with a fault.
    fn spring_all(&mut self, it: Seat, receiver: Option<Seat>, what: Occurrence<'_>) {
        for number in 0..self.world.traps.len() {
            let trap = &self.world.traps[number];
            if !matches!(trap.blow, Blow::Fault(_)) || !what.matches(&trap.when) {
                continue;
            }
            if let Some(draw) = self.springs(number) {
                self.spring(number, StandIns { it, receiver, seats: self.world.seats() }, draw);
            }
        }
    }

    /// Fires the traps that tamper with a message. Returns what happens to the message, and how many traps fired.
    fn tamper(&mut self, kind: Kind, drawn: Fate) -> (Fate, usize) {
        let (mut fate, mut times) = (drawn, 0);
        for number in 0..self.world.traps.len() {
            let trap = &self.world.traps[number];
            let Blow::Tamper(tampering) = trap.blow else { continue };
            if !Occurrence::Message(kind).matches(&trap.when) || drawn == Fate::Cut {
                continue;
            }
            if let Some(mut draw) = self.springs(number) {
                self.has_sprung(number);
                times += 1;
                fate = tampered(tampering, fate, &mut draw);
            }
        }
        (fate, times)
    }

    /// Fires the traps that crash a process in the middle of a step with this many effects. Returns the earliest crash,
    /// and the time by which the process must restart.
    fn cut_step(&mut self, effects: usize, find: &FindTrigger<'_>) -> Option<(MidStepCrash, Time)> {
        let mut cut: Option<(MidStepCrash, Time)> = None;
        for number in 0..self.world.traps.len() {
            let trap = &self.world.traps[number];
            if !matches!(trap.blow, Blow::CutStep) || effects == 0 {
                continue;
            }
            let Some(place) = find(self.traps.as_ref()?, &trap.when) else { continue };
            let Some(mut draw) = self.springs(number) else { continue };
            self.has_sprung(number);
            let trap = &self.world.traps[number];
            let after = place.unwrap_or_else(|| draw.index(effects + 1));
            let lasting = trap.lasting.map(|lasting| lasting.draw(&mut draw));
            if cut.is_none_or(|(cut, _)| after < cut.after) {
                cut = Some((MidStepCrash { after, lasting }, last_moment(trap)));
            }
        }
        cut
    }

    /// Counts an occurrence of a trap's trigger. If the trap fires, returns the generator for the details of its fault.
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

    /// Adds the fault of a trap to the fault schedule. The caller queues its beginning and end.
    fn spring(&mut self, number: usize, targets: StandIns, mut draw: Draw) {
        let trap = &self.world.traps[number];
        let Blow::Fault(kind) = &trap.blow else { return };
        let Some((at, until)) = interval(trap, self.now, &mut draw) else { return };
        let Some(kind) = targets.resolve(kind, &mut draw) else { return };
        self.has_sprung(number);
        self.world.faults.push(Fault { at, until, kind });
    }
}

/// The number of effects up to and including the one that triggers a trap. `is_clean` says
/// whether all earlier writes were durable when the step began.
fn place<P: Protocol>(when: &Trigger, effects: &[Effect<P>], mut is_clean: bool) -> Option<usize> {
    let found = effects.iter().position(|effect| match (when, effect) {
        (Trigger::Reached(point), Effect::Reached { point: reached }) => point == reached,
        (Trigger::Message(kind), Effect::Send { message, .. }) => {
            P::kind(message) == *kind || P::embedded_kind(message) == Some(*kind)
        }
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

/// Picks the start and end of the fault for a trap that fires now, or returns `None` if it would start too late.
fn interval(trap: &Trap, now: Time, draw: &mut Draw) -> Option<(Time, Option<Time>)> {
    let at = now.saturating_add(trap.after.draw(draw).max(NEXT));
    let last = last_moment(trap);
    if at >= last {
        return None;
    }
    let end = trap.lasting.map(|lasting| at.saturating_add(lasting.draw(draw)));
    Some((at, end.map(|end| end.min(last).max(at.saturating_add(NEXT)))))
}

/// The latest end of a trap's faults. It is just before the trap expires, so that everything has recovered by then.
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

/// Whether the input of a step matches a step name.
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
