//! Derives what a scenario can name from the types that declare it: the kinds of messages, the timers, the properties
//! and the flaws of a protocol. `sim_core::subject` exports these macros, with examples.

#![forbid(unsafe_code)]

mod attributes;
mod described;
mod flaws;
mod named;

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

fn tokens(derived: Result<proc_macro2::TokenStream>) -> TokenStream {
    derived.unwrap_or_else(Error::into_compile_error).into()
}
