//! Schedules: single decisions of a run that are fixed in advance.
//!
//! Each decision is anchored to an event that can be counted in the run
//! (`A -> B AppendEntries #3`). All other decisions are drawn as usual, and rule 6 keeps the two
//! independent. A decision is *idle* if its anchor never occurs, or has nothing to decide when it
//! does; [`Schedule::taken`] reports this.

use std::collections::BTreeMap;
use std::fmt;

use crate::contract::decide::{Decider, Left, MidStepCrash, Sent, StepBegun, StepCause};
use crate::contract::process::host::TASK_DELAY;
use crate::contract::protocol::Kind;
use crate::values::fate::Fate;
use crate::values::id::{ClientId, Seat};
use crate::values::small_map::SmallMap;
use crate::values::time::Duration;

/// One fixed decision. Occurrences are counted in the run, from one.
///
/// ```
/// use std::cell::RefCell;
/// use std::rc::Rc;
///
/// use sim_core::schedule::{Chosen, Schedule};
/// use sim_core::{Duration, Seat, Simulation};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// // The first timer that `n0` sets takes almost as long as the run.
/// let (timer, is) = ("Tell".to_owned(), Duration::from_millis(98));
/// let chosen = Chosen::Timer { seat: Seat(0), timer, nth: 1, is };
/// let schedule = Rc::new(RefCell::new(Schedule::new(&[chosen])));
/// setup.decider = Some(schedule.clone());
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert_eq!(schedule.borrow().taken(), [true]);
/// assert_eq!(run.counters().timers, 1 + 10 + 10, "each of the others rings every 10 ms");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Chosen {
    /// The fate of a message, request or reply.
    Message {
        /// The sender, the receiver and the kind of content.
        sent: Sent,
        /// The occurrence.
        nth: u64,
        /// Its fate.
        fate: ChosenFate,
    },
    /// The length of a timer.
    Timer {
        /// The seat of the process.
        seat: Seat,
        /// Its name, as it is printed.
        timer: String,
        /// The occurrence of setting it.
        nth: u64,
        /// Its length, by the node's clock.
        is: Duration,
    },
    /// A choice of a process.
    Choice {
        /// The seat of the process.
        seat: Seat,
        /// The occurrence among its choices.
        nth: u64,
        /// The chosen alternative, from zero; of a chance, 1 means that it happens.
        is: u64,
    },
    /// The latency of an fsync.
    Sync {
        /// The seat of the disk.
        seat: Seat,
        /// The occurrence among its syncs and flushes.
        nth: u64,
        /// The latency.
        is: Duration,
    },
    /// The writes that survive a crash, or a failed sync.
    Left {
        /// The seat of the disk.
        seat: Seat,
        /// The occurrence of a possible loss. Each place of a file counts separately.
        nth: u64,
        /// The writes that survive.
        is: Left,
    },
    /// A crash in the middle of a step.
    Crash {
        /// The seat of the process.
        seat: Seat,
        /// The kind of step.
        step: StepName,
        /// The occurrence of such a step.
        nth: u64,
        /// The place in the step, and the time until the restart.
        crash: MidStepCrash,
    },
    /// The arrival of a client's task from the workload.
    Gap {
        /// The client.
        client: ClientId,
        /// The occurrence among its tasks.
        nth: u64,
        /// The time since the previous task arrived or, in a closed loop, was completed.
        is: Duration,
    },
}

/// The fate of a message, request or reply. A cut link stays cut.
///
/// ```
/// use sim_core::decide::{Parcel, Sent};
/// use sim_core::protocol::Kind;
/// use sim_core::schedule::{Chosen, ChosenFate};
/// use sim_core::world::Endpoint;
/// use sim_core::{Duration, Seat};
/// # use {sim_core::{Simulation, schedule::Schedule}, std::{cell::RefCell, rc::Rc}};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// // The second message from n0 to n1 arrives as drawn, and once more after 5 ms.
/// let (from, to) = (Endpoint::Seat(Seat(0)), Endpoint::Seat(Seat(1)));
/// let sent = Sent { from, to, what: Parcel::Message(Kind(0)) };
/// let fate = ChosenFate::Arrives { after: None, copy: Some(Duration::from_millis(5)) };
/// let chosen = Chosen::Message { sent, nth: 2, fate };
/// # setup.decider = Some(Rc::new(RefCell::new(Schedule::new(&[chosen]))));
/// # let mut run = Simulation::new(setup);
/// # run.run();
/// assert_eq!(run.counters().duplicated, 1);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ChosenFate {
    /// It is lost.
    Lost,
    /// It arrives.
    Arrives {
        /// The latency; `None` for the drawn one.
        after: Option<Duration>,
        /// The latency of a duplicate; `None` for the drawn one. If the original was drawn to be
        /// lost, only the duplicate arrives.
        copy: Option<Duration>,
    },
}

