//! Writes the comment at the top of a shrunk scenario file. The comment describes the failure, how it was found and how
//! to replay it.

use sim_core::subject::Flaw;

use sim_text::words::wrapped;

use super::size::CounterexampleSize;
use super::{SAMPLE, ShrinkResult, StopReason};

/// The information for the header comment of a shrunk scenario.
pub struct ScenarioHeader<'a> {
    /// The violated property.
    pub property: &'a str,
    /// The checker's description of the violation.
    pub message: &'a str,
    /// The known bug that the scenario switches on, if any.
    pub flaw: Option<&'a Flaw>,
    /// The name of the scenario that was shrunk.
    pub from: &'a str,
    /// The overrides that were applied to the original scenario, each in the form `key=value`.
    pub overrides: &'a [String],
    /// How the failing run was found.
    pub origin: FailureOrigin,
    /// The command that replays the shrunk scenario.
    pub replay: &'a str,
}

/// How the failing run was found.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailureOrigin {
    /// The failure was found by running the original scenario with this seed.
    Seed(u64),
    /// The failure was found by an exhaustive search, so there is no failing run with fewer steps.
    Search {
        /// The number of steps in the run.
        steps: u32,
    },
}

/// The column at which the header comment is wrapped.
const WIDTH: usize = 98;

impl ScenarioHeader<'_> {
    /// Returns the text for the shrunk scenario's `about` key.
    pub fn about(&self) -> String {
        let property = self.property;
        match self.flaw {
            Some(Flaw { about, .. }) => {
                format!("Reproduces a known bug: {about}. This violates the `{property}` property.")
            }
            None => match self.split_message() {
                (message, details) if details.is_empty() => {
                    format!("Reproduces a violation of the `{property}` property: {message}")
                }
                _ => format!("Reproduces a violation of the `{property}` property."),
            },
        }
    }

    /// Splits the violation message into its first line and the indented detail lines that follow.
    fn split_message(&self) -> (String, Vec<String>) {
        let mut lines = self.message.lines();
        let first = lines.next().unwrap_or_default().trim_end_matches('.');
        let details: Vec<String> =
            lines.take_while(|line| line.starts_with(' ')).map(String::from).collect();
        let stop = if details.is_empty() { "." } else { ":" };
        (format!("{first}{stop}"), details)
    }

    /// Renders the header as a YAML comment.
    pub fn comment(&self, shrunk: &ShrinkResult) -> String {
        let under =
            self.flaw.map(|flaw| format!(" under the flaw {}", flaw.name)).unwrap_or_default();
        let (message, details) = self.split_message();
        let what = format!("{} does not hold{under}: {message}", self.property);
        let with = match self.overrides {
            [] => String::new(),
            overrides => format!(" with {}", overrides.join(" and ")),
        };
        let chance = match shrunk.failing_seeds {
            _ if shrunk.fails_on_every_seed() => String::from("It fails on every seed."),
            None => String::from("Some choices are random: other seeds may pass."),
            Some(failing) => {
                format!(
                    "Some choices are random: it fails on {failing} of the first {SAMPLE} seeds."
                )
            }
        };
        let size = |label: &str, size: &CounterexampleSize| {
            format!("  {label} {}", size.one_line_summary())
        };
        let (how, sizes) = match self.origin {
            FailureOrigin::Seed(seed) => {
                let less = match shrunk.ending {
                    StopReason::Smallest => "",
                    StopReason::BudgetSpent | StopReason::Interrupted => " (stopped early)",
                };
                let how = format!("Shrunk{less} from seed {seed} of {}{with}:", self.from);
                (how, vec![size("from", &shrunk.before), size("to  ", shrunk.after())])
            }
            FailureOrigin::Search { steps } => {
                let how = format!(
                    "Found by an exhaustive search of {}{with}. No run fails in fewer than \
                     {steps} steps.",
                    self.from
                );
                (how, Vec::new())
            }
        };
        let lines = [
            wrapped(&what, WIDTH),
            details,
            wrapped(&how, WIDTH),
            sizes,
            wrapped(&chance, WIDTH),
            vec![format!("  {}", self.replay)],
        ];
        lines.concat().iter().map(|line| format!("# {line}\n")).collect()
    }
}
