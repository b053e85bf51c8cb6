//! Exhaustive search (model checking) of all runs of a small cluster.
//!
//! The search visits every reachable state, using the same handlers as a [`Simulation`](crate::Simulation). Time is not
//! modelled: messages in flight may arrive in any order or never, and a pending timer may fire at any point. Every
//! outcome of each random choice is tried. To keep the state space finite, a [`StateSpaceBounds`] limits the number of
//! timer firings, crashes (during or between steps) and duplicated messages. Clients execute their script in order and
//! never time out. A protocol that relies on ordered links can be searched with another [`LinkOrder`].
//!
//! The [invariants](crate::check::Invariant) check every step on every path, so [their
//! state](crate::check::ExplorableInvariant) is part of the global state. The same goes for the client history, if the
//! scenario checks it. The search is breadth first and therefore finds a shortest path to a violation. It reports the
//! path as a [`Counterexample`], which a simulation can replay.
//!
//! ```
//! use std::ops::ControlFlow;
//!
//! use sim_core::client::{SingleReplyClient, ScriptedTask};
//! use sim_core::explore::{SingleThreadedPool, StateSpaceBounds, StopReason, Exploration, SearchLimits, ExplorationModel};
//! use sim_core::{Cluster, Duration, NodeId, Time};
//! # use sim_core::example::MaxGossipNode;
//!
//! let mut model = ExplorationModel::<MaxGossipNode, SingleReplyClient<MaxGossipNode>>::new(Cluster::new(vec![Duration::ZERO; 2]));
//! model.script.push(ScriptedTask { at: Time::ZERO, through: NodeId(0), task: 7, expect: None });
//! model.budget = StateSpaceBounds { crashes: 1, copies: 0, timers: vec![("Tell".into(), 1)] };
//! let go_on = |_: &_| ControlFlow::Continue(());
//! let found = Exploration::of(model).run(&SearchLimits::default(), &SingleThreadedPool, go_on).unwrap();
//! assert!(matches!(found.ending, StopReason::Complete));
//! ```
//!
//! If nodes are [interchangeable](ExplorationModel::alike), the search visits only one of each group of states that
//! differ only in node names. The other states in the group are [still counted](SearchResult::stand_for).
//!
//! # Assumptions
//!
//! States with the same 64-bit hash are treated as equal. With ten million states, the probability of a collision is
//! below 1 in 300,000. A node's behaviour must not depend on its clock, and the search verifies this for every step. A
//! crash loses all unsynced log records. If the protocol uses [files](crate::files), the search explores every state in
//! which a crash could leave the disk.

mod budget;
mod clients;
mod counterexample;
mod links;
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

pub use self::budget::StateSpaceBounds;
pub use self::counterexample::Counterexample;
pub use self::links::LinkOrder;
use self::search::Search;
use self::stepper::StepExecutor;
use self::symmetry::renamings;
use crate::check::ExplorableInvariant;
use crate::contract::client::{Client, ScriptedTask};
use crate::contract::protocol::{Cluster, Protocol};
use crate::values::id::NodeId;

/// A protocol that can be searched exhaustively. This is implemented automatically for any protocol whose state can be
/// cloned, compared and hashed.
///
/// ```
/// use sim_core::explore::Explorable;
/// # use sim_core::example::MaxGossipNode;
///
/// fn explorable<P: Explorable>() {}
/// explorable::<MaxGossipNode>();
/// ```
pub trait Explorable: Protocol + Clone + Eq + Hash {}

impl<P: Protocol + Clone + Eq + Hash> Explorable for P {}

