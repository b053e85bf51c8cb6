//! Properties: invariants on every step, liveness goals, and judges of histories.
//!
//! All of them stand outside the nodes. They are told which node moved, and keep summaries of their
//! own. None iterates over all nodes after each step.

pub mod consistency;
pub mod linearizable;
pub mod minimal;
pub mod workload;

mod failure;
mod released;
mod rows;

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

pub(crate) use self::failure::NodeFailure;
pub use self::failure::fail_node;
pub use self::released::isolation;
use crate::contract::context::Effect;
use crate::contract::protocol::{Cluster, Protocol};
use crate::observe::history::History;
use crate::observe::trace::Cause;
pub use crate::observe::violation::Violation;
use crate::values::hash::{Names, content};
use crate::values::id::{NodeId, RequestId, Seat};
use crate::values::time::Time;

/// One step of one process, as it is judged (rule 13).
///
/// ```
/// use sim_core::check::Step;
/// use sim_core::context::Effect;
/// use sim_core::{Cluster, Duration, NodeId, Protocol, Seat, Time};
/// # use sim_core::example::Highest;
///
/// // A test of an invariant builds its steps by hand.
/// let node = Highest::new(NodeId(0), &Cluster::new(vec![Duration::from_millis(10)]));
/// let effects = [Effect::Write { record: 7 }, Effect::Flush];
/// let (time, seat) = (Time::ZERO, Seat(0));
/// let step =
///     Step { time, seat, node: NodeId(0), incarnation: 0, state: Some(&node), effects: &effects };
/// assert_eq!(step.effects, ["write 7", "flush"]);
/// ```
pub struct Step<'a, P: Protocol> {
    /// The simulated time.
    pub time: Time,
    /// The seat of the process.
    pub seat: Seat,
    /// The node that the process runs as.
    pub node: NodeId,
    /// The number of earlier processes in this seat.
    pub incarnation: u32,
    /// The process after the step. `None` if a crash cut the step short: then only its durable
    /// writes and its messages ever existed.
    pub state: Option<&'a P>,
    /// The effects that took place, in order.
    pub effects: &'a [Effect<P>],
}

impl<'a, P: Protocol> Step<'a, P> {
    /// The records that the step certainly made durable: if a crash cut it short, those before its
    /// last flush (rule 13). The disk may have kept more. Then the next process of the seat
    /// recovers them, and its first step shows them.
    ///
    /// ```
    /// # use sim_core::check::Step;
    /// # use sim_core::context::Effect;
    /// # use sim_core::{NodeId, Seat, Time, example::Highest};
    /// let write = |record| Effect::<Highest>::Write { record };
    /// let effects = [write(1), Effect::Flush, write(2)];
    /// let (time, seat, node) = (Time::ZERO, Seat(0), NodeId(0));
    /// let cut = Step { time, seat, node, incarnation: 0, state: None, effects: &effects };
    /// assert!(cut.records().eq(&[1]));
    /// ```
    pub fn records(&self) -> impl Iterator<Item = &'a P::Record> + use<'a, P> {
        let is_flush = |effect: &Effect<P>| matches!(effect, Effect::Flush);
        let stay = match self.state {
            Some(_) => self.effects.len(),
            None => self.effects.iter().rposition(is_flush).unwrap_or(0),
        };
        self.effects[..stay].iter().filter_map(|effect| match effect {
            Effect::Write { record } => Some(record),
            _ => None,
        })
    }

    /// The messages that the process sent in this step.
    ///
    /// ```
    /// # use sim_core::check::Step;
    /// # use sim_core::context::{Destination, Effect};
    /// # use sim_core::{NodeId, Seat, Time, example::Highest};
    /// let effects = [Effect::<Highest>::Send { to: Destination::Others, message: 7 }, Effect::Flush];
    /// let (time, seat, node) = (Time::ZERO, Seat(0), NodeId(0));
    /// let step = Step { time, seat, node, incarnation: 0, state: None, effects: &effects };
    /// assert!(step.messages().eq(&[7]));
    /// ```
    pub fn messages(&self) -> impl Iterator<Item = &'a P::Message> + use<'a, P> {
        self.effects.iter().filter_map(|effect| match effect {
            Effect::Send { message, .. } => Some(message),
            _ => None,
        })
    }

