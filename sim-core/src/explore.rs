//! Exhaustive search: every run of a small cluster, instead of one for each seed.
//!
//! A search visits all reachable states of a cluster, with the same handlers that a
//! [`Simulation`](crate::Simulation) calls. There are no durations: a message in flight arrives at
//! any time and in any order, or never, and a timer that is set may fire at once. Every random
//! choice takes each of its values. A [`Budget`] bounds the number of timers that fire, of crashes
//! (between two effects of a step, or between two steps) and of duplicated messages; without it the
//! number of states would be infinite. Clients execute a script in its order, and never time out.
//!
//! The [invariants](crate::check::Invariant) judge every step on every path, and their
//! [memory](crate::check::Remembers) is part of the state. So is the history of the clients, if a
//! scenario lists a property of it. The search is breadth first, so it finds a shortest path to a
//! violation. It reports the path as a [`Counterexample`], which a simulation can replay.
//!
//! ```
//! use std::ops::ControlFlow;
//!
//! use sim_core::client::{OneReply, Scripted};
//! use sim_core::explore::{Alone, Budget, Ending, Exploration, Limits, Model};
//! use sim_core::{Cluster, Duration, NodeId, Time};
//! # use sim_core::example::Highest;
//!
//! let mut model = Model::<Highest, OneReply<Highest>>::new(Cluster::new(vec![Duration::ZERO; 2]));
//! model.script.push(Scripted { at: Time::ZERO, through: NodeId(0), task: 7, expect: None });
//! model.budget = Budget { crashes: 1, copies: 0, timers: vec![("Tell".into(), 1)] };
//! let go_on = |_: &_| ControlFlow::Continue(());
//! let found = Exploration::of(model).run(&Limits::default(), &Alone, go_on).unwrap();
//! assert!(matches!(found.ending, Ending::Complete));
//! ```
//!
//! If nodes are [interchangeable](Model::alike), only one of several states that differ in nothing
//! but names is searched. It counts as [all of them](Found::stand_for).
//!
//! # Assumptions
//!
//! Two states with the same 64-bit hash are taken for one. Among ten million states this hides one
//! with a probability below one in three hundred thousand. No step may depend on a clock; each step
//! is tested for that. A crash loses all records that were not synced. Of [files](crate::files), it
//! leaves every possible remainder.

mod budget;
mod clients;
mod counterexample;
mod memo;
mod node_state;
mod search;
mod stepper;
mod symmetry;
mod table;

use std::collections::BTreeSet;
use std::fmt;
use std::hash::Hash;
use std::ops::ControlFlow;

pub use self::budget::Budget;
pub use self::counterexample::Counterexample;
use self::search::Search;
use self::stepper::Stepper;
use self::symmetry::renamings;
use crate::check::Remembers;
use crate::contract::client::{Client, Scripted};
use crate::contract::protocol::{Cluster, Protocol};
use crate::values::id::NodeId;

/// A protocol whose runs can be searched exhaustively: its states can be copied and compared. There
/// is nothing to implement.
///
/// ```
/// use sim_core::explore::Explorable;
/// # use sim_core::example::Highest;
///
/// fn explorable<P: Explorable>() {}
/// explorable::<Highest>();
/// ```
pub trait Explorable: Protocol + Clone + Eq + Hash {}

impl<P: Protocol + Clone + Eq + Hash> Explorable for P {}

/// A small cluster, its requests, and its invariants.
///
/// ```
/// use sim_core::explore::Model;
/// use sim_core::{Cluster, Duration, client::NoClient};
/// # use sim_core::example::Highest;
///
/// let mut model = Model::<Highest, NoClient>::new(Cluster::new(vec![Duration::ZERO; 2]));
/// model.budget.timers.push(("Tell".into(), 2));
/// assert!(model.script.is_empty() && model.invariants.is_empty());
/// ```
pub struct Model<P: Protocol, C: Client<P>> {
    /// The nodes and their configs.
    pub cluster: Cluster<P::Config>,
    /// The requests. Clients beside different nodes send them at any time. Each client keeps this
    /// order, and sends one at a time. Expected outcomes are not judged.
    pub script: Vec<Scripted<C::Task, C::Told>>,
    /// The invariants, by name.
    pub invariants: Vec<(&'static str, Box<dyn Remembers<P>>)>,
    /// The bounds of the search.
    pub budget: Budget,
    /// Whether two nodes are interchangeable: only one of several states that differ in nothing but
    /// such names is searched. See [`Subject::alike`](crate::subject::Subject::alike).
    pub alike: fn(&Cluster<P::Config>, NodeId, NodeId) -> bool,
}

impl<P: Protocol, C: Client<P>> Model<P, C> {
    /// A cluster without requests, with an empty budget, in which no two nodes are interchangeable.
    #[must_use]
    pub fn new(cluster: Cluster<P::Config>) -> Self {
        let (script, invariants) = (Vec::new(), Vec::new());
        Self { cluster, script, invariants, budget: Budget::default(), alike: |_, _, _| false }
    }
}

impl<P: Protocol, C: Client<P>> fmt::Debug for Model<P, C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.invariants.iter().map(|(name, _)| *name).collect();
        f.debug_struct("Model")
            .field("cluster", &self.cluster)
            .field("script", &self.script)
            .field("invariants", &names)
            .field("budget", &self.budget)
            .finish_non_exhaustive()
    }
}

