//! The entry point of a program: start-up, argument parsing and the exit code.

use std::borrow::Borrow;
use std::hint::black_box;
use std::io::ErrorKind;
use std::panic::catch_unwind;
use std::process::ExitCode;

use clap::Parser as _;
use sim_run::process::{panics, signals};
use sim_view::terminal::{ColorMode, DOUBTFUL, print_error};

use crate::assets::Assets;
use crate::commands::args::Cli;
use crate::{Catalogue, commands};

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
            ExitCode::from(commands::execute(catalogue, &assets, &cli))
        }
        Err(_) if std::env::args_os().len() <= 1 => {
            print_error(ColorMode::Auto, &commands::usage::first_steps(catalogue.scenarios()));
            ExitCode::from(2)
        }
        Err(error) => {
            let error = commands::usage::with_tip(error, catalogue.scenarios());
            // clap also returns an error for `--help` and `--version`. Unlike real usage errors, these are printed to
            // standard output.
            let is_usage_error = error.use_stderr();
            if is_usage_error {
                let arguments: Vec<_> = std::env::args_os().collect();
                commands::outputs::invalidate_reports(&arguments, "the command line was rejected");
            }
            // A closed pipe, as in `sim --help | head -1`, is not an error.
            let is_lost = error.print().is_err_and(|error| error.kind() != ErrorKind::BrokenPipe);
            if is_usage_error || is_lost { ExitCode::from(2) } else { ExitCode::SUCCESS }
        }
    }
}

/// Prints a warning if this program was built without overflow checks. The simulator needs them to guarantee that an
/// integer overflow fails the run, even in a release build.
///
/// A library cannot enable overflow checks itself, because Cargo reads that setting from the root manifest. Stable Rust
/// also has no `cfg` option for detecting them, so this function deliberately overflows an integer and checks whether
/// that panics.
pub(crate) fn warn_without_overflow_checks(color: ColorMode) {
    // Skip the check with `panic = "abort"`, where the deliberate overflow would kill the process.
    if cfg!(panic = "unwind") && !overflow_panics() {
        let warning = format!(
            "{DOUBTFUL}warning:{DOUBTFUL:#} this program was built without overflow checks, so an integer\n\
             overflow in a protocol wraps around instead of failing the run. Add\n\
             `overflow-checks = true` to `[profile.release]` in the root Cargo.toml, or set\n\
             CARGO_PROFILE_RELEASE_OVERFLOW_CHECKS=true, and build it again."
        );
        print_error(color, &warning);
    }
}

fn overflow_panics() -> bool {
    panics::quietly(|| catch_unwind(|| black_box(black_box(u8::MAX) + 1))).0.is_err()
}

#[cfg(test)]
mod tests {
    #[test]
    fn this_workspace_has_overflow_checks() {
        assert!(super::overflow_panics());
    }
}
