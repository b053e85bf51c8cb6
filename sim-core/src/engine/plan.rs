//! A type-erased description of a run, which refers to protocol-specific values by ID.

use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::rc::Rc;
use std::sync::Arc;

use super::admin::AdminRequests;
use crate::check::durability::Exemption;
use crate::contract::client::{Expectation, ScriptedTask};
use crate::contract::decide::SharedDecider;
use crate::contract::protocol::Cluster;
use crate::environment::timing::TimingPlan;
use crate::environment::world::{EnvironmentSettings, TrafficLimits};
use crate::run::sim::{CrashLimit, SeedChange};
use crate::values::id::RequestId;
use crate::values::time::Duration;

/// Identifies a config in a [`ValueStore`](super::ValueStore).
///
/// ```
/// use sim_core::engine;
/// # use sim_core::example::MaxGossipSubject;
///
/// let mut terms = engine::of::<MaxGossipSubject>().terms();
/// // Each stored config gets a new ID.
/// assert_ne!(terms.usual_config(), terms.usual_config());
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ConfigId(pub(super) usize);

/// Identifies a client task in a [`ValueStore`](super::ValueStore).
///
/// ```
/// use sim_core::engine;
/// # use sim_core::example::MaxGossipSubject;
///
/// let mut terms = engine::of::<MaxGossipSubject>().terms();
/// assert_ne!(terms.task("offer 7", &|_| None), terms.task("offer 8", &|_| None));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct TaskId(pub(super) usize);

/// Identifies an expected result in a [`ValueStore`](super::ValueStore).
///
/// ```
/// use sim_core::engine;
/// # use sim_core::example::MaxGossipSubject;
///
/// let mut terms = engine::of::<MaxGossipSubject>().terms();
/// assert!(terms.result("7").is_err(), "the example does not say how results are written");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ResultId(pub(super) usize);

/// Describes one run. Protocol-specific values are given as IDs into a [`ValueStore`](super::ValueStore).
///
/// ```
/// use sim_core::engine::{self, RunPlan};
/// use sim_core::{Cluster, Duration, Time, world::EnvironmentSettings};
/// # use sim_core::example::MaxGossipSubject;
///
/// let mut terms = engine::of::<MaxGossipSubject>().terms();
/// # let text = serde::de::value::StrDeserializer::<serde::de::value::Error>::new("10ms");
/// # let config = terms.config(&mut <dyn erased_serde::Deserializer<'_>>::erase(text)).unwrap();
/// let cluster = Cluster::new(vec![config; 3]);
/// let mut run = terms.simulator();
/// run.begin(RunPlan::new(1, EnvironmentSettings::calm(3, Time::ZERO + Duration::from_secs(1)), cluster));
/// run.run();
/// assert_eq!(run.violation(), None);
/// ```
#[non_exhaustive]
pub struct RunPlan {
    /// The seed from which all randomness is derived.
    pub seed: u64,
    /// The environment, including the fault schedule.
    pub world: EnvironmentSettings,
    /// The capacity limits of links and nodes.
    pub traffic: TrafficLimits,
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
    /// If `true`, a request that arrives while its client is busy has its latency measured from when the client becomes
    /// free, rather than from its arrival. See [`begin_when_free`](crate::Simulation::begin_when_free).
    pub begins_when_free: bool,
    /// How many clients an open loop may add, if only some of their tasks can overlap.
    #[doc(hidden)]
    pub spare_clients: u32,
    /// Whether to deliberately give a client one wrong reply, to test that the checkers detect it. See
    /// [`swap_a_reply`](crate::Simulation::swap_a_reply).
    pub swaps_a_reply: bool,
    /// Scripted client tasks that run at fixed times, with their expected results.
    pub script: Vec<ScriptedTask<TaskId, ResultId>>,
    /// The expected results of the tasks of workload clients. The tasks of each client are numbered from 1.
    pub client_expectations: BTreeMap<RequestId, Expectation<ResultId>>,
    /// The properties to check. History properties are checked separately after the run, by calling
    /// [`judge`](super::Simulator::judge).
    pub demands: Vec<RequiredProperty>,
    /// If set, `state_is_restored` is checked with these exemptions.
    #[doc(hidden)]
    pub restore_check: Option<Vec<Exemption>>,
    /// If set, each request must be answered within this time. The time is measured from the request or from the last
    /// fault, whichever is later.
    pub reply_within: Option<Duration>,
    /// A hook that can override random decisions.
    pub decider: Option<SharedDecider>,
    /// The points at which the run switches to a different seed.
    pub reseeds: Vec<SeedChange>,
    /// Whether the seed orders the inputs that are waiting at the end of a pause. See
    /// [`resume_in_seeded_order`](crate::Simulation::resume_in_seeded_order).
    pub seeded_resume: bool,
    /// Whether retrying clients also try the nodes that redirects keep them from.
    pub tries_every_node: bool,
    /// Whether the seed also decides the order of hash maps. See [`Simulator::hash_seed`](super::Simulator::hash_seed).
    pub seeds_hash_maps: bool,
    /// A limit on the number of nodes that crashes may take down.
    pub crash_limit: Option<CrashLimit>,
    /// The requests that stop early, and that are exempt from `reply_within`.
    #[doc(hidden)]
    pub admin: Option<AdminRequests>,
    /// The times that the run decides by itself.
    #[doc(hidden)]
    pub timing: Option<Arc<TimingPlan>>,
}