/// A search that is ready to begin, without the protocol's types.
///
/// ```
/// use std::ops::ControlFlow;
///
/// use sim_core::explore::{Alone, Exploration, Limits, Model};
/// use sim_core::{Cluster, Duration, client::NoClient};
/// # use sim_core::example::Highest;
///
/// let model = Model::<Highest, NoClient>::new(Cluster::new(vec![Duration::ZERO; 2]));
/// let go_on = |_: &_| ControlFlow::Continue(());
/// let found = Exploration::of(model).run(&Limits::default(), &Alone, go_on).unwrap();
/// // No node is up, one is, both are; and the budget allows no timer.
/// assert_eq!((found.states, found.depth), (3, 2));
/// ```
pub struct Exploration {
    search: Search,
    budget: Budget,
}

impl Exploration {
    /// A search through the states of this model.
    #[must_use]
    pub fn of<P: Explorable, C: Client<P> + Clone + Hash>(model: Model<P, C>) -> Self
    where
        C::Task: Hash,
    {
        let (budget, names) = (model.budget.clone(), renamings(&model));
        let ways = names.len();
        Self { search: Search::new(Box::new(Stepper::new(model, names)), ways), budget }
    }

    /// Also checks properties of the history and, on request, the expectations of the script.
    #[cfg(feature = "serde")]
    pub(crate) fn checking_clients<O: 'static, R: 'static>(
        mut self,
        judges: clients::Judges<O, R>,
        checks_script: bool,
    ) -> Self {
        self.search.steps.check_clients(Box::new(judges), checks_script);
        self
    }

    /// Searches until it finds a violation or has visited all states. Reports its progress to
    /// `watch`, which may end it.
    ///
    /// # Errors
    /// If the protocol does something that cannot be enumerated.
    pub fn run(
        self,
        limits: &Limits,
        workers: &impl Workers,
        watch: impl FnMut(&Progress) -> ControlFlow<()>,
    ) -> Result<Found, Unexplorable> {
        Ok(self.explore(limits, workers, watch)?.found)
    }

    /// The same as [`run`](Self::run), but also reports the properties that the search could not
    /// check.
    ///
    /// # Errors
    /// If the protocol does something that cannot be enumerated.
    pub fn explore(
        self,
        limits: &Limits,
        workers: &impl Workers,
        watch: impl FnMut(&Progress) -> ControlFlow<()>,
    ) -> Result<Explored, Unexplorable> {
        self.search.run(&self.budget, limits, workers, watch)
    }
}

/// The result of a search, with the properties that it says nothing about.
///
/// ```
/// use sim_core::explore::{Ending, Explored};
///
/// fn is_proof(explored: &Explored) -> bool {
///     explored.found.ending == Ending::Complete && explored.unchecked.is_empty()
/// }
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Explored {
    /// The states, and the reason why the search ended.
    pub found: Found,
    /// The properties that were not established even if none was violated, each with the reason.
    /// For example, a property of the history says nothing if no request is ever answered.
    pub unchecked: Vec<(&'static str, String)>,
}

impl fmt::Debug for Exploration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Exploration").field("budget", &self.budget).finish_non_exhaustive()
    }
}

/// The bounds at which a search gives up.
///
/// ```
/// use sim_core::explore::Limits;
///
/// // Paths of at most twenty steps, in a gigabyte.
/// let limits = Limits { depth: 20, memory: 1 << 30 };
/// assert!(limits.depth < Limits::default().depth);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// The largest number of steps on a path, counted from the state in which no node is up.
    pub depth: u32,
    /// The memory for states, in bytes.
    pub memory: u64,
}

