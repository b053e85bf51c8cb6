//! The random decisions of a run, and an interface to override them.
//!
//! Every random decision about messages, timers, disks, choices and clients is passed to the run's [`DecisionHook`],
//! which can record or override it. If there is no decider, the overhead is one branch per decision. The decider is not
//! consulted about clock errors, which can be given fixed values in the settings, or about the order of simultaneous
//! events (rule 7 in the crate docs).

use std::cell::{RefCell, RefMut};
use std::fmt;
use std::rc::Rc;

use crate::contract::protocol::MessageKindId;
use crate::values::delivery::DeliveryOutcome;
use crate::values::id::Endpoint;
use crate::values::id::{ClientId, MachineId};
use crate::values::rng::RngKey;
use crate::values::time::Duration;

/// A `DecisionHook` that is shared between a simulation and the code that runs it.
pub type SharedDecider = Rc<RefCell<dyn DecisionHook>>;

/// Overrides random decisions. Each method receives the randomly chosen value as `drawn`, and returns the value that
/// the simulation should use.
pub trait DecisionHook {
    /// Decides whether and when a message, request or reply arrives. A decider cannot force delivery over a link that
    /// has been cut.
    fn delivery(&mut self, sent: &PacketHeader, drawn: DeliveryOutcome) -> DeliveryOutcome {
        let _ = sent;
        drawn
    }

    /// Decides the duration of a timer, as measured by its node's clock.
    fn timer(&mut self, machine: MachineId, timer: &dyn fmt::Debug, drawn: Duration) -> Duration {
        let _ = (machine, timer);
        drawn
    }

    /// Decides the latency of an fsync.
    fn fsync(&mut self, machine: MachineId, drawn: Duration) -> Duration {
        let _ = machine;
        drawn
    }

    /// Decides which alternative a process gets when it makes a random choice. `of` is the number of alternatives. If
    /// the returned value is out of range, it is ignored.
    fn choice(&mut self, machine: MachineId, of: u64, drawn: u64) -> u64 {
        let _ = (machine, of);
        drawn
    }

    /// Decides the seed of the generator that [`Context::entropy`](crate::Context::entropy) returns.
    fn entropy(&mut self, machine: MachineId, drawn: u64) -> u64 {
        let _ = machine;
        drawn
    }

    /// Decides whether to interrupt a step with a crash that is not in the fault schedule. If an event-triggered fault
    /// has requested a crash, it is passed in as `drawn`. This method is called after the handler has returned, but
    /// before any of the handler's effects are applied.
    fn crash(
        &mut self,
        step: &PendingStep<'_>,
        drawn: Option<MidStepCrash>,
    ) -> Option<MidStepCrash> {
        let _ = step;
        drawn
    }

    /// Decides the random key (the seed) for a triggered fault. The key determines whether the
    /// trigger fires and what it does.
    fn trigger(&mut self, trigger: usize, drawn: RngKey) -> RngKey {
        let _ = trigger;
        drawn
    }

    /// When a crash is scheduled for the middle of a step, decides how many of the step's effects are applied before
    /// the crash.
    fn crash_point(&mut self, machine: MachineId, effects: usize, drawn: usize) -> usize {
        let _ = (machine, effects);
        drawn
    }

    /// Decides which writes survive a crash or a failed sync. For a disk with files, this is called separately for each
    /// sector and each metadata change.
    fn left(&mut self, machine: MachineId, drawn: SurvivingWrites) -> SurvivingWrites {
        let _ = machine;
        drawn
    }

    /// Decides how long a client waits for its next task.
    fn gap(&mut self, client: ClientId, drawn: Duration) -> Duration {
        let _ = client;
        drawn
    }

    /// Decides the random key (the seed) that a client uses to generate a task or to choose which nodes to contact.
    fn stream(&mut self, client: ClientId, drawn: RngKey) -> RngKey {
        let _ = client;
        drawn
    }
}

/// The sender, receiver and kind of a message, request or reply on the network.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct PacketHeader {
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// Whether this is a message between nodes, a request or a reply.
    pub what: PacketKind,
}

