//! The entry point of a program: start-up, argument parsing and the exit code.

use std::borrow::Borrow;
use std::io::ErrorKind;
use std::process::ExitCode;

use clap::Parser as _;
use sim_run::catalogue::Catalogue;
use sim_run::process::{panics, signals};
use sim_view::terminal::{ColorMode, print_error};

use crate::assets::Assets;
use crate::cli;
use crate::cli::definition::Cli;
use crate::overflow_checks::warn_without_overflow_checks;

/// Runs the `sim` command-line interface with the protocols in `catalogue`, and returns the exit code. Call this
/// function once, from your own `main`.
#[must_use = "it is the program's exit code"]
pub fn main(catalogue: impl Borrow<Catalogue>) -> ExitCode {
    main_with(catalogue.borrow(), Assets::default())
}

/// Like [`main`], but also takes the files that the `sim new` and `sim learn` commands write to disk.
#[must_use = "it is the program's exit code"]
pub fn main_with(catalogue: &Catalogue, assets: Assets) -> ExitCode {
    panics::install();
    signals::report_file_size_limit_as_error();
    match Cli::try_parse() {
        Ok(cli) => {
            warn_without_overflow_checks(cli.color);
            ExitCode::from(cli::execute(catalogue, &assets, &cli))
        }
        Err(_) if std::env::args_os().len() <= 1 => {
            print_error(ColorMode::Auto, &cli::usage::first_steps(catalogue.scenarios()));
            ExitCode::from(2)
        }
        Err(error) => {
            let error = cli::usage::with_tip(error, catalogue.scenarios());
            // clap also returns an error for `--help` and `--version`. Unlike real usage errors, these are printed to
            // standard output.
            let is_usage_error = error.use_stderr();
            if is_usage_error {
                let arguments: Vec<_> = std::env::args_os().collect();
                cli::outputs::invalidate_reports(&arguments, "the command line was rejected");
            }
            // A closed pipe, as in `sim --help | head -1`, is not an error.
            let is_lost = error.print().is_err_and(|error| error.kind() != ErrorKind::BrokenPipe);
            if is_usage_error || is_lost { ExitCode::from(2) } else { ExitCode::SUCCESS }
        }
    }
}
