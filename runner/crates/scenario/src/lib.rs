//! Compiles a YAML scenario into a runnable plan, or reports all the errors in it.
//!
//! | module | job |
//! |---|---|
//! | `error` | describes and prints errors, with their positions and suggested fixes |
//! | `model` | has the settings and rules of a scenario, and the table of fault types |
//! | `read` | decodes the file, applies `--set`, and deserializes the YAML. The protocol comes first, because it determines the type of `config` |
//! | `migrate` | turns a file of any release into the current form |
//! | `draw` | has the [`CompiledScenario`], and draws the environment and the faults of each seed from it |
//! | `compile` | adds the defaults of `swarm: all`, resolves names, and validates |
//! | `write` | turns a run back into a scenario |
//! | `each` | expands `faults: each` into a table of scenarios |
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

// The modules are layered. Each module may only import from the modules to its left in this list:
//
//     error < model < read < migrate < draw < compile < write < each
pub mod each;
pub mod migrate;

mod compile;
mod draw;
mod error;
mod model;
mod read;
mod write;

pub use self::compile::declared::with_declared_names;
pub use self::compile::published_state::required_point;
pub use self::compile::search_keys::ignored_by_search;
pub use self::compile::timing::empty_timing;
pub use self::compile::{InitialRoles, compile, parse_expectation};
pub use self::draw::actions::PlannedAction;
pub use self::draw::run_kinds::{RunKinds, SeedPattern};
pub use self::draw::startup::MeasuredStartup;
pub use self::draw::tactics::LongOutage;
pub use self::draw::{Case, CompiledScenario, may_stop_serving};
pub use self::error::suggestion::SuggestedFix;
pub use self::error::{ScenarioDiagnostic, ScenarioErrors};
pub use self::model::config_usage::ConfigUsage;
pub use self::model::config_variations::ConfigVariations;
pub use self::model::durations::{rest_margin, slow_case};
pub use self::model::expect::{CoverageThreshold, ExpectedProperties};
pub use self::model::fault_types::{FaultOperandKind, FaultTypeDefinition};
pub use self::model::node_configs::NodeConfigs;
pub use self::model::node_kind::NodeKind;
pub use self::model::settings::{
    ExplorationLimits, ScenarioSettings, ScheduleItem, ScriptedClientRequest,
};
pub use self::model::{ending, quantity, regression, rules, swarm, vocabulary};
pub use self::read::added_names::warn_of_added_names;
pub use self::read::bare_config::{config_keys, parse_config};
pub use self::read::built_in::{BuiltInScenarios, WorkedExample};
pub use self::read::corrected::{corrected, messages};
pub use self::read::matrix::{Matrix, MatrixCell};
pub use self::read::parsed::{ParsedScenario, protocol_of};
pub use self::read::seeds::SeedRange;
pub use self::read::source::{ScenarioSource, files_below};
pub use self::read::yaml::tree_of;
pub use self::read::{json_schema, lines, paths, quantities, seeds};
pub use self::write::added_entries::{AddedScenarioEntry, LISTS};
pub use self::write::case::{key_order, standalone_scenario};
pub use self::write::counterexample::counterexample_scenario;
pub use self::write::faults::fault_entries;
pub use self::write::program_file::pinned;
pub use self::write::schedule_entry;
