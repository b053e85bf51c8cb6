//! Implements the `sim` commands, without any built-in protocols or scenarios. The `sim-runner` crate adds the
//! built-ins and documents the API.
//!
//! If your program only runs its own protocol, it will build faster if you depend on this package instead, and rename
//! it to `sim-runner` in `Cargo.toml`.
//!
//! The commands are built on the internal crates in `runner/crates`. This file re-exports the items of those crates
//! that belong to the stable API.

#![forbid(unsafe_code)]

pub use sim_histories::{Specification, Value};
pub use sim_record::{
    coverage, estimate, histogram, history, measure, outcome, report, run_trace,
    run_trace as chronicle, signature, variation,
};
#[doc(hidden)]
pub use sim_scenario::released::ship;
#[cfg(not(target_family = "wasm"))]
pub use sim_search::{determinism, sweep};
pub use sim_text::names;
#[doc(hidden)]
pub use sim_view::site;

pub use self::catalogue::Catalogue;

// The WebAssembly build runs in a browser, so it omits the command-line modules.
#[cfg(not(target_family = "wasm"))]
mod assets;
#[cfg(not(target_family = "wasm"))]
mod commands;
#[cfg(not(target_family = "wasm"))]
mod program;
#[cfg(not(target_family = "wasm"))]
mod released;

#[cfg(not(target_family = "wasm"))]
#[doc(hidden)]
pub use self::{
    assets::Assets,
    program::main_with,
    released::{ship_course, ship_service_starter, ship_starter},
};
#[cfg(not(target_family = "wasm"))]
pub use self::{commands::assertion::assert_passes, program::main};

/// Compiles a YAML scenario file into a runnable form, or reports all the errors in the file.
pub mod scenario {
    pub use sim_scenario::{
        Ask, ConfigVariations, Configs, CoverageThreshold, Decision, Expect, ExpectedProperties,
        ExplorationLimits, Explore, Knobs, NodeConfigs, Outline, Scenario, ScenarioErrors,
        ScenarioSettings, ScenarioSource, ScheduleItem, ScriptedClientRequest, SeedRange, Seeds,
        Source, load, protocol_of,
    };
    #[doc(hidden)]
    pub use sim_scenario::{BuiltInScenarios, corrected, messages};

    /// The former name of [`CoverageThreshold`], kept for backward compatibility.
    pub use CoverageThreshold as Least;
}

/// The protocols that can be run by name.
pub mod catalogue {
    pub use sim_core::engine::{Runnable, RunnableSubject};

    pub use sim_record::explicit_choices::{
        Asked, Begun, Cut, ExplicitChoices, GeneratedOperation, InterruptedStep, SpeltOut,
        StepStart,
    };
    pub use sim_record::recording::{ReplayResult, Retraced};
    pub use sim_record::run::catalogue::{Catalogue, CatalogueEntry, Entry};
    pub use sim_record::run::prepared::{
        Notes, Prepared, PreparedScenario, SimulationWorker, Worker, WorkerOptions,
    };
}

/// The recorded decisions and events of a saved failure.
pub mod kept {
    pub use sim_record::recording::{
        CompactEventLog, Decisions, Departure, Event, EventLogEntry, RecordedDecisions, Recording,
        ReplayDivergence, Trail,
    };
}

/// Helpers for fuzzing the scenario loader and testing its suggested fixes. Not part of the public API.
#[cfg(not(target_family = "wasm"))]
#[doc(hidden)]
pub mod proving {
    pub use sim_scenario::{corrected, messages};
    pub use sim_search::fuzz_checks::{LoadOutcome as Fared, survives};
}

/// Options for the text trace that `sim replay` prints.
pub mod story {
    pub use sim_record::text_trace_options::{StateFilter, StoryOptions, TextTraceOptions, WORDS};

    /// The former name of [`StateFilter`], kept for backward compatibility.
    pub use StateFilter as States;
}

/// The combined results of running a scenario on many seeds.
pub mod summary {
    pub use sim_record::coverage::{HitCounts, Reached};
    pub use sim_record::released::SweepVerdict;
    pub use sim_record::summary::{
        Expectations, FailingSeeds, Failure, FailureGroup, Failures, Summary, SweepSummary,
        Undecided, UndecidedSeeds, Way,
    };
}

/// The names that a protocol makes available to scenarios and reports.
pub mod vocabulary {
    pub use sim_scenario::vocabulary::{ProtocolVocabulary, Vocabulary};
}
