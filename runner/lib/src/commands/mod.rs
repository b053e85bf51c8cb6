//! The subcommands of `sim`, with one module for each, and the helpers that they share.

pub(crate) mod args;
pub(crate) mod assertion;
mod check;
mod drawing;
mod explain;
mod explore;
mod failing;
mod fault_table;
pub(crate) mod learn;
mod list;
mod matrix;
pub(crate) mod merge;
pub(crate) mod new;
pub(crate) mod outputs;
mod planned;
pub(crate) mod play;
mod replay;
mod reports;
mod results;
mod run;
mod shard;
mod shell;
mod shrink;
mod stored_plan;
pub(crate) mod test;
#[cfg(test)]
mod tests;
pub(crate) mod usage;
mod variations;
mod zoo;

use std::io::Write as _;
use std::num::NonZeroUsize;
use std::{iter, thread};

use sim_run::catalogue::Catalogue;
use sim_run::process::memory;
use sim_run::scenario::RunnableScenario;
use sim_scenario::{Matrix, ScenarioErrors, ScenarioSource};
use sim_text::words::{WIDTH, wrapped};
use sim_view::terminal::{BAD, BufferedStdout, ColorMode, print_error};

use self::outputs::NamedFiles;
use crate::assets::Assets;
use crate::commands::args::{Cli, Command, OverrideArgs, ScenarioArgs};

/// Runs a command and returns its exit code.
pub(crate) fn execute(catalogue: &Catalogue, assets: &Assets, cli: &Cli) -> u8 {
    show_progress_of_installations(&cli.command);
    let command = || match &cli.command {
        Command::Run(args) => run::run(catalogue, args, cli.color),
        Command::Merge(args) => merge::merge(catalogue, args, cli.color),
        Command::Replay(args) => replay::replay(catalogue, args, cli.color),
        Command::Play(args) => play::play(catalogue, args, cli.color),
        Command::Shrink(args) => shrink::shrink(catalogue, args, cli.color),
        Command::Zoo(args) => zoo::zoo(catalogue, args, cli.color),
        Command::Explore(args) => explore::explore(catalogue, args, cli.color),
        Command::Explain(args) => explain::explain(catalogue, args, cli.color),
        Command::Check(args) => check::check(catalogue, args, cli.color),
        Command::Learn(args) => learn::learn(catalogue, assets, args, cli.color),
        Command::List(args) => list::list(catalogue, args, cli.color),
        Command::New(args) => new::new(assets, args, cli.color),
        Command::Show(scenario) => show(catalogue, scenario, cli.color),
        Command::Schema => schema(catalogue, cli.color),
        Command::Completions(args) => shell::completions(args, cli.color),
        Command::Man(args) => shell::man(args),
    };
    let command = || match cli.command {
        // These searches have their own `--memory` limit, at which they report what they have found.
        Command::Check(_) | Command::Explore(_) => command(),
        _ => memory::exit_before_exhaustion(INCONCLUSIVE, command),
    };
    exit_code(NamedFiles::of(&cli.command).guard(command), cli.color)
}

fn show_progress_of_installations(command: &Command) {
    let is_quiet = match command {
        Command::Run(args) => args.quiet,
        Command::Shrink(args) => args.quiet,
        Command::Explain(args) => args.quiet,
        Command::Explore(args) => args.quiet,
        Command::Zoo(args) => args.quiet,
        _ => false,
    };
    if !is_quiet {
        sim_probe::progress::enable(|| {
            let mut line = sim_search::progress::StatusLine::new(false);
            Box::new(move |text| line.update(|_| text()))
        });
    }
}

/// Converts a command's result into an exit code, printing any error.
fn exit_code(done: anyhow::Result<u8>, color: ColorMode) -> u8 {
    done.unwrap_or_else(|error| {
        report_error(color, &error);
        EXIT_ERROR
    })
}

/// The exit code for invalid arguments, invalid scenarios and I/O errors.
const EXIT_ERROR: u8 = 2;

/// The exit code for an inconclusive result.
const INCONCLUSIVE: u8 = 3;

