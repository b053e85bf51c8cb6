//! `sim show` and `sim schema`: print a scenario, and the JSON schema of scenarios.

use sim_run::catalogue::Catalogue;
use sim_view::terminal::ColorMode;

use crate::args::ScenarioArgs;
use crate::console::print;
use crate::input::read;

/// Prints a scenario with the command-line overrides applied.
pub(crate) fn show(
    catalogue: &Catalogue,
    scenario: &ScenarioArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    print(&read(catalogue, scenario)?.text, color)
}

/// Prints the JSON schema of scenarios.
pub(crate) fn schema(catalogue: &Catalogue, color: ColorMode) -> anyhow::Result<u8> {
    print(&(serde_json::to_string_pretty(&catalogue.json_schema())? + "\n"), color)
}