impl Default for Limits {
    /// No limit of depth, and four gigabytes.
    fn default() -> Self {
        Self { depth: u32::MAX, memory: 4 << 30 }
    }
}

/// The progress of a search.
///
/// ```
/// use sim_core::explore::Progress;
///
/// let line = |at: &Progress| format!("{} states, depth {}", at.states, at.depth);
/// let progress = Progress { states: 70, depth: 4, frontier: 12, memory: 4_096 };
/// assert_eq!(line(&progress), "70 states, depth 4");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Progress {
    /// The number of states found.
    pub states: u64,
    /// The number of steps to the states that are being expanded.
    pub depth: u32,
    /// The number of states found one step further.
    pub frontier: u64,
    /// The memory in use, in bytes.
    pub memory: u64,
}

/// The result of a search.
///
/// ```
/// use sim_core::explore::{Ending, Found};
///
/// let says = |found: &Found| match &found.ending {
///     Ending::Complete => format!("holds in all {} states", found.states),
///     Ending::Violated(it) => format!("{} is broken: {}", it.property, it.message),
///     Ending::TooDeep | Ending::OutOfMemory | Ending::Stopped => "undecided".into(),
/// };
/// assert_eq!(says(&Found::default()), "undecided");
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Found {
    /// The number of states searched, including the one in which no node is up.
    pub states: u64,
    /// The number of states that these stand for. It is larger if nodes are interchangeable.
    pub stand_for: u64,
    /// The number of ways to name the nodes that make no difference.
    pub namings: usize,
    /// The number of steps between the states.
    pub transitions: u64,
    /// The number of steps to the last states.
    pub depth: u32,
    /// The coverage points that were reached.
    pub points: BTreeSet<&'static str>,
    /// The largest memory in use, in bytes.
    pub memory: u64,
    /// The reason why the search ended.
    pub ending: Ending,
}

/// The reason why a search ended.
///
/// ```
/// use sim_core::explore::Ending;
///
/// let is_proof = |ending: &Ending| matches!(ending, Ending::Complete);
/// assert!(!is_proof(&Ending::default()));
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub enum Ending {
    /// All states were searched.
    Complete,
    /// An invariant is violated, and on no shorter path.
    Violated(Box<Counterexample>),
    /// The limit of depth was reached.
    TooDeep,
    /// The limit of memory was reached.
    OutOfMemory,
    /// The caller ended the search.
    #[default]
    Stopped,
}

/// The reason why the runs of a protocol cannot be searched.
///
/// ```
/// use sim_core::NodeId;
/// use sim_core::explore::Unexplorable;
///
/// let why = Unexplorable::GoesByTime { node: NodeId(0) };
/// assert!(why.to_string().starts_with("the behaviour of n0 depends on its clock"));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Unexplorable {
    /// A step has different results at different times.
    GoesByTime {
        /// The node.
        node: NodeId,
    },
    /// A choice has too many alternatives.
    Chooses {
        /// The node.
        node: NodeId,
        /// The number of alternatives.
        of: u64,
    },
}

impl fmt::Display for Unexplorable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::GoesByTime { node } => write!(
                f,
                "the behaviour of {node} depends on its clock, which an exhaustive search does not model"
            ),
            Self::Chooses { node, of: u64::MAX } => {
                write!(f, "{node} uses raw random numbers, which cannot be enumerated")
            }
            Self::Chooses { node, of } => {
                write!(f, "{node} chooses among {of} values, which is too many to enumerate")
            }
        }
    }
}

impl std::error::Error for Unexplorable {}

/// Runs the parts of a search in parallel. The result of a search does not depend on the number of
/// workers.
///
/// ```
/// use sim_core::explore::Workers;
///
/// /// Runs the last part first.
/// struct Backwards;
///
/// impl Workers for Backwards {
///     fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R> {
///         let mut done: Vec<R> = work.into_iter().rev().map(run).collect();
///         done.reverse();
///         done
///     }
/// }
///
/// assert_eq!(Backwards.share(vec![1, 2, 3], |number| number * number), [1, 4, 9]);
/// ```
pub trait Workers {
    /// Calls `run` with each part, and returns the results in the order of the parts.
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R>;
}

/// The first name of [`Workers`], which keeps working.
#[doc(no_inline)]
pub use Workers as Crew;

/// A single worker.
///
/// ```
/// use sim_core::explore::{Alone, Workers};
///
/// assert_eq!(Alone.share(vec![1, 2, 3], |number| number + 1), [2, 3, 4]);
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Alone;

impl Workers for Alone {
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R> {
        work.into_iter().map(run).collect()
    }
}
