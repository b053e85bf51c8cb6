//! Schedules, which override individual random decisions in a run.
//!
//! Each override applies to the nth occurrence of some event, such as `A -> B AppendEntries #3`. All other decisions
//! stay random, and are unaffected (rule 6 in the crate docs). An override is not applied if its event never occurs, or
//! if the event turns out not to involve a decision. [`DecisionSchedule::taken`] reports which overrides were applied.

use std::collections::BTreeMap;
use std::fmt;

use crate::contract::decide::{
    DecisionHook, MidStepCrash, PacketHeader, PendingStep, StepCause, SurvivingWrites,
};
use crate::contract::process::host::TASK_DELAY;
use crate::contract::protocol::MessageKindId;
use crate::values::delivery::DeliveryOutcome;
use crate::values::id::{ClientId, MachineId};
use crate::values::small_map::SmallMap;
use crate::values::time::Duration;

/// An override for one random decision. Occurrences are counted from 1, over the whole run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ScheduledDecision {
    /// Decides whether and when a message, request or reply arrives.
    Message {
        /// The sender, the receiver and the kind of content.
        sent: PacketHeader,
        /// Which of the matching messages to override.
        nth: u64,
        /// What happens to the message.
        delivery: ScheduledDelivery,
    },
    /// Sets the duration of a timer.
    Timer {
        /// The machine whose process sets the timer.
        machine: MachineId,
        /// The timer, as printed by `Debug`.
        timer: String,
        /// The override applies the nth time that the timer is set.
        nth: u64,
        /// The duration, as measured by the node's clock.
        is: Duration,
    },
    /// Sets the outcome of a process's random choice.
    Choice {
        /// The machine whose process makes the choice.
        machine: MachineId,
        /// Which of the process's choices to override.
        nth: u64,
        /// The zero-based index of the chosen alternative. For a yes-or-no choice, 1 means yes.
        is: u64,
    },
    /// Sets the latency of an fsync.
    Sync {
        /// The machine that the disk belongs to.
        machine: MachineId,
        /// Which of the disk's syncs and flushes to override.
        nth: u64,
        /// How long the fsync takes.
        is: Duration,
    },
    /// Decides which writes survive a crash or a failed sync.
    Left {
        /// The machine that the disk belongs to.
        machine: MachineId,
        /// The override applies the nth time that the disk could lose unsynced writes. Each part of a file that can be
        /// lost independently counts as a separate occurrence.
        nth: u64,
        /// The writes that survive.
        is: SurvivingWrites,
    },
    /// A crash in the middle of a step.
    Crash {
        /// The machine whose process crashes.
        machine: MachineId,
        /// The kind of step.
        step: StepKind,
        /// Which step of this kind to interrupt.
        nth: u64,
        /// Where in the step the process crashes, and how long it stays down.
        crash: MidStepCrash,
    },
    /// Sets when a workload client's next task arrives.
    Gap {
        /// The client that receives the task.
        client: ClientId,
        /// Which of the client's tasks to override.
        nth: u64,
        /// The delay before the task arrives. It is measured from the previous task's arrival in an open-loop workload,
        /// and from the previous task's completion in a closed-loop workload.
        is: Duration,
    },
}

/// The delivery outcome that a schedule specifies for a message, request or reply. A schedule cannot force delivery
/// over a link that a fault has cut.
///
/// ```
/// use sim_core::internal::decide::{PacketHeader, PacketKind};
/// use sim_core::internal::schedule::{ScheduledDecision, ScheduledDelivery};
/// use sim_core::internal::plan::Endpoint;
/// use sim_core::protocol::MessageKindId;
/// use sim_core::{Duration, MachineId};
/// # use sim_core::internal::schedule::DecisionSchedule;
/// # use sim_core::internal::Simulation;
/// # use std::cell::RefCell;
/// # use std::rc::Rc;
/// # let mut setup = sim_core::internal::example::asking(&[7]);
///
/// // The second message from n0 to n1 keeps its usual latency, and a duplicate arrives after 5 ms.
/// let (from, to) = (Endpoint::Machine(MachineId(0)), Endpoint::Machine(MachineId(1)));
/// let sent = PacketHeader { from, to, what: PacketKind::Message(MessageKindId(0)) };
/// let delivery = ScheduledDelivery::Arrives { after: None, copy: Some(Duration::from_millis(5)) };
/// let chosen = ScheduledDecision::Message { sent, nth: 2, delivery };
/// # setup.decider = Some(Rc::new(RefCell::new(DecisionSchedule::new(&[chosen]))));
/// # let mut run = Simulation::new(setup);
/// # run.run();
/// assert_eq!(run.counters().duplicated, 1);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScheduledDelivery {
    /// The message is lost.
    Lost,
    /// The message is delivered.
    Arrives {
        /// The message's latency, or `None` to keep the randomly chosen latency.
        after: Option<Duration>,
        /// If set, a duplicate of the message arrives with this latency. If `None`, the network decides at random
        /// whether to duplicate the message. If the original happens to be lost, only the duplicate arrives.
        copy: Option<Duration>,
    },
}

