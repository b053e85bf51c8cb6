//! The engine for one protocol, behind traits that name none of its types.
//!
//! Code that is generic over a protocol is compiled again for each of them. A tool for many
//! protocols uses these traits instead, and is compiled once. The crate that defines a protocol
//! compiles the engine for it, by calling [`of`].
//!
//! - An [`Engine`] lists the names that a scenario can use ([`Facts`]).
//! - [`Terms`] read the values of a scenario that have the protocol's types (configs, tasks,
//!   results), and keep them. Elsewhere they are [numbers](ConfigId).
//! - A [`Simulator`] runs one [`Plan`] after another. A plain run costs a virtual call or two, none
//!   for an event.
//! - A [`Tracer`] judges what the nodes of another implementation logged.

mod drawn;
mod facts;
mod plan;
mod simulator;
mod terms;
mod tracer;

pub use self::facts::{Facts, PropertyFacts, QuantityFacts, Tense, Unit};
pub use self::plan::{ConfigId, Demand, Load, OnDraw, OnTask, Plan, ResultId, TaskId};
pub use self::simulator::{Amount, Operation, Simulator};
pub use self::terms::{Terms, TermsOf};
pub use self::tracer::{TracedNodes, tracer};
pub use crate::observe::tracer::Tracer;

use std::marker::PhantomData;

use serde::de::DeserializeOwned;

use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::subject::{ConfigOf, Subject, TaskOf, ToldOf};

/// A subject that can be run from a file, on many threads.
///
/// ```
/// use sim_core::engine::Runnable;
/// # use sim_core::example::HighestNumber;
///
/// const fn runs_from_a_file<S: Runnable>() {}
/// runs_from_a_file::<HighestNumber>();
/// ```
pub trait Runnable:
    Subject<
        Protocol: Protocol<Config: DeserializeOwned + Default + Send + Sync>,
        Client: Client<Self::Protocol, Task: Send + Sync, Told: Send + Sync>,
    >
{
}

impl<S> Runnable for S
where
    S: Subject,
    ConfigOf<S>: DeserializeOwned + Default + Send + Sync,
    TaskOf<S>: Send + Sync,
    ToldOf<S>: Send + Sync,
{
}

/// The engine for one protocol.
///
/// ```
/// use sim_core::engine::{self, Engine};
/// # use sim_core::example::HighestNumber;
///
/// let engines: Vec<Box<dyn Engine>> = vec![engine::of::<HighestNumber>()];
/// let names: Vec<&str> = engines.iter().map(|engine| engine.facts().name).collect();
/// assert_eq!(names, ["highest"]);
/// ```
pub trait Engine: Send + Sync {
    /// The names that a scenario can use and a table can list.
    fn facts(&self) -> Facts;
    /// Empty terms.
    fn terms(&self) -> Box<dyn Terms + Send + Sync>;
}

/// The engine for a subject, compiled by the crate that calls this.
///
/// ```
/// use sim_core::engine;
/// # use sim_core::example::HighestNumber;
///
/// assert_eq!(engine::of::<HighestNumber>().facts().operations, ["offer"]);
/// ```
#[must_use]
pub fn of<S: Runnable>() -> Box<dyn Engine> {
    Box::new(EngineOf::<S>(PhantomData))
}

struct EngineOf<S>(PhantomData<fn() -> S>);

impl<S: Runnable> Engine for EngineOf<S> {
    fn facts(&self) -> Facts {
        Facts::of::<S>()
    }

    fn terms(&self) -> Box<dyn Terms + Send + Sync> {
        Box::new(TermsOf::<S>::default())
    }
}
