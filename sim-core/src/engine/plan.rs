//! The parts of a run, with the protocol's own values as numbers.

use std::fmt::{self, Debug};
use std::rc::Rc;

use crate::contract::client::Scripted;
use crate::contract::decide::SharedDecider;
use crate::contract::protocol::Cluster;
use crate::environment::world::{Traffic, World};
use crate::run::sim::Reseed;
use crate::values::id::RequestId;
use crate::values::time::Duration;

/// A config that [`Terms`](super::Terms) have read.
///
/// ```
/// use sim_core::engine;
/// # use sim_core::example::HighestNumber;
///
/// let mut terms = engine::of::<HighestNumber>().terms();
/// // Each config has a number of its own.
/// assert_ne!(terms.usual_config(), terms.usual_config());
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ConfigId(pub(super) usize);

/// A client's task that [`Terms`](super::Terms) have read.
///
/// ```
/// use sim_core::engine;
/// # use sim_core::example::HighestNumber;
///
/// let mut terms = engine::of::<HighestNumber>().terms();
/// assert_ne!(terms.task("offer 7", &|_| None), terms.task("offer 8", &|_| None));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TaskId(pub(super) usize);

/// The result of an operation that [`Terms`](super::Terms) have read.
///
/// ```
/// use sim_core::engine;
/// # use sim_core::example::HighestNumber;
///
/// let mut terms = engine::of::<HighestNumber>().terms();
/// assert!(terms.result("7").is_err(), "the example does not say how results are written");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ResultId(pub(super) usize);

/// One run, in which numbers of [`Terms`](super::Terms) stand for the protocol's own values.
///
/// ```
/// use sim_core::engine::{self, Plan};
/// use sim_core::{Cluster, Duration, Time, world::World};
/// # use sim_core::example::HighestNumber;
///
/// let mut terms = engine::of::<HighestNumber>().terms();
/// # let text = serde::de::value::StrDeserializer::<serde::de::value::Error>::new("10ms");
/// # let config = terms.config(&mut <dyn erased_serde::Deserializer<'_>>::erase(text)).unwrap();
/// let cluster = Cluster::new(vec![config; 3]);
/// let mut run = terms.simulator();
/// run.begin(Plan::new(1, World::calm(3, Time::ZERO + Duration::from_secs(1)), cluster));
/// run.run();
/// assert_eq!(run.violation(), None);
/// ```
#[non_exhaustive]
pub struct Plan {
    /// The seed.
    pub seed: u64,
    /// The world.
    pub world: World,
    /// The limits of links and nodes.
    pub traffic: Traffic,
    /// The config of each node.
    pub cluster: Cluster<ConfigId>,
    /// The configs that nodes are upgraded to, as the faults number them.
    pub upgrades: Vec<ConfigId>,
    /// The tasks of the world's clients.
    pub load: Load,
    /// Is called with each task of these that a client gets.
    pub on_task: Option<OnTask>,
    /// Is called with each randomly generated task, before [`on_task`](Self::on_task).
    pub on_draw: Option<OnDraw>,
    /// Whether a request that arrives while its client is busy begins when the client is free
    /// ([`begin_when_free`](crate::Simulation::begin_when_free)).
    pub begins_when_free: bool,
    /// Whether a reply is swapped for another one ([`swap_a_reply`](crate::Simulation::swap_a_reply)).
    pub swaps_a_reply: bool,
    /// Tasks at fixed times, and their expected results.
    pub script: Vec<Scripted<TaskId, ResultId>>,
    /// The properties to judge. Those of histories are judged by
    /// [`judge`](super::Simulator::judge), after the run.
    pub demands: Vec<Demand>,
    /// The longest time from a request, or from the last fault if that is later, to its reply.
    pub reply_within: Option<Duration>,
    /// Can override random draws.
    pub decider: Option<SharedDecider>,
    /// Changes of the seed during the run.
    pub reseeds: Vec<Reseed>,
}

/// The tasks of the world's clients.
///
/// ```
/// use sim_core::engine::{self, Load};
/// # use sim_core::example::HighestNumber;
///
/// let mut terms = engine::of::<HighestNumber>().terms();
/// let seven = terms.task("offer 7", &|_| None)?;
/// let twice = Load::Listed([vec![seven, seven]].into());
/// assert_eq!(format!("{twice:?}"), "Listed([[TaskId(0), TaskId(0)]])");
/// # Ok::<(), String>(())
/// ```
#[non_exhaustive]
#[derive(Clone, Debug)]
pub enum Load {
    /// Drawn by the weights of the world's mix.
    Drawn,
    /// These tasks, for each client.
    Listed(Rc<[Vec<TaskId>]>),
}

/// Is called with a task, and the name of its future operation.
///
/// ```
/// use std::cell::RefCell;
/// use std::rc::Rc;
///
/// use sim_core::engine::OnTask;
/// # use sim_core::id::{ClientId, RequestId};
///
/// let given = Rc::new(RefCell::new(Vec::new()));
/// let list = Rc::clone(&given);
/// let on_task: OnTask = Rc::new(move |id, task| list.borrow_mut().push(format!("{id} {task:?}")));
/// on_task(RequestId { client: ClientId(0), number: 1 }, &7);
/// assert_eq!(*given.borrow(), ["c1#1 7"]);
/// ```
pub type OnTask = Rc<dyn Fn(RequestId, &dyn Debug)>;

/// Receives a line of a script that generates a random task again, whether or not the protocol can parse that task.
///
/// ```
/// use sim_core::engine::OnDraw;
///
/// let on_draw: OnDraw = std::rc::Rc::new(|line| assert!(line.starts_with("Write(7) [drawn ")));
/// on_draw("Write(7) [drawn 0-1-7-3-5-9f3a07c2e1d2b3a4]".into());
/// ```
pub type OnDraw = Rc<dyn Fn(String)>;

/// A property to judge.
///
/// ```
/// use sim_core::Duration;
/// use sim_core::engine::Demand;
///
/// let settles = Demand { property: "settles", within: Some(Duration::from_secs(4)) };
/// assert!(settles.within.is_some(), "a liveness goal has a time");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Demand {
    /// The property.
    pub property: &'static str,
    /// The deadline after the last fault, for a liveness goal.
    pub within: Option<Duration>,
}

impl Plan {
    /// A run of this world in which only the built-in properties are judged.
    #[must_use]
    pub fn new(seed: u64, world: World, cluster: Cluster<ConfigId>) -> Self {
        Self {
            seed,
            world,
            traffic: Traffic::default(),
            cluster,
            upgrades: Vec::new(),
            load: Load::Drawn,
            on_task: None,
            on_draw: None,
            begins_when_free: false,
            swaps_a_reply: false,
            script: Vec::new(),
            demands: Vec::new(),
            reply_within: None,
            decider: None,
            reseeds: Vec::new(),
        }
    }
}

impl Debug for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Plan")
            .field("seed", &self.seed)
            .field("world", &self.world)
            .field("load", &self.load)
            .finish_non_exhaustive()
    }
}
