//! A seat: one process with its disk, clocks, timers and queued inputs.

use std::collections::VecDeque;

use crate::contract::choice::Stream;
use crate::contract::context::Effect;
use crate::contract::protocol::{DiskDone, Protocol};
use crate::environment::adversary::Adversary;
use crate::environment::clock::Clock;
use crate::environment::disk::Disk;
use crate::run::holders::Holders;
use crate::run::timers::{Deadline, Timers};
use crate::values::id::{NodeId, RequestId, Seat};
use crate::values::rng::{Draw, Key};
use crate::values::time::{Duration, Time};

/// A crash in the middle of the current step that is not in the fault schedule.
#[derive(Clone, Copy)]
pub(crate) struct Unplanned {
    /// Its number in the run.
    pub(crate) number: u32,
    /// The time from the crash to the restart.
    pub(crate) lasting: Option<Duration>,
    /// The latest time of the restart.
    pub(crate) over: Time,
}

pub(crate) struct Node<P: Protocol> {
    pub(crate) identity: NodeId,
    pub(crate) status: Status,
    /// The number of earlier processes in this seat.
    pub(crate) incarnation: u32,
    pub(crate) process: Option<P>,
    pub(crate) disk: Disk<P>,
    pub(crate) clock: Clock,
    pub(crate) timers: Timers<P::Timer>,
    /// The source of its random choices.
    pub(crate) choices: Stream,
    /// The key of the draws of this incarnation.
    pub(crate) key: Key,
    /// The number of syncs of this incarnation.
    pub(crate) syncs: u64,
    /// Inputs that arrived while the process was busy or paused.
    pub(crate) waiting: VecDeque<Input<P>>,
    /// The step that waits for a flush, if there is one.
    pub(crate) suspended: Option<Suspended<P>>,
    /// The reasons for which the process is down, or will be once a mid-step crash has fallen.
    pub(crate) down_by: Holders,
    /// The reasons for which the process is paused.
    pub(crate) paused_by: Holders,
    /// The draws of a scheduled crash that falls in the middle of the next step.
    pub(crate) pending_crash: Option<Draw>,
    /// A crash outside the fault schedule that has not fallen yet.
    pub(crate) unplanned: Option<Unplanned>,
    /// The adversaries that rewrite its effects, in this order.
    pub(crate) adversaries: Vec<Corruption<P>>,
    /// The reasons for which it loses its disk at every restart.
    pub(crate) wiped_by: Holders,
    /// Whether it was ever Byzantine: properties ignore it from then on.
    pub(crate) is_byzantine: bool,
}

/// The status of a process.
///
/// ```
/// use sim_core::fault::{Fault, FaultKind};
/// use sim_core::{NodeId, Seat, Simulation, Status, Time};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// setup.world.late = vec![NodeId(2)];
/// let kind = FaultKind::Pause { seats: vec![Seat(1)] };
/// setup.world.faults.push(Fault { at: Time::ZERO, until: None, kind });
/// let mut run = Simulation::new(setup);
/// run.run();
/// let status = [0, 1, 2].map(|seat| run.status(Seat(seat)));
/// assert_eq!(status, [Status::Up, Status::Paused, Status::Absent]);
/// assert_eq!(status.map(Status::is_alive), [true, true, false]);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Status {
    /// It has not started yet.
    Absent,
    /// It is running.
    Up,
    /// It is paused, and its inputs are queued.
    Paused,
    /// It crashed.
    Down,
    /// It left the cluster for ever.
    Left,
}

impl Status {
    /// Whether there is a process, running or paused.
    #[must_use]
    pub const fn is_alive(self) -> bool {
        matches!(self, Self::Up | Self::Paused)
    }
}

pub(crate) enum Input<P: Protocol> {
    Start,
    Message { from: Seat, message: P::Message },
    Timer { slot: u32, due: Deadline },
    Request { id: RequestId, request: P::Request },
    Disk { done: DiskDone },
}

/// A step of which only a part of the effects has taken place.
pub(crate) struct Suspended<P: Protocol> {
    pub(crate) effects: Vec<Effect<P>>,
    /// The number of effects that have taken place.
    pub(crate) applied: usize,
    /// The number of effects after which the process crashes, if it does.
    pub(crate) crash_after: Option<usize>,
    /// Whether the flush that it waits for is over.
    pub(crate) durable: bool,
}

impl<P: Protocol> Suspended<P> {
    /// Whether the last effect that took place was [`Effect::Halt`].
    pub(crate) fn halted(&self) -> bool {
        matches!(self.effects[..self.applied].last(), Some(Effect::Halt))
    }
}

pub(crate) struct Corruption<P: Protocol> {
    /// The fault that brought it, if one did.
    pub(crate) fault: Option<u32>,
    /// The key that distinguishes it from other adversaries of the seat.
    pub(crate) about: u64,
    pub(crate) adversary: Box<dyn Adversary<P>>,
    pub(crate) choices: Stream,
}

impl<P: Protocol> Node<P> {
    pub(crate) fn new(identity: NodeId, clock: Clock) -> Self {
        Self {
            identity,
            status: Status::Absent,
            incarnation: 0,
            process: None,
            disk: Disk::new(),
            clock,
            timers: Timers::new(),
            choices: Stream::new(Key::new(0)),
            key: Key::new(0),
            syncs: 0,
            waiting: VecDeque::new(),
            suspended: None,
            down_by: Holders::new(),
            paused_by: Holders::new(),
            pending_crash: None,
            unplanned: None,
            adversaries: Vec::new(),
            wiped_by: Holders::new(),
            is_byzantine: false,
        }
    }

    /// Prepares the seat for another run, and keeps its buffers.
    pub(crate) fn reset(&mut self, identity: NodeId, clock: Clock) {
        self.identity = identity;
        self.status = Status::Absent;
        self.incarnation = 0;
        self.process = None;
        self.disk.clear();
        self.clock = clock;
        self.forget();
        self.down_by.clear();
        self.unplanned = None;
        self.adversaries.clear();
        self.wiped_by.clear();
        self.is_byzantine = false;
    }

    /// Drops everything of a process but its state.
    pub(crate) fn forget(&mut self) {
        self.timers.clear();
        self.waiting.clear();
        self.suspended = None;
        self.pending_crash = None;
        self.paused_by.clear();
    }

    /// Whether a mid-step crash is pending: in the next step, or in one that waits for a flush.
    pub(crate) fn has_pending_crash(&self) -> bool {
        self.pending_crash.is_some()
            || self.suspended.as_ref().is_some_and(|step| step.crash_after.is_some())
    }

    /// Whether the process can handle an input now.
    pub(crate) const fn is_ready(&self) -> bool {
        matches!(self.status, Status::Up) && self.suspended.is_none()
    }
}