    /// The replies to clients in this step.
    ///
    /// ```
    /// # use sim_core::check::Step;
    /// # use sim_core::context::Effect;
    /// # use sim_core::id::{ClientId, RequestId};
    /// # use sim_core::{NodeId, Seat, Time, example::Highest};
    /// let request = RequestId { client: ClientId(0), number: 1 };
    /// let effects = [Effect::<Highest>::Reply { request, reply: 7 }];
    /// let (time, seat, node) = (Time::ZERO, Seat(0), NodeId(0));
    /// let step = Step { time, seat, node, incarnation: 0, state: None, effects: &effects };
    /// assert!(step.replies().eq([(request, &7)]));
    /// ```
    pub fn replies(&self) -> impl Iterator<Item = (RequestId, &'a P::Reply)> + use<'a, P> {
        self.effects.iter().filter_map(|effect| match effect {
            Effect::Reply { request, reply } => Some((*request, reply)),
            _ => None,
        })
    }
}

impl<P: Protocol> fmt::Debug for Step<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Step")
            .field("time", &self.time)
            .field("node", &self.node)
            .field("state", &self.state)
            .field("effects", &self.effects)
            .finish_non_exhaustive()
    }
}

/// A step whose handler is about to be called: see [`Invariant::before_step`].
///
/// ```
/// use sim_core::Simulation;
/// use sim_core::check::{Invariant, Step, Upcoming};
/// # use sim_core::example::{Highest, asking};
///
/// /// No step raises a node's number by more than 5. Holds each node's number before its step.
/// #[derive(Default)]
/// struct SmallSteps(std::collections::BTreeMap<sim_core::NodeId, u64>);
///
/// impl Invariant<Highest> for SmallSteps {
///     fn observes_inputs(&self) -> bool {
///         true
///     }
///     fn before_step(&mut self, step: &Upcoming<'_, Highest>) {
///         self.0.insert(step.node, step.state.seen);
///     }
///     fn observe(&mut self, step: &Step<'_, Highest>) -> Result<(), String> {
///         match (self.0.get(&step.node), step.state) {
///             (Some(before), Some(after)) if after.seen > before + 5 => {
///                 Err(format!("a number jumped to {}", after.seen))
///             }
///             _ => Ok(()),
///         }
///     }
/// }
///
/// # let mut setup = asking(&[3, 9]);
/// setup.invariants.push(("small_steps", Box::new(SmallSteps::default())));
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert_eq!(run.violation().expect("9 follows 3").message, "a number jumped to 9");
/// ```
#[non_exhaustive]
pub struct Upcoming<'a, P: Protocol> {
    /// The seat of the process.
    pub seat: Seat,
    /// The node that the process runs as.
    pub node: NodeId,
    /// The process before the step.
    pub state: &'a P,
    /// The input of the handler.
    pub cause: Cause<'a, P>,
    /// The cluster, with the configs that a process would get if it started now.
    pub cluster: &'a Cluster<P::Config>,
}

impl<P: Protocol> fmt::Debug for Upcoming<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Upcoming")
            .field("node", &self.node)
            .field("state", &self.state)
            .finish_non_exhaustive()
    }
}

/// A property that must hold after every step. It observes all steps, and keeps the part of the
/// past that it needs.
///
/// ```
/// use sim_core::Simulation;
/// use sim_core::check::{Invariant, Step};
/// # use sim_core::example::{Highest, asking};
///
/// /// No number exceeds this one.
/// struct AtMost(u64);
///
/// impl Invariant<Highest> for AtMost {
///     fn observe(&mut self, step: &Step<'_, Highest>) -> Result<(), String> {
///         match step.state {
///             Some(state) if state.seen > self.0 => {
///                 Err(format!("{} got to {}", step.node, state.seen))
///             }
///             _ => Ok(()),
///         }
///     }
/// }
///
/// # let mut setup = asking(&[3, 7]);
/// setup.invariants.push(("at_most", Box::new(AtMost(5))));
/// let mut run = Simulation::new(setup);
/// run.run();
/// let violation = run.violation().expect("7 is asked of n1");
/// assert_eq!((violation.property, &*violation.message), ("at_most", "n1 got to 7"));
/// ```
pub trait Invariant<P: Protocol> {
    /// Observes a step. If the property is violated, returns an explanation in one sentence.
    ///
    /// # Errors
    /// If the property is violated.
    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String>;

