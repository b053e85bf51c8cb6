//! The inputs from which a simulation is created.

use std::rc::Rc;

use super::AdminTasks;
use crate::check::{Invariant, LivenessChecker};
use crate::contract::client::{Client, ScriptedTask};
use crate::contract::decide::SharedDecider;
use crate::contract::protocol::{Cluster, Protocol};
use crate::environment::adversary::ForgeFn;
use crate::environment::plan::Plan;
use crate::run::scheduler::DelayPredicate;
use crate::values::id::RequestId;
use crate::values::rng::KeyedRng;
use crate::values::time::Duration;

/// A function that generates a client's next task at random.
pub type Workload<T> = dyn Fn(RequestId, &mut KeyedRng) -> T;

/// Everything that determines a run: a seed, a plan, and the values and callbacks that depend on the protocol.
pub struct SimulationSetup<P: Protocol, C: Client<P>> {
    /// The source of all randomness.
    pub seed: u64,
    /// The settings and the faults.
    pub plan: Plan,
    /// The config of each node.
    pub cluster: Cluster<P::Config>,
    /// The configs that nodes can be upgraded to. Upgrade faults refer to them by index.
    pub upgrades: Vec<P::Config>,
    /// The function that generates the clients' random tasks, or `None` if all requests come from `script`.
    pub workload: Option<Rc<Workload<C::Task>>>,
    /// Client operations that are submitted at fixed times.
    pub script: Vec<ScriptedTask<C::Task, C::Reply>>,
    /// Which tasks of `workload` and `script` are administrative, if any can be.
    pub admin_tasks: Option<Rc<AdminTasks>>,
    /// Whether a result reports a failure.
    pub is_failure: fn(&C::Reply) -> bool,
    /// The properties that must hold after every step, by name.
    pub invariants: Vec<(&'static str, Box<dyn Invariant<P>>)>,
    /// The liveness properties. Each entry holds the property's name, how soon after the last fault it must hold, and
    /// its checker.
    pub liveness_checks: Vec<(&'static str, Duration, Box<dyn LivenessChecker<P>>)>,
    /// An optional hook that can record or override the run's random decisions.
    pub decider: Option<SharedDecider>,
    /// The functions that forge this protocol's messages, by name.
    pub forgeries: Vec<(&'static str, ForgeFn<P>)>,
    /// The adversarial schedulers that this protocol provides, each with its name. The network settings specify which
    /// scheduler to use, if any.
    pub schedulers: Vec<(&'static str, DelayPredicate<P>)>,
}

impl<P: Protocol, C: Client<P>> SimulationSetup<P, C> {
    /// Creates a setup without clients, in which only the built-in properties are checked.
    pub fn new(seed: u64, plan: Plan, cluster: Cluster<P::Config>) -> Self {
        Self {
            seed,
            plan,
            cluster,
            upgrades: Vec::new(),
            workload: None,
            script: Vec::new(),
            admin_tasks: None,
            is_failure: |_| false,
            invariants: Vec::new(),
            liveness_checks: Vec::new(),
            decider: None,
            forgeries: Vec::new(),
            schedulers: Vec::new(),
        }
    }
}