/// Where the workload clients get their tasks from.
///
/// ```
/// use sim_core::engine::{self, TaskSource};
/// # use sim_core::example::MaxGossipSubject;
///
/// let mut terms = engine::of::<MaxGossipSubject>().terms();
/// let seven = terms.task("offer 7", &|_| None)?;
/// let twice = TaskSource::Listed([vec![seven, seven]].into());
/// assert_eq!(format!("{twice:?}"), "Listed([[TaskId(0), TaskId(0)]])");
/// # Ok::<(), String>(())
/// ```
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
///
/// ```
/// use std::cell::RefCell;
/// use std::rc::Rc;
///
/// use sim_core::engine::TaskCallback;
/// # use sim_core::id::{ClientId, RequestId};
///
/// let given = Rc::new(RefCell::new(Vec::new()));
/// let list = Rc::clone(&given);
/// let on_task: TaskCallback = Rc::new(move |id, task| list.borrow_mut().push(format!("{id} {task:?}")));
/// on_task(RequestId { client: ClientId(0), number: 1 }, &7);
/// assert_eq!(*given.borrow(), ["c1#1 7"]);
/// ```
pub type TaskCallback = Rc<dyn Fn(RequestId, &dyn Debug)>;

/// A callback that receives each randomly generated task, formatted as a line of a scenario's script. The line can be
/// used to reproduce the task even if the protocol has no parser for tasks.
///
/// ```
/// use sim_core::engine::ScriptLineCallback;
///
/// let on_draw: ScriptLineCallback = std::rc::Rc::new(|line| assert!(line.starts_with("Write(7) [drawn ")));
/// on_draw("Write(7) [drawn 0-1-7-3-5-9f3a07c2e1d2b3a4]".into());
/// ```
pub type ScriptLineCallback = Rc<dyn Fn(String)>;

/// A property to check in a run.
///
/// ```
/// use sim_core::Duration;
/// use sim_core::engine::RequiredProperty;
///
/// let settles = RequiredProperty { property: "settles", within: Some(Duration::from_secs(4)) };
/// assert!(settles.within.is_some(), "a liveness property has a deadline");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RequiredProperty {
    /// The name of the property.
    pub property: &'static str,
    /// For a liveness property, how soon after the last fault it must hold.
    pub within: Option<Duration>,
}

impl RunPlan {
    /// Creates a plan that checks only the built-in properties.
    #[must_use]
    pub fn new(seed: u64, world: EnvironmentSettings, cluster: Cluster<ConfigId>) -> Self {
        Self {
            seed,
            world,
            traffic: TrafficLimits::default(),
            cluster,
            upgrades: Vec::new(),
            load: TaskSource::Drawn,
            on_task: None,
            on_draw: None,
            begins_when_free: false,
            spare_clients: 0,
            swaps_a_reply: false,
            script: Vec::new(),
            client_expectations: BTreeMap::new(),
            demands: Vec::new(),
            restore_check: None,
            reply_within: None,
            decider: None,
            reseeds: Vec::new(),
            seeded_resume: false,
            tries_every_node: true,
            seeds_hash_maps: false,
            crash_limit: None,
            admin: None,
            timing: None,
        }
    }
}

impl Debug for RunPlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Plan")
            .field("seed", &self.seed)
            .field("world", &self.world)
            .field("load", &self.load)
            .finish_non_exhaustive()
    }
}