/// The input of an exhaustive search: a small cluster, its client requests and the invariants to check.
///
/// ```
/// use sim_core::explore::ExplorationModel;
/// use sim_core::{Cluster, Duration, client::NoClient};
/// # use sim_core::example::MaxGossipNode;
///
/// let mut model = ExplorationModel::<MaxGossipNode, NoClient>::new(Cluster::new(vec![Duration::ZERO; 2]));
/// model.budget.timers.push(("Tell".into(), 2));
/// assert!(model.script.is_empty() && model.invariants.is_empty());
/// ```
pub struct ExplorationModel<P: Protocol, C: Client<P>> {
    /// The nodes and their configs.
    pub cluster: Cluster<P::Config>,
    /// The client requests. Each client sends its requests in order, one at a time, but requests from different clients
    /// can interleave in any way. Their expected results are only checked on request.
    pub script: Vec<ScriptedTask<C::Task, C::Told>>,
    /// The invariants to check, each paired with its name.
    pub invariants: Vec<(&'static str, Box<dyn ExplorableInvariant<P>>)>,
    /// Limits on the number of crashes, duplicated messages and timer firings in each explored run.
    pub budget: StateSpaceBounds,
    /// Decides whether two nodes are interchangeable, for symmetry reduction. See
    /// [`Subject::alike`](crate::subject::Subject::alike).
    pub alike: fn(&Cluster<P::Config>, NodeId, NodeId) -> bool,
    /// Decides whether a reply reports a failure. See [`Subject::is_failure`](crate::subject::Subject::is_failure).
    pub is_failure: fn(&C::Told) -> bool,
    /// Decides whether a reply is of the named [kind](crate::subject::Subject::REPLY_KINDS).
    pub is_of_kind: fn(&C::Told, &str) -> bool,
}

impl<P: Protocol, C: Client<P>> ExplorationModel<P, C> {
    /// Creates a model with no requests and no interchangeable nodes. Its bounds allow no crashes, duplicated messages
    /// or timer firings.
    #[must_use]
    pub fn new(cluster: Cluster<P::Config>) -> Self {
        let (script, invariants) = (Vec::new(), Vec::new());
        Self {
            cluster,
            script,
            invariants,
            budget: StateSpaceBounds::default(),
            alike: |_, _, _| false,
            is_failure: |_| false,
            is_of_kind: |_, _| false,
        }
    }
}

impl<P: Protocol, C: Client<P>> fmt::Debug for ExplorationModel<P, C> {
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

/// A type-erased search that is ready to run.
///
/// ```
/// use std::ops::ControlFlow;
///
/// use sim_core::explore::{SingleThreadedPool, Exploration, SearchLimits, ExplorationModel};
/// use sim_core::{Cluster, Duration, client::NoClient};
/// # use sim_core::example::MaxGossipNode;
///
/// let model = ExplorationModel::<MaxGossipNode, NoClient>::new(Cluster::new(vec![Duration::ZERO; 2]));
/// let go_on = |_: &_| ControlFlow::Continue(());
/// let found = Exploration::of(model).run(&SearchLimits::default(), &SingleThreadedPool, go_on).unwrap();
/// // The states differ only in whether 0, 1 or 2 nodes have started, because by default no timer may fire.
/// assert_eq!((found.states, found.depth), (3, 2));
/// ```
pub struct Exploration {
    search: Search,
    budget: StateSpaceBounds,
}

impl Exploration {
    /// Prepares a search of the model's state space.
    #[must_use]
    pub fn of<P: Explorable, C: Client<P> + Clone + Hash>(model: ExplorationModel<P, C>) -> Self
    where
        C::Task: Hash,
    {
        let (budget, names) = (model.budget.clone(), renamings(&model));
        let ways = names.len();
        Self { search: Search::new(Box::new(StepExecutor::new(model, names)), ways), budget }
    }

    /// Restricts the orders in which each link delivers its messages.
    #[must_use]
    pub const fn with_link_order(mut self, order: LinkOrder) -> Self {
        self.search.link_order = order;
        self
    }

    /// The orders in which each link delivers its messages.
    #[must_use]
    pub const fn link_order(&self) -> LinkOrder {
        self.search.link_order
    }

    /// Makes the search also run `checkers` on the client history. If `checks_script` is set, it also checks that each
    /// scripted request gets its expected result.
    #[cfg(feature = "serde")]
    pub(crate) fn checking_clients<O: 'static, R: 'static>(
        mut self,
        checkers: clients::HistoryCheckers<O, R>,
        checks_script: bool,
    ) -> Self {
        self.search.steps.check_clients(Box::new(checkers), checks_script);
        self
    }

    /// Searches until a violation is found or all states have been visited. `watch` receives progress reports, and can
    /// stop the search.
    ///
    /// # Errors
    ///
    /// Returns an error if the protocol's behaviour depends on a clock, or if it makes a random choice with too many
    /// alternatives to enumerate.
    pub fn run(
        self,
        limits: &SearchLimits,
        workers: &impl WorkerPool,
        watch: impl FnMut(&SearchProgress) -> ControlFlow<()>,
    ) -> Result<SearchResult, ExplorationError> {
        Ok(self.explore(limits, workers, watch)?.found)
    }

    /// The same as [`run`](Self::run), but also reports the properties that the search could not
    /// check.
    ///
    /// # Errors
    ///
    /// Returns an error if the protocol's behaviour depends on a clock, or if it makes a random choice with too many
    /// alternatives to enumerate.
    pub fn explore(
        self,
        limits: &SearchLimits,
        workers: &impl WorkerPool,
        watch: impl FnMut(&SearchProgress) -> ControlFlow<()>,
    ) -> Result<SearchReport, ExplorationError> {
        self.search.run(&self.budget, limits, workers, watch)
    }
}

/// The result of a search, together with the properties that it could not check.
///
/// ```
/// use sim_core::explore::{StopReason, SearchReport};
///
/// fn is_proof(explored: &SearchReport) -> bool {
///     explored.found.ending == StopReason::Complete && explored.unchecked.is_empty()
/// }
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SearchReport {
    /// The search statistics, and the reason why the search ended.
    pub found: SearchResult,
    /// The name of each property that could not be checked, and the reason why. For example, a property of the client
    /// history has nothing to check if no request is ever answered.
    pub unchecked: Vec<(&'static str, String)>,
    /// The timers that the bounds allow to fire, but that were not set in any state that the search expanded.
    pub unfired_timers: Vec<String>,
    /// Whether nodes only started and crashed: no request was made, no message arrived and no timer fired.
    pub is_idle: bool,
}

impl fmt::Debug for Exploration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Exploration").field("budget", &self.budget).finish_non_exhaustive()
    }
}

/// Limits on the depth and memory use of a search. The search stops early if it reaches either limit.
///
/// ```
/// use sim_core::explore::SearchLimits;
///
/// // Search at most twenty steps deep, using up to 1 GiB.
/// let limits = SearchLimits { depth: 20, memory: 1 << 30 };
/// assert!(limits.depth < SearchLimits::default().depth);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchLimits {
    /// The maximum number of steps on a path, including the steps that start the nodes.
    pub depth: u32,
    /// The maximum memory to use for states, in bytes.
    pub memory: u64,
}

