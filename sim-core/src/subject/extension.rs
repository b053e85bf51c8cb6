//! Names that a scenario's config adds to those of its protocol.
//!
//! A protocol that runs the user's own programs cannot list their operations and coverage points in advance.

use std::collections::{BTreeMap, BTreeSet};

use super::ArgumentLimits;
use crate::values::id::RequestId;
use crate::values::rng::KeyedRng;
use crate::values::time::Duration;

/// Lets a config declare names, and generates and parses all requests in place of the
/// [`OperationTable`](super::OperationTable).
pub trait Extension<Config, Task> {
    /// Adds the names that `config` declares.
    fn declare(&self, config: &Config, declared: &mut Declarations);

    /// Generates a random request. [`parse`](Self::parse) must accept its `Debug` output.
    fn draw(&self, request: &RequestSlot, declared: &Declarations, draw: &mut KeyedRng) -> Task;

    /// Parses a request or the name of an action.
    ///
    /// # Errors
    ///
    /// Returns a description of the expected syntax.
    fn parse(&self, text: &str, declared: &Declarations) -> Result<Task, String>;
}

/// What the configs of a scenario declare.
///
/// ```
/// let mut declared = sim_core::internal::subject::Declarations::default();
/// declared.operations.extend(["watch", "get"]);
/// assert_eq!(declared.all_operations(&["put", "get"]), ["put", "get", "watch"]);
/// ```
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct Declarations {
    /// The operations that clients can request. Each replaces a built-in operation of the same name.
    pub operations: BTreeSet<&'static str>,
    /// The coverage points.
    pub points: BTreeSet<&'static str>,
    /// The requests with which an operator disturbs a node. Each reaches the coverage point of the same name when it
    /// has taken effect.
    pub actions: BTreeMap<&'static str, Disruption>,
    /// Whether the test relies on [`assertions`](crate::check::builtin::ASSERTIONS), even if it does not list them.
    pub has_assertions: bool,
    /// A coverage point without which a run has not checked its assertions.
    pub assertion_point: Option<&'static str>,
    /// Whether any node can answer the requests of a workload, if that depends on the configs. If none can, `always: all`
    /// leaves out the properties of the history.
    pub serves_workloads: Option<bool>,
}

impl Declarations {
    /// Returns the built-in operations followed by the new ones, which is the order of a workload's weights.
    #[must_use]
    pub fn all_operations(&self, built_in: &[&'static str]) -> Vec<&'static str> {
        let added = self.operations.iter().filter(|name| !built_in.contains(name));
        built_in.iter().chain(added).copied().collect()
    }
}

/// How an operator's action affects liveness.
#[non_exhaustive]
#[derive(Clone, Copy, Default, Debug)]
pub struct Disruption {
    /// The longest time for which the action keeps a node from working.
    pub lasting: Duration,
    /// Whether a correct node may never work again.
    pub is_permanent: bool,
}

/// The place of a request in a random workload.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct RequestSlot {
    /// The name of the operation.
    pub operation: &'static str,
    /// The request's ID.
    pub id: RequestId,
    /// The number of earlier requests from all clients.
    pub position: usize,
    /// The ranges of its arguments.
    pub limits: ArgumentLimits,
}