/// The name of a step: the kind of input of its handler.
///
/// ```
/// use sim_core::protocol::Kind;
/// use sim_core::schedule::StepName;
///
/// const MESSAGES: [&str; 1] = ["Number"];
/// let word = |step: &StepName| match step {
///     StepName::Start => "start".to_owned(),
///     StepName::Message(Kind(kind)) => MESSAGES[usize::from(*kind)].to_owned(),
///     StepName::Timer(timer) => timer.clone(),
///     StepName::Request => "request".to_owned(),
///     StepName::Disk => "disk".to_owned(),
/// };
/// assert_eq!(word(&StepName::Timer("Tell".into())), "Tell");
/// assert_eq!(word(&StepName::Message(Kind(0))), "Number");
/// ```
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum StepName {
    /// The process starts.
    Start,
    /// A message of this kind.
    Message(Kind),
    /// A timer that prints like this.
    Timer(String),
    /// A request.
    Request,
    /// A sync has ended.
    Disk,
}

/// The fixed decisions of a run, and its progress through them.
///
/// ```
/// use std::cell::RefCell;
/// use std::rc::Rc;
///
/// use sim_core::schedule::{Chosen, Schedule, StepName};
/// use sim_core::{Seat, Simulation, decide::MidStepCrash};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// let crash = MidStepCrash { after: 1, lasting: None };
/// let crashed = |nth| Chosen::Crash { seat: Seat(0), step: StepName::Request, nth, crash };
/// let schedule = Rc::new(RefCell::new(Schedule::new(&[crashed(1), crashed(9)])));
/// setup.decider = Some(schedule.clone());
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert!(run.process(Seat(0)).is_none(), "it crashed for good");
/// assert_eq!(schedule.borrow().taken(), [true, false], "no ninth request came");
/// ```
#[derive(Clone, Debug, Default)]
pub struct Schedule {
    messages: BTreeMap<Sent, Lane<ChosenFate>>,
    timers: SmallMap<Seat, SmallMap<String, Lane<Duration>>>,
    choices: SmallMap<Seat, Lane<u64>>,
    syncs: SmallMap<Seat, Lane<Duration>>,
    lefts: SmallMap<Seat, Lane<Left>>,
    crashes: SmallMap<Seat, SmallMap<StepName, Lane<MidStepCrash>>>,
    gaps: SmallMap<ClientId, Lane<Duration>>,
    /// For each decision, whether it was applied.
    taken: Vec<bool>,
    /// Buffer for printing the names of timers.
    name: String,
    /// Whether tasks are only delayed where the schedule says so.
    fixes_task_delays: bool,
}

/// The decisions for occurrences that are counted together.
#[derive(Clone, Debug)]
struct Lane<T> {
    seen: u64,
    /// For each occurrence, the number of the decision and its value.
    chosen: SmallMap<u64, (usize, T)>,
}

impl<T> Default for Lane<T> {
    fn default() -> Self {
        Self { seen: 0, chosen: SmallMap::default() }
    }
}

impl<T: Copy> Lane<T> {
    /// Counts an occurrence, and returns the decision for it.
    fn next(&mut self) -> Option<(usize, T)> {
        self.seen += 1;
        self.chosen.get(&self.seen).copied()
    }
}

/// Adds a decision, with its number, for the nth occurrence in a lane.
fn choose<K: Ord, T>(lanes: &mut SmallMap<K, Lane<T>>, lane: K, nth: u64, chosen: (usize, T)) {
    lanes.get_or_default(lane).chosen.insert(nth, chosen);
}

impl Schedule {
    /// A schedule of these decisions. If two concern the same occurrence, the later one counts.
    #[must_use]
    pub fn new(decisions: &[Chosen]) -> Self {
        let mut schedule = Self { taken: vec![false; decisions.len()], ..Self::default() };
        for (number, chosen) in decisions.iter().enumerate() {
            match chosen {
                Chosen::Message { sent, nth, fate } => {
                    let lane = schedule.messages.entry(*sent).or_default();
                    lane.chosen.insert(*nth, (number, *fate));
                }
                Chosen::Timer { seat, timer, nth, is } => {
                    let timers = schedule.timers.get_or_default(*seat);
                    choose(timers, timer.clone(), *nth, (number, *is));
                }
                Chosen::Choice { seat, nth, is } => {
                    choose(&mut schedule.choices, *seat, *nth, (number, *is))
                }
                Chosen::Sync { seat, nth, is } => {
                    choose(&mut schedule.syncs, *seat, *nth, (number, *is))
                }
                Chosen::Left { seat, nth, is } => {
                    choose(&mut schedule.lefts, *seat, *nth, (number, *is))
                }
                Chosen::Crash { seat, step, nth, crash } => {
                    let crashes = schedule.crashes.get_or_default(*seat);
                    choose(crashes, step.clone(), *nth, (number, *crash));
                }
                Chosen::Gap { client, nth, is } => {
                    choose(&mut schedule.gaps, *client, *nth, (number, *is))
                }
            }
        }
        schedule
    }

