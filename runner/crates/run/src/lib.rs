//! Runs a scenario with one seed, checks that run and records it.
//!
//! A [`Catalogue`](catalogue::Catalogue) turns the text of a scenario into a
//! [`RunnableScenario`](scenario::RunnableScenario), whose method [`run`](scenario::RunnableScenario::run) yields a
//! [`RunReport`](report::RunReport). The crate `sim-search` combines such reports into a verdict.
//!
//! | module | job |
//! |---|---|
//! | [`process`] | connects runs to the real process |
//! | [`measures`] | measures quantities in a run, and estimates them over many |
//! | [`choices`] | lists and overrides random choices |
//! | [`evidence`] | decides whether requests and assertions show that a system worked |
//! | [`report`] | holds the result of a run |
//! | [`trace`] | describes a run event by event |
//! | [`recording`] | stores a run's decisions and events for a replay |
//! | [`scenario`] | connects a compiled scenario to the engine, and starts every run |
//! | `checks` | checks the properties |
//! | `findings` | collects what a run has found besides that |
//! | `ending` | continues a run until the system has shown that it still works |
//! | [`seed`] | drives a run through all of these, adds control runs and weighs the findings |
//! | [`catalogue`] | lists the protocols, and compiles their scenarios |
//! | [`standalone`], [`editable`] | check and edit the scenario that is written for one seed |
//! | [`files`] | stores failures |
//!
//! Each type whose name ends in `Recorder` observes a run and captures one aspect of it as plain data. That data does
//! not depend on the protocol's types or on how it will be displayed.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

// The modules are layered. Each module may only import from the modules to its left in this list, which
// `runner/tests/layers.rs` reads and enforces:
//
//     process < measures < choices < evidence < report < trace < recording < scenario < checks < findings < ending
//     < seed < catalogue < standalone < editable < files
pub mod catalogue;
pub mod choices;
pub mod editable;
pub mod evidence;
pub mod files;
pub mod measures;
pub mod process;
pub mod recording;
pub mod report;
pub mod scenario;
pub mod seed;
pub mod standalone;
pub mod trace;

mod checks;
mod ending;
mod findings;