    /// A request reaches a node: for the first time, or as a retry. The replies to it are effects of
    /// later steps. An exhaustive search does not call this method.
    ///
    /// ```
    /// use std::collections::BTreeMap;
    ///
    /// use sim_core::check::{Invariant, Step};
    /// use sim_core::{NodeId, RequestId, Simulation, Time};
    /// # use sim_core::example::{Highest, asking};
    ///
    /// /// The reply to a number is never below it.
    /// struct NoLess(BTreeMap<RequestId, u64>);
    ///
    /// impl Invariant<Highest> for NoLess {
    ///     fn requested(&mut self, _: Time, _: NodeId, id: RequestId, number: &u64) {
    ///         self.0.insert(id, *number);
    ///     }
    ///     fn observe(&mut self, step: &Step<'_, Highest>) -> Result<(), String> {
    ///         match step.replies().find(|(id, told)| **told < self.0[id]) {
    ///             Some((id, told)) => Err(format!("{id} was told {told}")),
    ///             None => Ok(()),
    ///         }
    ///     }
    /// }
    ///
    /// # let mut setup = asking(&[3, 7]);
    /// setup.invariants.push(("no_less", Box::new(NoLess(BTreeMap::new()))));
    /// let mut run = Simulation::new(setup);
    /// run.run();
    /// assert_eq!(run.violation(), None);
    /// ```
    fn requested(&mut self, time: Time, node: NodeId, id: RequestId, request: &P::Request) {
        let _ = (time, node, id, request);
    }

    /// Whether the engine must call [`before_step`](Self::before_step), which slows a run down. The
    /// engine asks once, when a run begins.
    fn observes_inputs(&self) -> bool {
        false
    }

    /// Observes the input of a step, and the process before it. [`observe`](Self::observe) follows
    /// when the last effect of the step has taken place (rule 13), and other nodes may take steps
    /// in between. An exhaustive search does not call this method.
    fn before_step(&mut self, step: &Upcoming<'_, P>) {
        let _ = step;
    }

    /// A node is Byzantine from now on. Its later steps are not observed, and it may send any
    /// message.
    fn corrupted(&mut self, node: NodeId) {
        let _ = node;
    }
}

/// An invariant whose memory can be copied and hashed.
///
/// An exhaustive search returns to earlier states and continues differently from there. The
/// memories of the invariants are part of the state, and return with it. There is nothing to
/// implement: every invariant that is [`Clone`] and [`Hash`] qualifies.
///
/// ```
/// use sim_core::check::{Invariant, Remembers, Step};
/// # use sim_core::{NodeId, Seat, Time, example::Highest};
///
/// /// Counts steps, and is never violated.
/// #[derive(Clone, Hash)]
/// struct Steps(u64);
///
/// impl Invariant<Highest> for Steps {
///     fn observe(&mut self, _: &Step<'_, Highest>) -> Result<(), String> {
///         self.0 += 1;
///         Ok(())
///     }
/// }
///
/// let before: Box<dyn Remembers<Highest>> = Box::new(Steps(0));
/// let mut after = before.copy();
/// # let (time, seat, node, incarnation, state) = (Time::ZERO, Seat(0), NodeId(0), 0, None);
/// # let step = Step { time, seat, node, incarnation, state, effects: &[] };
/// after.observe(&step).unwrap();
/// assert_ne!(after.memory(), before.memory());
/// assert_eq!(after.copy().memory(), after.memory());
/// ```
pub trait Remembers<P: Protocol>: Invariant<P> {
    /// A copy with the same memory.
    fn copy(&self) -> Box<dyn Remembers<P>>;

    /// A hash of its memory.
    fn memory(&self) -> u64;

    /// A hash of the memory that it would have if the nodes had these names.
    fn memory_under(&self, names: &Names) -> u64;
}

impl<P: Protocol, I: Invariant<P> + Clone + Hash + 'static> Remembers<P> for I {
    fn copy(&self) -> Box<dyn Remembers<P>> {
        Box::new(self.clone())
    }

    fn memory(&self) -> u64 {
        content(self)
    }

    fn memory_under(&self, names: &Names) -> u64 {
        names.hash(self)
    }
}