/// Identifies a step by the kind of input that caused it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum StepKind {
    /// The process starts.
    Start,
    /// A message of this kind arrives.
    Message(MessageKindId),
    /// The timer with this `Debug` output fires.
    Timer(String),
    /// A client request arrives.
    Request,
    /// A disk sync completes.
    Disk,
}

/// A set of decision overrides, and a record of which have been applied.
#[derive(Clone, Debug, Default)]
pub struct DecisionSchedule {
    messages: BTreeMap<PacketHeader, Overrides<ScheduledDelivery>>,
    timers: SmallMap<MachineId, SmallMap<String, Overrides<Duration>>>,
    choices: SmallMap<MachineId, Overrides<u64>>,
    syncs: SmallMap<MachineId, Overrides<Duration>>,
    surviving_writes: SmallMap<MachineId, Overrides<SurvivingWrites>>,
    crashes: SmallMap<MachineId, SmallMap<StepKind, Overrides<MidStepCrash>>>,
    gaps: SmallMap<ClientId, Overrides<Duration>>,
    /// For each decision, whether it was applied.
    taken: Vec<bool>,
    /// A reusable buffer for formatting timer names.
    name: String,
    /// Whether random delays of async tasks are disabled, so that only the delays listed in the schedule occur.
    fixes_task_delays: bool,
}

/// The overrides for one kind of event, and a count of how often it has occurred.
#[derive(Clone, Debug)]
struct Overrides<T> {
    seen: u64,
    /// The overrides, keyed by occurrence number. Each holds its index in the schedule and the value to use.
    chosen: SmallMap<u64, (usize, T)>,
}

impl<T> Default for Overrides<T> {
    fn default() -> Self {
        Self { seen: 0, chosen: SmallMap::default() }
    }
}

impl<T: Copy> Overrides<T> {
    /// Records that the event has occurred once more, and returns the override for this occurrence, if any.
    fn next(&mut self) -> Option<(usize, T)> {
        self.seen += 1;
        self.chosen.get(&self.seen).copied()
    }
}

/// Registers an override for the nth occurrence of an event. `chosen` holds the override's index in the schedule and
/// the value to use.
fn choose<K: Ord, T>(lanes: &mut SmallMap<K, Overrides<T>>, lane: K, nth: u64, chosen: (usize, T)) {
    lanes.get_or_default(lane).chosen.insert(nth, chosen);
}

impl DecisionSchedule {
    /// Creates a schedule. If two decisions apply to the same occurrence, the later one wins.
    #[must_use]
    pub fn new(decisions: &[ScheduledDecision]) -> Self {
        let mut schedule = Self { taken: vec![false; decisions.len()], ..Self::default() };
        for (number, chosen) in decisions.iter().enumerate() {
            match chosen {
                ScheduledDecision::Message { sent, nth, delivery } => {
                    let lane = schedule.messages.entry(*sent).or_default();
                    lane.chosen.insert(*nth, (number, *delivery));
                }
                ScheduledDecision::Timer { machine, timer, nth, is } => {
                    let timers = schedule.timers.get_or_default(*machine);
                    choose(timers, timer.clone(), *nth, (number, *is));
                }
                ScheduledDecision::Choice { machine, nth, is } => {
                    choose(&mut schedule.choices, *machine, *nth, (number, *is))
                }
                ScheduledDecision::Sync { machine, nth, is } => {
                    choose(&mut schedule.syncs, *machine, *nth, (number, *is))
                }
                ScheduledDecision::Left { machine, nth, is } => {
                    choose(&mut schedule.surviving_writes, *machine, *nth, (number, *is))
                }
                ScheduledDecision::Crash { machine, step, nth, crash } => {
                    let crashes = schedule.crashes.get_or_default(*machine);
                    choose(crashes, step.clone(), *nth, (number, *crash));
                }
                ScheduledDecision::Gap { client, nth, is } => {
                    choose(&mut schedule.gaps, *client, *nth, (number, *is))
                }
            }
        }
        schedule
    }