impl Default for SearchLimits {
    /// Unlimited depth and 4 GiB of memory.
    fn default() -> Self {
        Self { depth: u32::MAX, memory: 4 << 30 }
    }
}

/// The progress of a search.
///
/// ```
/// use sim_core::explore::SearchProgress;
///
/// let line = |at: &SearchProgress| format!("{} states, depth {}", at.states, at.depth);
/// let progress = SearchProgress { states: 70, depth: 4, frontier: 12, memory: 4_096 };
/// assert_eq!(line(&progress), "70 states, depth 4");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchProgress {
    /// The number of states found.
    pub states: u64,
    /// The depth of the states that are currently being expanded.
    pub depth: u32,
    /// The number of states found so far at the next depth.
    pub frontier: u64,
    /// The memory in use, in bytes.
    pub memory: u64,
}

/// The result of a search.
///
/// ```
/// use sim_core::explore::{StopReason, SearchResult};
///
/// let says = |found: &SearchResult| match &found.ending {
///     StopReason::Complete => format!("holds in all {} states", found.states),
///     StopReason::Violated(it) => format!("{} is broken: {}", it.property, it.message),
///     StopReason::TooDeep | StopReason::OutOfMemory | StopReason::Stopped => "undecided".into(),
/// };
/// assert_eq!(says(&SearchResult::default()), "undecided");
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct SearchResult {
    /// The number of states searched, including the initial state in which all nodes are down.
    pub states: u64,
    /// The number of states there would be without symmetry reduction.
    pub stand_for: u64,
    /// The number of ways in which the interchangeable nodes can be permuted, including the identity permutation.
    pub namings: usize,
    /// The number of transitions between states.
    pub transitions: u64,
    /// The greatest depth reached.
    pub depth: u32,
    /// The coverage points that were reached.
    pub points: BTreeSet<&'static str>,
    /// The peak memory use, in bytes.
    pub memory: u64,
    /// The reason why the search ended.
    pub ending: StopReason,
}

/// The reason why a search ended.
///
/// ```
/// use sim_core::explore::StopReason;
///
/// let is_proof = |ending: &StopReason| matches!(ending, StopReason::Complete);
/// assert!(!is_proof(&StopReason::default()));
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub enum StopReason {
    /// All states were searched.
    Complete,
    /// A property was violated. No shorter path leads to a violation.
    Violated(Box<Counterexample>),
    /// The depth limit was reached.
    TooDeep,
    /// The memory limit was reached.
    OutOfMemory,
    /// The caller ended the search.
    #[default]
    Stopped,
}

/// The reason why a protocol cannot be searched exhaustively.
///
/// ```
/// use sim_core::NodeId;
/// use sim_core::explore::ExplorationError;
///
/// let why = ExplorationError::GoesByTime { node: NodeId(0) };
/// assert!(why.to_string().starts_with("the behaviour of n0 depends on its clock"));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ExplorationError {
    /// The result of a step depends on the clock.
    GoesByTime {
        /// The node that took the step.
        node: NodeId,
    },
    /// A node made a random choice with too many alternatives to enumerate.
    Chooses {
        /// The node that made the choice.
        node: NodeId,
        /// The number of alternatives.
        of: u64,
    },
}

impl fmt::Display for ExplorationError {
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

impl std::error::Error for ExplorationError {}

/// Runs the parts of a search in parallel. The result of a search does not depend on the number of
/// workers.
///
/// ```
/// use sim_core::explore::WorkerPool;
///
/// /// Processes the work items in reverse order.
/// struct Backwards;
///
/// impl WorkerPool for Backwards {
///     fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R> {
///         let mut done: Vec<R> = work.into_iter().rev().map(run).collect();
///         done.reverse();
///         done
///     }
/// }
///
/// assert_eq!(Backwards.share(vec![1, 2, 3], |number| number * number), [1, 4, 9]);
/// ```
pub trait WorkerPool {
    /// Calls `run` on each item of `work`, and returns the results in the same order as the items.
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R>;
}

/// Runs all work sequentially on the calling thread.
///
/// ```
/// use sim_core::explore::{SingleThreadedPool, WorkerPool};
///
/// assert_eq!(SingleThreadedPool.share(vec![1, 2, 3], |number| number + 1), [2, 3, 4]);
/// ```
#[derive(Clone, Copy, Debug)]
pub struct SingleThreadedPool;

impl WorkerPool for SingleThreadedPool {
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R> {
        work.into_iter().map(run).collect()
    }
}
