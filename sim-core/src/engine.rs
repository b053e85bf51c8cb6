//! A type-erased interface to the engine.
//!
//! The engine is generic, so code that uses it directly is compiled again for every protocol. A tool that supports many
//! protocols can avoid this by using the traits in this module. Each crate that defines a protocol calls [`of`] to
//! instantiate the engine for that protocol.
//!
//! - An [`Engine`] lists the names that a scenario can use ([`ProtocolMetadata`]).
//! - A [`ValueStore`] parses and stores the scenario's protocol-specific values (configs, tasks and results). Other
//!   code refers to them by [ID](ConfigId).
//! - A [`Simulator`] runs a [`RunInputs`], and can be reused for further runs. Unless tracing is enabled, it makes only a
//!   few virtual calls per run, regardless of the number of events.
//! - A [`TraceCodec`] checks the event logs of another implementation of the protocol.

mod admin;
mod drawn;
mod inputs;
mod metadata;
mod missing_methods;
mod simulator;
mod tracer;
mod value_store;

pub use self::inputs::{
    ConfigId, RequiredProperty, ResultId, RunInputs, ScriptLineCallback, TaskCallback, TaskSource,
};
pub use self::metadata::{
    MetricMetadata, MetricUnit, PropertyKind, PropertyMetadata, ProtocolMetadata,
};
pub use self::simulator::{Continuation, NodeView, ProbeRequest};
pub use self::simulator::{MetricValue, OperationView, Simulator};
pub use self::tracer::{StateReconstructor, tracer};
pub use self::value_store::{TypedValueStore, ValueStore};
pub use crate::contract::supervision::{SleepSites, Supervision};
pub use crate::observe::tracer::TraceCodec;
pub use crate::run::sim::{Activity, EndingStep};
pub use crate::values::id::TaskId;

use std::marker::PhantomData;

use serde::de::DeserializeOwned;

use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::subject::{ConfigOf, ResultOf, Subject, TaskOf};

/// A [`Subject`] (a protocol under test) that can be configured from a scenario file and run on multiple threads.
pub trait RunnableSubject:
    Subject<
        Protocol: Protocol<Config: DeserializeOwned + Default + Send + Sync>,
        Client: Client<Self::Protocol, Task: Send + Sync, Reply: Send + Sync>,
    >
{
}

impl<S> RunnableSubject for S
where
    S: Subject,
    ConfigOf<S>: DeserializeOwned + Default + Send + Sync,
    TaskOf<S>: Send + Sync,
    ResultOf<S>: Send + Sync,
{
}

/// A type-erased handle to one protocol, through which a tool can describe, configure and simulate it.
pub trait Engine: Send + Sync {
    /// Describes the protocol, including all names that a scenario can use.
    fn metadata(&self) -> ProtocolMetadata;
    /// Creates an empty store for a scenario's protocol-specific values.
    fn values(&self) -> Box<dyn ValueStore + Send + Sync>;
}

/// Returns the type-erased engine for the protocol `S`. The generic code is instantiated in the calling crate.
#[must_use]
pub fn of<S: RunnableSubject>() -> Box<dyn Engine> {
    Box::new(TypedEngine::<S>(PhantomData))
}

/// The implementation of [`Engine`] for the protocol `S`.
struct TypedEngine<S>(PhantomData<fn() -> S>);

impl<S: RunnableSubject> Engine for TypedEngine<S> {
    fn metadata(&self) -> ProtocolMetadata {
        ProtocolMetadata::of::<S>()
    }

    fn values(&self) -> Box<dyn ValueStore + Send + Sync> {
        Box::new(TypedValueStore::<S>::default())
    }
}