/// Distinguishes messages between nodes from client requests and replies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum PacketKind {
    /// A message of this kind between nodes.
    Message(MessageKindId),
    /// A request from a client.
    Request,
    /// A response to a client, which is either a reply or a redirect.
    Reply,
}

/// A step whose handler has returned, but whose effects have not been applied yet.
pub struct PendingStep<'a> {
    /// The simulated machine on which the process runs.
    pub machine: MachineId,
    /// The kind of event that the handler processed.
    pub cause: StepCause<'a>,
    /// The number of effects that the handler recorded.
    pub effects: usize,
}

/// The kind of event that caused a step, without its payload.
pub enum StepCause<'a> {
    /// The process started.
    Start,
    /// A message of this kind arrived.
    Message(MessageKindId),
    /// The timer with this name fired.
    Timer(&'a dyn fmt::Debug),
    /// A client sent a request.
    Request,
    /// A disk sync finished.
    Disk,
}

/// A crash in the middle of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MidStepCrash {
    /// How many of the step's effects are applied before the crash. If the step has fewer effects than this, the
    /// process does not crash.
    pub after: usize,
    /// How long the process stays down before it restarts. If `None`, it stays down unless the fault schedule restarts
    /// it.
    pub lasting: Option<Duration>,
}

/// Specifies which unsynced writes survive a crash or a failed sync. For a disk that holds a log, one value covers the
/// whole log. For a disk with [`files`](crate::files), each sector and each metadata change has its own value.
///
/// ```
/// use std::cell::RefCell;
/// use std::rc::Rc;
///
/// use sim_core::internal::decide::{DecisionHook, SurvivingWrites};
/// use sim_core::internal::Simulation;
/// use sim_core::MachineId;
/// # use sim_core::internal::fault::{Fault, FaultKind};
/// # use sim_core::{Duration, Time};
/// # let mut setup = sim_core::internal::example::asking(&[7]);
/// # setup.plan.disk.fsync = Duration::from_millis(20).into();
/// # let at = |millis| Time::ZERO + Duration::from_millis(millis);
/// # let crash = FaultKind::Crash { machines: vec![MachineId(0)], mid_step: false };
/// # setup.plan.faults.push(Fault::new(at(5), Some(at(6)), crash));
///
/// /// Makes every write survive a crash, even if it was not synced.
/// struct LosslessDisks;
///
/// impl DecisionHook for LosslessDisks {
///     fn left(&mut self, _: MachineId, _: SurvivingWrites) -> SurvivingWrites {
///         SurvivingWrites::ALL
///     }
/// }
///
/// // `n0` crashes while it waits for its disk:
/// setup.decider = Some(Rc::new(RefCell::new(LosslessDisks)));
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert_eq!(run.process(MachineId(0)).map(|node| node.seen), Some(7));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SurvivingWrites {
    /// The number of writes that survive, counting from the oldest unsynced write.
    pub kept: u64,
    /// Whether the write that follows the surviving writes is torn. A torn write to a log leaves a damaged record. A
    /// torn write to a file stores only the first half of the data.
    pub torn: bool,
}

impl SurvivingWrites {
    /// All writes survive, as if they had been synced.
    pub const ALL: Self = Self { kept: u64::MAX, torn: false };
    /// All writes are lost.
    pub const NOTHING: Self = Self { kept: 0, torn: false };
}

/// Lets the decider override a randomly drawn value. Returns `drawn` unchanged if there is no decider.
pub(crate) fn ask<T>(
    decider: Option<&SharedDecider>,
    drawn: T,
    decide: impl FnOnce(&mut dyn DecisionHook, T) -> T,
) -> T {
    match decider {
        None => drawn,
        Some(decider) => decide(&mut *borrowed(decider), drawn),
    }
}

// This function is kept out of line so that the `RefCell` borrow check is not duplicated for every protocol and every
// kind of decision.
#[inline(never)]
fn borrowed(decider: &SharedDecider) -> RefMut<'_, dyn DecisionHook> {
    decider.borrow_mut()
}
