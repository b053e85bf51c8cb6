//! The inputs of a run without the types of its protocol: a plan, callbacks, and the IDs of typed values.

use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::rc::Rc;

use crate::check::durability::Exemption;
use crate::contract::client::{Expectation, ScriptedTask};
use crate::contract::decide::SharedDecider;
use crate::contract::protocol::Cluster;
use crate::environment::plan::Plan;
use crate::values::id::{RequestId, TaskId};
use crate::values::time::Duration;

/// Identifies a config in a [`ValueStore`](super::ValueStore).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ConfigId(pub(super) usize);

/// Identifies an expected result in a [`ValueStore`](super::ValueStore).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ResultId(pub(super) usize);

/// A [`SimulationSetup`](crate::internal::SimulationSetup) whose typed values are IDs into a [`ValueStore`](super::ValueStore).
#[non_exhaustive]
pub struct RunInputs {
    /// The seed from which all randomness is derived.
    pub seed: u64,
    /// The settings and the faults.
    pub plan: Plan,
    /// The config of each node.
    pub cluster: Cluster<ConfigId>,
    /// The configs that nodes can be upgraded to. Upgrade faults refer to them by index.
    pub upgrades: Vec<ConfigId>,
    /// Where the workload clients get their tasks from.
    pub load: TaskSource,
    /// Called whenever a client is given a task from `load`.
    pub on_task: Option<TaskCallback>,
    /// Called with each randomly generated task, before [`on_task`](Self::on_task).
    pub on_draw: Option<ScriptLineCallback>,
    /// Scripted client tasks that run at fixed times, with their expected results.
    pub script: Vec<ScriptedTask<TaskId, ResultId>>,
    /// The expected results of the tasks of workload clients. The tasks of each client are numbered from 1.
    pub client_expectations: BTreeMap<RequestId, Expectation<ResultId>>,
    /// The properties to check. History properties are checked separately after the run, by calling
    /// [`check`](super::Simulator::check).
    pub properties: Vec<RequiredProperty>,
    /// If set, `state_is_restored` is checked with these exemptions.
    pub restore_check: Option<Vec<Exemption>>,
    /// A hook that can override random decisions.
    pub decider: Option<SharedDecider>,
}

/// Where the workload clients get their tasks from.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub enum TaskSource {
    /// Tasks are generated randomly, weighted by the clients' operation mix.
    Drawn,
    /// Each client has a fixed list of tasks.
    Listed(Rc<[Vec<TaskId>]>),
}

/// A callback that is invoked when a client is given a task. It receives the ID that will be assigned to the request,
/// and the task itself.
pub type TaskCallback = Rc<dyn Fn(RequestId, &dyn Debug)>;

/// A callback that receives each randomly generated task, formatted as a line of a scenario's script. The line can be
/// used to reproduce the task even if the protocol has no parser for tasks.
pub type ScriptLineCallback = Rc<dyn Fn(String)>;

/// A property to check in a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RequiredProperty {
    /// The name of the property.
    pub property: &'static str,
    /// For a liveness property, how soon after the last fault it must hold.
    pub within: Option<Duration>,
}

impl RunInputs {
    /// Creates a run that checks only the built-in properties.
    #[must_use]
    pub fn new(seed: u64, plan: Plan, cluster: Cluster<ConfigId>) -> Self {
        Self {
            seed,
            plan,
            cluster,
            upgrades: Vec::new(),
            load: TaskSource::Drawn,
            on_task: None,
            on_draw: None,
            script: Vec::new(),
            client_expectations: BTreeMap::new(),
            properties: Vec::new(),
            restore_check: None,
            decider: None,
        }
    }
}

impl Debug for RunInputs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RunInputs")
            .field("seed", &self.seed)
            .field("plan", &self.plan)
            .field("load", &self.load)
            .finish_non_exhaustive()
    }
}