    /// Cancels every delay of a task that the schedule does not list.
    #[doc(hidden)]
    pub const fn fix_task_delays(&mut self) {
        self.fixes_task_delays = true;
    }

    /// For each decision, in order, whether it was applied. It was not if its anchor never
    /// occurred, or had nothing to decide.
    #[must_use]
    pub fn taken(&self) -> &[bool] {
        &self.taken
    }

    fn take<T>(&mut self, (number, chosen): (usize, T)) -> T {
        self.taken[number] = true;
        chosen
    }
}

impl Decider for Schedule {
    fn fate(&mut self, sent: &Sent, drawn: Fate) -> Fate {
        let Some(chosen) = self.messages.get_mut(sent).and_then(Lane::next) else { return drawn };
        if drawn == Fate::Cut {
            return drawn;
        }
        match (self.take(chosen), drawn) {
            (ChosenFate::Lost, _) => Fate::Lost,
            (ChosenFate::Arrives { after, copy }, Fate::Arrives { after: drawn, copy: twin }) => {
                Fate::Arrives { after: after.unwrap_or(drawn), copy: copy.or(twin) }
            }
            (ChosenFate::Arrives { after: Some(after), copy }, _) => Fate::Arrives { after, copy },
            (ChosenFate::Arrives { after: None, copy: Some(after) }, _) => {
                Fate::Arrives { after, copy: None }
            }
            (ChosenFate::Arrives { after: None, copy: None }, drawn) => drawn,
        }
    }

    fn timer(&mut self, seat: Seat, timer: &dyn fmt::Debug, drawn: Duration) -> Duration {
        let timers = self.timers.get_mut(&seat);
        if timers.is_none() && !self.fixes_task_delays {
            return drawn;
        }
        print(&mut self.name, timer);
        match timers.and_then(|timers| timers.get_mut(&self.name)).and_then(Lane::next) {
            Some(chosen) => self.take(chosen),
            None if self.fixes_task_delays && self.name == TASK_DELAY => Duration::ZERO,
            None => drawn,
        }
    }

    fn fsync(&mut self, seat: Seat, drawn: Duration) -> Duration {
        self.syncs.get_mut(&seat).and_then(Lane::next).map_or(drawn, |it| self.take(it))
    }

    fn left(&mut self, seat: Seat, drawn: Left) -> Left {
        self.lefts.get_mut(&seat).and_then(Lane::next).map_or(drawn, |it| self.take(it))
    }

    fn choice(&mut self, seat: Seat, of: u64, drawn: u64) -> u64 {
        match self.choices.get_mut(&seat).and_then(Lane::next) {
            Some(chosen) if chosen.1 < of => self.take(chosen),
            _ => drawn,
        }
    }

    fn crash(&mut self, step: &StepBegun<'_>, drawn: Option<MidStepCrash>) -> Option<MidStepCrash> {
        let Some(crashes) = self.crashes.get_mut(&step.seat) else { return drawn };
        let name = match step.cause {
            StepCause::Start => StepName::Start,
            StepCause::Message(kind) => StepName::Message(kind),
            StepCause::Timer(timer) => {
                print(&mut self.name, timer);
                StepName::Timer(self.name.clone())
            }
            StepCause::Request => StepName::Request,
            StepCause::Disk => StepName::Disk,
        };
        match crashes.get_mut(&name).and_then(Lane::next) {
            Some(chosen) if chosen.1.after <= step.effects => Some(self.take(chosen)),
            _ => drawn,
        }
    }

    fn gap(&mut self, client: ClientId, drawn: Duration) -> Duration {
        self.gaps.get_mut(&client).and_then(Lane::next).map_or(drawn, |it| self.take(it))
    }
}

fn print(into: &mut String, timer: &dyn fmt::Debug) {
    use fmt::Write as _;
    into.clear();
    write!(into, "{timer:?}").expect("writing to a string cannot fail");
}
