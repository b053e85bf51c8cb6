//! The commands of `sim` without its protocols and scenarios. `sim-runner` adds those, and documents the interface. A
//! program that only has its own protocol can depend on this package under that name, and builds faster.
//!
//! The commands are built on the crates in `runner/crates`. This file lists the items of those crates that are stable.

#![forbid(unsafe_code)]

pub use sim_histories::{Specification, Value};
pub use sim_record::{
    chronicle, coverage, estimate, histogram, history, measure, outcome, signature, variation,
};
#[doc(hidden)]
pub use sim_scenario::released::ship;
#[cfg(not(target_family = "wasm"))]
pub use sim_search::{determinism, sweep};
pub use sim_text::names;
#[doc(hidden)]
pub use sim_view::site;

pub use self::catalogue::Catalogue;

// There is no command line in a browser.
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

/// Scenarios: compiles a YAML file into a plan that can run, or reports all the errors in it.
pub mod scenario {
    pub use sim_scenario::{
        Ask, Configs, Decision, Expect, Explore, Knobs, MinimumRuns, Outline, Scenario,
        ScenarioErrors, Seeds, Source, load, protocol_of,
    };
    #[doc(hidden)]
    pub use sim_scenario::{BuiltIn, corrected, messages};

    /// The name under which [`MinimumRuns`] was released.
    pub use MinimumRuns as Least;
}

/// The protocols that can be run by name.
pub mod catalogue {
    pub use sim_core::engine::Runnable;

    pub use sim_record::recording::{ReplayResult, Retraced};
    pub use sim_record::run::catalogue::{Catalogue, Entry};
    pub use sim_record::run::prepared::{Notes, Prepared, PreparedScenario, Worker};
    pub use sim_record::spelt_out::{
        Asked, Begun, Cut, ExplicitChoices, GeneratedOperation, InterruptedStep, SpeltOut,
        StepStart,
    };
}

/// The recorded decisions and events of a saved failure.
pub mod kept {
    pub use sim_record::recording::{
        Decisions, Departure, Event, Recording, ReplayDivergence, Trail,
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
    pub use sim_record::story_options::{StateFilter, StoryOptions, WORDS};

    /// The name under which [`StateFilter`] was released.
    pub use StateFilter as States;
}

/// The result of a sweep.
pub mod summary {
    pub use sim_record::coverage::Reached;
    pub use sim_record::summary::{
        Expectations, Failure, FailureGroup, Failures, Summary, Undecided, Way,
    };
    pub use sim_record::sweep_verdict::SweepVerdict;
}

/// The names that a protocol makes available to scenarios and reports.
pub mod vocabulary {
    pub use sim_scenario::vocabulary::Vocabulary;
}