/// A cache in the memory of an invariant. It follows from the rest of the memory, so it is not part
/// of the hash.
///
/// ```
/// use sim_core::check::Shortcut;
/// use sim_core::hash::content;
///
/// #[derive(Clone, Hash, Default)]
/// struct Leaders {
///     by_term: Vec<u32>,
///     /// Usually the next leader too.
///     latest: Shortcut<Option<u32>>,
/// }
///
/// let (one, mut other) = (Leaders::default(), Leaders::default());
/// *other.latest = Some(7);
/// assert_eq!(content(&one), content(&other));
/// ```
#[derive(Clone, Copy, Default, Debug)]
pub struct Shortcut<T>(pub T);

impl<T> Hash for Shortcut<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T> Deref for Shortcut<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> DerefMut for Shortcut<T> {
    #[inline]
    fn deref_mut(&mut self) -> &mut T {
        &mut self.0
    }
}

/// A state that must be reached within a time after the last fault.
///
/// ```
/// use sim_core::check::{Goal, Step};
/// use sim_core::id::NodeSet;
/// use sim_core::{Duration, Simulation, Time};
/// # use sim_core::example::{Highest, asking};
///
/// /// Every node knows this number.
/// struct Everywhere {
///     number: u64,
///     there: NodeSet,
///     since: Option<Time>,
/// }
///
/// impl Goal<Highest> for Everywhere {
///     fn observe(&mut self, step: &Step<'_, Highest>) {
///         if step.state.is_some_and(|node| node.seen >= self.number) {
///             self.there.insert(step.node);
///         }
///         if self.there.len() == 3 {
///             self.since.get_or_insert(step.time);
///         }
///     }
///
///     fn met_since(&self) -> Option<Time> {
///         self.since
///     }
///
///     fn waiting_for(&self) -> String {
///         format!("{} of 3 nodes have heard of {}", self.there.len(), self.number)
///     }
/// }
///
/// for (number, holds) in [(7, true), (8, false)] {
///     let goal = Everywhere { number, there: NodeSet::new(), since: None };
/// #   let mut setup = asking(&[7]);
///     setup.goals.push(("everywhere", Duration::from_millis(50), Box::new(goal)));
///     let mut run = Simulation::new(setup);
///     run.run();
///     assert_eq!(run.violation().is_none(), holds);
/// }
/// ```
pub trait Goal<P: Protocol> {
    /// Observes a step.
    fn observe(&mut self, step: &Step<'_, P>);

    /// A process crashed. A step of a later incarnation shows that the node is back.
    fn crashed(&mut self, time: Time, node: NodeId) {
        let _ = (time, node);
    }

    /// A node is Byzantine from now on. Its later steps are not observed, and the goal no longer
    /// covers it.
    fn corrupted(&mut self, time: Time, node: NodeId) {
        self.crashed(time, node);
    }

    /// The time since which the state has held without a break; `None` while it does not. A time to come counts when it is
    /// reached, if no step has changed the state by then.
    fn met_since(&self) -> Option<Time>;

    /// Whether the state, once reached, must last until the end of the run. The engine asks once, when a run begins.
    ///
    /// ```
    /// use sim_core::check::{Goal, Step};
    /// use sim_core::fault::{Fault, FaultKind};
    /// use sim_core::{Duration, NodeId, Seat, Simulation, Time};
    /// # use sim_core::example::{Highest, asking};
    ///
    /// /// The first node knows a number, and must not forget it.
    /// #[derive(Default)]
    /// struct Remembered(Option<Time>);
    ///
    /// impl Goal<Highest> for Remembered {
    ///     fn observe(&mut self, step: &Step<'_, Highest>) {
    ///         if step.node == NodeId(0) && step.state.is_some_and(|node| node.seen > 0) {
    ///             self.0.get_or_insert(step.time);
    ///         }
    ///     }
    ///     fn crashed(&mut self, _: Time, node: NodeId) {
    ///         self.0 = self.0.filter(|_| node != NodeId(0));
    ///     }
    ///     fn met_since(&self) -> Option<Time> {
    ///         self.0
    ///     }
    ///     fn must_last(&self) -> bool {
    ///         true
    ///     }
    ///     fn waiting_for(&self) -> String {
    ///         "n0 knows nothing".into()
    ///     }
    /// }
    ///
    /// # let mut setup = asking(&[7]);
    /// let kind = FaultKind::Crash { seats: vec![Seat(0)], mid_step: false };
    /// let at = Time::ZERO + Duration::from_millis(50);
    /// setup.world.faults.push(Fault { at, until: None, kind });
    /// let goal = Box::new(Remembered::default());
    /// setup.goals.push(("remembered", Duration::from_millis(20), goal));
    /// let mut run = Simulation::new(setup);
    /// run.run();
    /// assert_eq!(run.violation().map(|violation| violation.property), Some("remembered"));
    /// ```
    fn must_last(&self) -> bool {
        false
    }

    /// Whether a request can undo the state, as a write undoes the convergence of replicas.
    ///
    /// If such a goal is not met in time, its deadline counts from the last request instead of the last fault. If the
    /// run ends before that later deadline, the goal is reported as not checked rather than as violated.
    fn is_undone_by_requests(&self) -> bool {
        false
    }

    /// What the run lacks for the state to be reachable at all, such as a running node in a required role.
    ///
    /// The engine asks when the deadline has passed. If something is lacking, the goal is reported as not checked,
    /// with this text as the reason, rather than as violated.
    fn unmet_precondition(&self) -> Option<String> {
        None
    }

    /// The missing part, in a few words.
    fn waiting_for(&self) -> String;
}

/// Judges the history of a run that is over.
///
/// ```
/// use sim_core::check::{Judge, Judgement};
/// use sim_core::history::{History, Outcome};
/// # use sim_core::{RequestId, Time, id::ClientId};
///
/// /// The reply to a number is never below it.
/// struct NoLess;
///
/// impl Judge<u64, u64> for NoLess {
///     fn judge(&mut self, history: &History<u64, u64>) -> Judgement {
///         for operation in history.operations() {
///             match operation.outcome {
///                 Outcome::Ok(told) if told < operation.asked => {
///                     return Judgement::Violated(format!("{} was told {told}", operation.id));
///                 }
///                 _ => {}
///             }
///         }
///         Judgement::Holds
///     }
/// }
///
/// # let id = RequestId { client: ClientId(0), number: 1 };
/// let mut history = History::default();
/// history.invoke(id, 7, Time::ZERO);
/// assert_eq!(NoLess.judge(&history), Judgement::Holds);
/// history.complete(id.client, Outcome::Ok(3), Time::ZERO);
/// assert_eq!(NoLess.judge(&history), Judgement::Violated("c1#1 was told 3".into()));
/// ```
pub trait Judge<O, R> {
    /// Judges the operations of one run.
    fn judge(&mut self, history: &History<O, R>) -> Judgement;
}

/// The verdict of a judge.
///
/// ```
/// use sim_core::check::{Judgement, linearizable::Verdict};
///
/// let judged = |verdict| match verdict {
///     Verdict::Linearizable => Judgement::Holds,
///     Verdict::Violated(found) => Judgement::Violated(found.to_string()),
///     Verdict::Unknown { explored } => Judgement::Unknown(format!("gave up after {explored}")),
/// };
/// let unknown = Judgement::Unknown("gave up after 9".to_owned());
/// assert_eq!(judged(Verdict::Unknown { explored: 9 }), unknown);
/// assert_eq!(judged(Verdict::Linearizable), Judgement::Holds);
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Judgement {
    /// The property holds.
    Holds,
    /// The property is violated, for this reason.
    Violated(String),
    /// The verdict is unknown: the budget ran out.
    Unknown(String),
}

/// Properties that the simulator itself judges in every run.
pub mod builtin {
    /// A handler panicked.
    pub const NO_PANIC: &str = "no_panic";
    /// The run exceeded a limit for events, at one instant or in total.
    pub const NO_RUNAWAY: &str = "no_runaway";
    /// A scripted operation did not have its expected outcome.
    pub const SCRIPT: &str = "script";
    /// Every request is answered within a time, counted from the last fault if that is later.
    pub const REPLY: &str = "reply";
    /// Every request is answered within a time, whatever faults there are.
    pub const ANSWERED_WITHIN: &str = "answered_within";
    /// A coverage point: a request arrived while its client was busy, and has to wait for it.
    pub const CLIENT_BUSY: &str = "client_busy";

    /// The names of the *early warnings*: invariants that report the first wrong step, long before a
    /// guarantee is broken. They are stricter than the guarantees and take more time, so `always: all`
    /// does not include them. A scenario names them, or gets them from `swarm: all`.
    pub const EARLY_WARNINGS: [&str; 3] =
        ["state_is_durable", "replies_are_fresh", "timers_are_set"];
}
