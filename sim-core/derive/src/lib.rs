//! Derive macros that expose a protocol's message kinds, timers, properties and flaws to scenarios. They are
//! re-exported, with examples, by `sim_core::subject`.
//!
//! The generated paths start with `sim_core` and not `::sim_core`, so that an import can supply that name to a crate
//! that has no such dependency.

#![forbid(unsafe_code)]

mod attributes;
mod crate_path;
mod described;
mod durable;
mod ending;
mod flaws;
mod named;
mod subject;
mod tables;

use proc_macro::TokenStream;
use syn::{DeriveInput, Error, Result, parse_macro_input};

/// Generates the following items, which expose the names of an enum's variants:
/// - `NAMES`, the names in declaration order, for `Subject::MESSAGES` or `Subject::TIMERS`;
/// - `fn kind(&self)`, the index of the variant, for `Protocol::kind`;
/// - `fn name(&self)`, the name of the variant.
///
/// A struct is treated like an enum with a single variant.
#[proc_macro_derive(Named)]
pub fn named(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(named::derive(&input))
}

/// Generates the following items for an enum that lists a protocol's flaws (deliberate bugs):
/// - `TABLE`, for `Subject::FLAWS`;
/// - `fn name(&self)`, the flaw's name in scenarios, which is the variant's name in `snake_case`;
/// - `fn named(name)`, which looks up a flaw by name.
///
/// The first paragraph of a variant's documentation describes the flaw. Each variant also needs two attributes:
/// - `#[breaks(property, …)]`: the properties that the flaw violates, starting with the one that usually fails first;
/// - `#[flaw(trigger = "…", scenario = "…")]`: `trigger` names a coverage point or message whose occurrence shows that
///   a run reached the code affected by the flaw. `scenario` names a scenario that exposes the flaw. The trigger can
///   also be a constant.
///
/// Put `#[flaw(swarm = "…")]` on the enum itself to name a randomised (swarm) scenario that may also expose its flaws.
/// An individual variant can name a different swarm scenario, or opt out with `no_swarm`. The keys `about` and `name`
/// override a flaw's description and name.
#[proc_macro_derive(Flaws, attributes(breaks, flaw))]
pub fn flaws(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(flaws::derive(&input))
}

/// Derives a property's name and description from the first paragraph of its checker's documentation, which must have
/// the form ``/// `NAME`: what it guarantees.``
#[proc_macro_derive(Described)]
pub fn described(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(described::derive(&input))
}

/// Generates the following items for an enum that has one documented variant for each of a protocol's coverage points:
/// - `TABLE`, for `Subject::POINTS` or `Subject::SITES`;
/// - `fn name(&self)`, the name of the variant in `snake_case`, for `Context::reached` or `Context::buggify`.
#[proc_macro_derive(Points)]
pub fn points(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(tables::points(&input))
}

/// Generates the following items for an enum that has one variant, with or without fields, for each role in a protocol:
/// - `NAMES`, the names of the variants in `snake_case`, for `Subject::ROLES`;
/// - `fn name(&self)`, the name of a value, for `Protocol::role`.
#[proc_macro_derive(Roles)]
pub fn roles(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(tables::roles(&input))
}

/// Implements `Subject` for a type that implements `Protocol`.
///
/// The first paragraph of the type's documentation describes the protocol. Everything else is set in `#[subject(…)]`,
/// where every key is optional:
///
/// | key | value | default |
/// |---|---|---|
/// | `name` | The name in scenarios. | the type's name in `snake_case` |
/// | `workload` | A module of `sim_workloads`, which supplies the clients' operations. | no operations |
/// | `guarantees` | A list of that module's properties, such as `[linearizable]`. Required with `workload`. | |
/// | `operations` | Your own `OperationTable`, instead of a workload. | |
/// | `always`, `eventually` | Lists of functions of `&RunningNodes<Self>`, each a property of that name. | none |
/// | `sometimes` | A list of such functions that return `bool`, each a coverage point that a swarm must reach. | none |
/// | `invariants`, `liveness` | Lists of types that implement `Described` and `Invariant` or `LivenessChecker`. | none |
/// | `properties` | A list of further `Property` values. | none |
/// | `messages`, `timers` | An enum that derives `Named`. For `messages`, also implement `Protocol::kind`. | unnamed |
/// | `roles` | An enum that derives `Roles`. Also implement `Protocol::role`. | one role |
/// | `points`, `sites` | An enum that derives `Points`. | none |
/// | `flaws` | An enum that derives `Flaws`. | none |
/// | `forgeries` | A list of functions of type `ForgeFn`, each a Byzantine behaviour of that name. | none |
/// | `fault_model` | A `FaultModel`, such as `FaultModel::BYZANTINE`. | `FaultModel::CRASH_RECOVERY` |
/// | `fault_model_for` | A function that returns the `FaultModel` of a configured `&Cluster`. | returns `fault_model` |
/// | `usage` | The `Usage` that `sim list` shows. | the names of the operations and settings |
/// | `is_failure` | A function that returns whether a `&Reply` reports a failure. | none does |
/// | `readiness` | A function that returns the `Readiness` of a node. | always ready |
/// | `data_accesses`, `read_request` | Functions for these methods of `Subject`, with which a run reads its data back. | the workload's |
/// | `protocol` | The type that implements `Protocol`, such as `Process<Self>` for an async node. | `Self` |
/// | `client` | A type that implements `Client`, such as `VotingClient<Self>`. | `SingleReplyClient<Self>` |
/// | `explore` | No value. Enables `sim explore`; the type must derive `Clone`, `PartialEq`, `Eq` and `Hash`. | off |
///
/// Mark each field that must survive a crash with `#[durable]`. That implements `DurableProtocol`, and adds the invariant
/// `state_is_durable`. Such a field must implement `Hash` and `Debug`.
#[proc_macro_derive(Subject, attributes(subject, durable))]
pub fn subject(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(subject::derive(&input))
}

fn tokens(derived: Result<proc_macro2::TokenStream>) -> TokenStream {
    derived.map_or_else(Error::into_compile_error, crate_path::with_sim_core).into()
}
