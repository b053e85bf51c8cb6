//! What all commands share in their output: exit codes, errors and labelled rows.

use std::io::Write as _;
use std::iter;

use sim_scenario::ScenarioErrors;
use sim_text::words::{WIDTH, wrapped};
use sim_view::terminal::{BAD, BufferedStdout, ColorMode, print_error};

/// The exit code for invalid arguments, invalid scenarios and I/O errors.
pub(crate) const EXIT_ERROR: u8 = 2;

/// The exit code for an inconclusive result.
pub(crate) const INCONCLUSIVE: u8 = 3;

/// Converts a command's result into an exit code, printing any error.
pub(crate) fn exit_code(done: anyhow::Result<u8>, color: ColorMode) -> u8 {
    done.unwrap_or_else(|error| {
        report_error(color, &error);
        EXIT_ERROR
    })
}

/// Prints `text` and returns exit code 0.
pub(crate) fn print(text: &str, color: ColorMode) -> anyhow::Result<u8> {
    let mut out = BufferedStdout::new(color);
    out.write_all(text.as_bytes())?;
    out.flush()?;
    Ok(0)
}

/// Formats a labelled row of a report, wrapping the text as needed.
pub(crate) fn labelled(label: &str, text: &str) -> Vec<String> {
    let rows = [label].into_iter().chain(iter::repeat("")).zip(wrapped(text, WIDTH - 12));
    rows.map(|(label, line)| format!("{label:12}{line}")).collect()
}

/// Prints an error. Scenario errors include their source positions.
pub(crate) fn report_error(color: ColorMode, error: &anyhow::Error) {
    match error.downcast_ref::<ScenarioErrors>() {
        Some(errors) => print_error(color, &errors.to_string()),
        None => print_error(color, &format!("{BAD}error:{BAD:#} {error:#}")),
    }
}
