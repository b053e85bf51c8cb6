//! The commands of `sim` without its protocols and scenarios. `sim-runner` adds these, and documents the interface. A
//! program with only a protocol of its own can use this package under that name, and builds sooner.

#![forbid(unsafe_code)]
// In a browser there are no commands and no searches, only the page of a run (`runner/crates/web`).
#![cfg_attr(
    target_family = "wasm",
    expect(dead_code, unused_imports, reason = "the commands use it")
)]

// The folders, from the top down; a file imports from its own folder and from those below it, never from one above
// (`tests/tidy.rs`):
//
// - `commands`: the command line, one file for each command
// - `view`: a record or a summary as text: stories, pages, exports, the debugger, reports
// - `search`: many runs, one answer: sweep, shrink, explain, explore, the zoo
// - `run`: the catalogue, prepared scenarios, kept failures; only this folder starts runs
// - `record`: a run as data, and the sums of a sweep
// - `scenario`: a file as a world and its expectations
// - `text`: words, durations, tables, paths, names
#[cfg(not(target_family = "wasm"))]
mod commands;
mod record;
mod run;
pub mod scenario;
#[cfg(not(target_family = "wasm"))]
mod search;
mod text;
mod view;

use std::borrow::Borrow;
use std::io::ErrorKind;
use std::process::ExitCode;

#[cfg(not(target_family = "wasm"))]
use clap::Parser as _;

pub use sim_histories::{Specification, Value};

pub use self::catalogue::Catalogue;
#[cfg(not(target_family = "wasm"))]
pub use self::commands::assertion::assert_passes;
#[cfg(not(target_family = "wasm"))]
#[doc(hidden)]
pub use self::commands::learn::course::ship_course;
#[cfg(not(target_family = "wasm"))]
#[doc(hidden)]
pub use self::commands::new::service::ship_service_starter;
#[cfg(not(target_family = "wasm"))]
#[doc(hidden)]
pub use self::commands::new::ship_starter;
pub use self::record::{
    chronicle, coverage, estimate, histogram, history, measure, outcome, signature, variation,
};
use self::run::{panics, signals};
#[doc(hidden)]
pub use self::scenario::shipped::ship;
#[cfg(not(target_family = "wasm"))]
pub use self::search::{determinism, sweep};
pub use self::text::names;
#[doc(hidden)]
pub use self::view::site;

/// The protocols that can be run by name.
pub mod catalogue {
    pub use sim_core::engine::Runnable;

    pub use crate::record::recording::Retraced;
    pub use crate::record::spelt_out::{Asked, Begun, Cut, SpeltOut};
    pub use crate::run::catalogue::{Catalogue, Entry};
    pub use crate::run::prepared::{Notes, Prepared, Worker};
}

/// A failing run: its decisions, and its events.
pub mod kept {
    pub use crate::record::recording::{Decisions, Departure, Event, Recording, Trail};
}

/// Checks for a fuzzer of the loader, and for the test of its remedies; not a part of the public interface.
#[cfg(not(target_family = "wasm"))]
#[doc(hidden)]
pub mod proving {
    pub use crate::scenario::{corrected, messages};
    pub use crate::search::fuzz_checks::{Loaded as Fared, survives};
}

/// The story of one run, which `sim replay` prints.
pub mod story {
    pub use crate::record::story_options::{States, StoryOptions, WORDS};
}

/// The result of a sweep.
pub mod summary {
    pub use crate::record::coverage::Reached;
    pub use crate::record::summary::{Expectations, Failure, Failures, Summary, Undecided, Way};
    pub use crate::record::sweep_verdict::SweepVerdict;
}

/// The vocabulary of a protocol: all names that a scenario can use and a table can list.
pub mod vocabulary {
    pub use crate::scenario::vocabulary::Vocabulary;
}

/// The program `sim`, with these protocols: parses the command line, runs the command, and returns the exit code. Call
/// it once, from `main`.
#[cfg(not(target_family = "wasm"))]
#[must_use = "it is the program's exit code"]
pub fn main(catalogue: impl Borrow<Catalogue>) -> ExitCode {
    panics::install();
    signals::a_file_too_large_is_an_error();
    match commands::args::Cli::try_parse() {
        Ok(cli) => ExitCode::from(commands::execute(catalogue.borrow(), &cli)),
        Err(wrong) => {
            let wrong = commands::usage::with_tip(wrong);
            let is_wrong = wrong.use_stderr();
            // A closed pipe, as in `sim --help | head -1`, is not an error.
            let is_lost = wrong.print().is_err_and(|error| error.kind() != ErrorKind::BrokenPipe);
            if is_wrong || is_lost { ExitCode::from(2) } else { ExitCode::SUCCESS }
        }
    }
}
