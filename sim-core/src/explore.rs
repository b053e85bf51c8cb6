//! Exhaustive search (model checking) of all runs of a small cluster.
//!
//! The search visits every reachable state, using the same handlers as a simulated run. Time is not modelled: messages
//! in flight may arrive in any order or never, and a pending timer may fire at any point. Every outcome of each random
//! choice is tried. To keep the state space finite, the scenario limits the number of timer firings, crashes (during or
//! between steps) and duplicated messages. Clients execute their script in order and never time out. If the scenario
//! orders its links, so does the search.
//!
//! The [invariants](crate::check::Invariant) check every step on every path, so [their
//! state](crate::check::ExplorableInvariant) is part of the global state. The same goes for the client history, if the
//! scenario checks it. The search is breadth first and therefore finds a shortest path to a violation. It reports the
//! path as a counterexample, which a simulation can replay.
//!
//! If nodes are [interchangeable](crate::subject::Subject::alike), the search visits only one of each group of states
//! that differ only in node names. The other states in the group are still counted.
//!
//! # Assumptions
//!
//! States with the same 64-bit hash are treated as equal. With ten million states, the probability of a collision is
//! below 1 in 300,000. A node's behaviour must not depend on its clock, and the search verifies this for every step. A
//! crash loses all unsynced log records. If the protocol uses [files](crate::files), the search explores every state in
//! which a crash could leave the disk.

pub(crate) mod budget;
mod clients;
pub(crate) mod counterexample;
pub(crate) mod limits;
pub(crate) mod links;
mod memo;
pub(crate) mod model;
mod node_state;
pub(crate) mod pool;
pub(crate) mod report;
mod search;
mod stepper;
mod symmetry;
mod table;

use std::fmt;
use std::hash::Hash;
use std::ops::ControlFlow;

use self::budget::StateSpaceBounds;
use self::limits::SearchLimits;
use self::links::LinkOrder;
use self::model::ExplorationModel;
use self::pool::WorkerPool;
use self::report::{ExplorationError, SearchProgress, SearchReport, SearchResult};
use self::search::Search;
use self::stepper::StepExecutor;
use self::symmetry::renamings;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
pub use crate::values::hash::{NodePermutation, OrderInsensitive};

/// A protocol that can be searched exhaustively. This is implemented automatically for any protocol whose state can be
/// cloned, compared and hashed.
pub trait Explorable: Protocol + Clone + Eq + Hash {}

impl<P: Protocol + Clone + Eq + Hash> Explorable for P {}

/// A search that is ready to run. To enable `sim explore`, set [`Subject::EXPLORE`](crate::subject::Subject::EXPLORE)
/// to `Some(Exploration::of)`.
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
}

#[doc(hidden)]
impl Exploration {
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

impl fmt::Debug for Exploration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Exploration").field("budget", &self.budget).finish_non_exhaustive()
    }
}
