//! The command line as a whole: its definition, and the dispatch to the subcommands.

pub(crate) mod definition;
pub(crate) mod outputs;
mod shell;
#[cfg(test)]
mod tests;
pub(crate) mod usage;

use sim_run::catalogue::Catalogue;
use sim_run::process::memory;

use self::definition::{Cli, Command};
use self::outputs::NamedFiles;
use crate::assets::Assets;
use crate::commands::{
    check, explain, explore, learn, list, merge, new, play, replay, run, show, shrink, zoo,
};
use crate::console::{INCONCLUSIVE, exit_code};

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
        Command::Show(scenario) => show::show(catalogue, scenario, cli.color),
        Command::Schema => show::schema(catalogue, cli.color),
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