    /// Disables random delays of async tasks, so that only the delays listed in the schedule take place.
    pub const fn fix_task_delays(&mut self) {
        self.fixes_task_delays = true;
    }

    /// Returns whether each decision was applied, in the order given to [`new`](Self::new). A decision is not applied
    /// if its event never occurs, or if the event turns out not to involve a choice.
    #[must_use]
    pub fn taken(&self) -> &[bool] {
        &self.taken
    }

    fn take<T>(&mut self, (number, chosen): (usize, T)) -> T {
        self.taken[number] = true;
        chosen
    }
}

impl DecisionHook for DecisionSchedule {
    fn delivery(&mut self, sent: &PacketHeader, drawn: DeliveryOutcome) -> DeliveryOutcome {
        let Some(chosen) = self.messages.get_mut(sent).and_then(Overrides::next) else {
            return drawn;
        };
        if drawn == DeliveryOutcome::Cut {
            return drawn;
        }
        match (self.take(chosen), drawn) {
            (ScheduledDelivery::Lost, _) => DeliveryOutcome::Lost,
            (
                ScheduledDelivery::Arrives { after, copy },
                DeliveryOutcome::Arrives { after: drawn, copy: twin },
            ) => DeliveryOutcome::Arrives { after: after.unwrap_or(drawn), copy: copy.or(twin) },
            (ScheduledDelivery::Arrives { after: Some(after), copy }, _) => {
                DeliveryOutcome::Arrives { after, copy }
            }
            (ScheduledDelivery::Arrives { after: None, copy: Some(after) }, _) => {
                DeliveryOutcome::Arrives { after, copy: None }
            }
            (ScheduledDelivery::Arrives { after: None, copy: None }, drawn) => drawn,
        }
    }

    fn timer(&mut self, machine: MachineId, timer: &dyn fmt::Debug, drawn: Duration) -> Duration {
        let timers = self.timers.get_mut(&machine);
        if timers.is_none() && !self.fixes_task_delays {
            return drawn;
        }
        print(&mut self.name, timer);
        match timers.and_then(|timers| timers.get_mut(&self.name)).and_then(Overrides::next) {
            Some(chosen) => self.take(chosen),
            None if self.fixes_task_delays && self.name == TASK_DELAY => Duration::ZERO,
            None => drawn,
        }
    }

    fn fsync(&mut self, machine: MachineId, drawn: Duration) -> Duration {
        self.syncs.get_mut(&machine).and_then(Overrides::next).map_or(drawn, |it| self.take(it))
    }

    fn left(&mut self, machine: MachineId, drawn: SurvivingWrites) -> SurvivingWrites {
        self.surviving_writes
            .get_mut(&machine)
            .and_then(Overrides::next)
            .map_or(drawn, |it| self.take(it))
    }

    fn choice(&mut self, machine: MachineId, of: u64, drawn: u64) -> u64 {
        match self.choices.get_mut(&machine).and_then(Overrides::next) {
            Some(chosen) if chosen.1 < of => self.take(chosen),
            _ => drawn,
        }
    }

    fn crash(
        &mut self,
        step: &PendingStep<'_>,
        drawn: Option<MidStepCrash>,
    ) -> Option<MidStepCrash> {
        let Some(crashes) = self.crashes.get_mut(&step.machine) else { return drawn };
        let name = match step.cause {
            StepCause::Start => StepKind::Start,
            StepCause::Message(kind) => StepKind::Message(kind),
            StepCause::Timer(timer) => {
                print(&mut self.name, timer);
                StepKind::Timer(self.name.clone())
            }
            StepCause::Request => StepKind::Request,
            StepCause::Disk => StepKind::Disk,
        };
        match crashes.get_mut(&name).and_then(Overrides::next) {
            Some(chosen) if chosen.1.after <= step.effects => Some(self.take(chosen)),
            _ => drawn,
        }
    }

    fn gap(&mut self, client: ClientId, drawn: Duration) -> Duration {
        self.gaps.get_mut(&client).and_then(Overrides::next).map_or(drawn, |it| self.take(it))
    }
}

fn print(into: &mut String, timer: &dyn fmt::Debug) {
    use fmt::Write as _;
    into.clear();
    write!(into, "{timer:?}").expect("writing to a string cannot fail");
}