/// Reads a scenario, applies the command-line overrides, and prepares the scenario to run.
fn prepare(
    catalogue: &Catalogue,
    scenario: &ScenarioArgs,
) -> anyhow::Result<(ScenarioSource, RunnableScenario)> {
    let source = read(catalogue, scenario)?;
    let prepared = catalogue.prepare(&source)?;
    Ok((source, prepared))
}

/// Expands a scenario's `matrix` into one scenario per combination of settings. A scenario without a matrix is returned
/// unchanged.
fn cells(source: ScenarioSource) -> Result<Vec<ScenarioSource>, ScenarioErrors> {
    match Matrix::of(&source)? {
        Some(matrix) => matrix.scenarios(&source),
        None => Ok(vec![source]),
    }
}

/// Reads a scenario or the plan of a saved failure, and applies the command-line overrides.
fn read(catalogue: &Catalogue, scenario: &ScenarioArgs) -> anyhow::Result<ScenarioSource> {
    match stored_plan::of_file(catalogue, scenario.path())? {
        Some(saved) => stored_plan::changed(catalogue, &saved, &scenario.changes),
        None => {
            Ok(apply_overrides(catalogue, catalogue.read(scenario.path())?, &scenario.changes)?)
        }
    }
}

/// Returns the seed given on the command line. If none was given, falls back to the scenario's seed, provided that the
/// scenario specifies exactly one.
fn seed_or_only(seed: Option<u64>, scenario: &RunnableScenario) -> anyhow::Result<u64> {
    let seeds = scenario.seeds();
    let only = (seeds.end - seeds.start == 1).then_some(seeds.start);
    seed.or(only)
        .ok_or_else(|| anyhow::anyhow!("no seed given: add one, such as --seed {}", seeds.start))
}

/// Returns the number of threads to use: `jobs` if it is set, and otherwise one per core.
fn threads(jobs: Option<NonZeroUsize>) -> usize {
    jobs.or_else(|| thread::available_parallelism().ok()).map_or(1, NonZeroUsize::get)
}

/// Applies `--set`, `--program` and `--for` to a scenario.
fn apply_overrides(
    catalogue: &Catalogue,
    source: ScenarioSource,
    changes: &OverrideArgs,
) -> Result<ScenarioSource, ScenarioErrors> {
    let mut source = catalogue.overridden(source, changes.set())?;
    if let Some(program) = changes.program() {
        source = source.with_typed_overrides(&[format!("config.program={program}")])?;
    }
    if let Some(run_length) = changes.run_length() {
        let key = if source.has_swarm() { "run.chaos" } else { "run.for" };
        source = source.with_overrides(&[format!("{key}={run_length}")])?;
    }
    variations::selected(catalogue, source)
}

/// Prints a scenario with the command-line overrides applied.
fn show(catalogue: &Catalogue, scenario: &ScenarioArgs, color: ColorMode) -> anyhow::Result<u8> {
    print(&read(catalogue, scenario)?.text, color)
}

/// Prints the JSON schema of scenarios.
fn schema(catalogue: &Catalogue, color: ColorMode) -> anyhow::Result<u8> {
    print(&(serde_json::to_string_pretty(&catalogue.json_schema())? + "\n"), color)
}

/// Prints `text` and returns exit code 0.
fn print(text: &str, color: ColorMode) -> anyhow::Result<u8> {
    let mut out = BufferedStdout::new(color);
    out.write_all(text.as_bytes())?;
    out.flush()?;
    Ok(0)
}

/// Formats a labelled row of a report, wrapping the text as needed.
fn labelled(label: &str, text: &str) -> Vec<String> {
    let rows = [label].into_iter().chain(iter::repeat("")).zip(wrapped(text, WIDTH - 12));
    rows.map(|(label, line)| format!("{label:12}{line}")).collect()
}

/// Prints an error. Scenario errors include their source positions.
fn report_error(color: ColorMode, error: &anyhow::Error) {
    match error.downcast_ref::<ScenarioErrors>() {
        Some(errors) => print_error(color, &errors.to_string()),
        None => print_error(color, &format!("{BAD}error:{BAD:#} {error:#}")),
    }
}
