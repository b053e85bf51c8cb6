//! Derives what a scenario can name from the types that declare it: the kinds of messages, the timers, the properties
//! and the flaws of a protocol. `sim_core::subject` exports these macros, with examples.

#![forbid(unsafe_code)]

mod attributes;
mod described;
mod flaws;
mod named;
mod subject;
mod tables;

use proc_macro::TokenStream;
use syn::{DeriveInput, Error, Result, parse_macro_input};

/// Derives the names of an enum's variants:
/// - `NAMES`, all of them in the order of declaration, for `Subject::MESSAGES` or `Subject::TIMERS`;
/// - `fn kind(&self)`, the index of a value's name, for `Protocol::kind`;
/// - `fn name(&self)`, that name.
///
/// A struct is the only kind of its messages.
#[proc_macro_derive(Named)]
pub fn named(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(named::derive(&input))
}

/// Derives the table of a protocol's flaws from the enum that declares them:
/// - `TABLE`, for `Subject::FLAWS`;
/// - `fn name(&self)`, a flaw's name in scenarios: that of its variant in `snake_case`, as serde derives it too;
/// - `fn named(name)`, the flaw of this name.
///
/// The first paragraph of a variant's documentation says what the flaw does. Beside it stand
/// - `#[breaks(property, …)]`: the properties that it breaks, the first of them in most runs that have a violation;
/// - `#[flaw(trigger = "…", scenario = "…")]`: the coverage point or message which shows that a run reached the line
///   that the flaw changes, and the scenario that provokes the flaw.
///
/// `#[flaw(swarm = "…")]` on the enum names the swarm that may find its flaws too; a single flaw can have another, or
/// `no_swarm`. With `about` or `name`, a flaw has other words than its documentation, or another name than its variant.
#[proc_macro_derive(Flaws, attributes(breaks, flaw))]
pub fn flaws(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(flaws::derive(&input))
}

/// Derives the name and the meaning of a property from the first paragraph of its checker's documentation, which has the
/// form ``/// `NAME`: what it promises.``
#[proc_macro_derive(Described)]
pub fn described(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(described::derive(&input))
}

/// Derives the coverage points of a protocol from an enum with one documented variant for each:
/// - `TABLE`, for `Subject::POINTS` or `Subject::SITES`;
/// - `fn name(&self)`, the name of the variant in `snake_case`, for `Context::reached` or `Context::buggify`.
#[proc_macro_derive(Points)]
pub fn points(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(tables::points(&input))
}

/// Derives the roles of a protocol from an enum with one variant for each, which may have fields:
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
/// | `operations` | Your own `Operations`, instead of a workload. | |
/// | `invariants`, `liveness` | Lists of types that implement `Described` and `Invariant` or `Goal`. | none |
/// | `properties` | A list of further `Property` values. | none |
/// | `messages`, `timers` | An enum that derives `Named`. For `messages`, also implement `Protocol::kind`. | unnamed |
/// | `roles` | An enum that derives `Roles`. Also implement `Protocol::role`. | one role |
/// | `points`, `sites` | An enum that derives `Points`. | none |
/// | `flaws` | An enum that derives `Flaws`. | none |
/// | `fault_model` | A `FaultModel`. | `FaultModel::CRASH_RECOVERY` |
/// | `client` | A type that implements `Client`. | `OneReply<Self>` |
/// | `explore` | No value. Enables `sim explore`; the type must derive `Clone`, `PartialEq`, `Eq` and `Hash`. | off |
#[proc_macro_derive(Subject, attributes(subject))]
pub fn subject(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    tokens(subject::derive(&input))
}

fn tokens(derived: Result<proc_macro2::TokenStream>) -> TokenStream {
    derived.unwrap_or_else(Error::into_compile_error).into()
}
