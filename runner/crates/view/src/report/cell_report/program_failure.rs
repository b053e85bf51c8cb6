//! Says why a row of Linux programs has failed, in the words of its test command and its services.

use sim_run::process::watch;
use sim_search::budget::Deadline;
use sim_search::service_logs::{LogQuotes, LoggedLine};
use sim_search::verdict::VerdictKind;
use sim_search::verdict::property_results::groups;
use sim_search::verdict::summary::Failure;
use sim_text::words::{WIDTH, clipped, grouped, many, wrapped};

use crate::report::{ExecutionDetails, SweepReport, human};
use crate::terminal::BAD;

/// How many different messages of a property are described, unless the report is verbose. Each takes another run.
const MAX_MESSAGES: usize = 2;
/// The number of characters of a logged line that are quoted.
const MAX_LINE: usize = 200;

/// Formats each violation of a row, with the logged lines that bear on it. Those come from another run of its seed, which
/// ends at the `deadline`. Returns `None` unless the row has Linux programs, and has failed reproducibly.
#[must_use]
pub fn program_failure(
    report: &SweepReport<'_>,
    session: &ExecutionDetails<'_>,
    is_verbose: bool,
    deadline: Option<Deadline<'_>>,
) -> Option<String> {
    let summary = report.summary;
    let has_diverged = report.determinism.as_ref().is_some_and(|it| it.difference.is_some());
    let has_failed = report.verdict.kind() == VerdictKind::Failed;
    if !report.prepared.runs_natively() || !has_failed || has_diverged {
        return None;
    }
    let commands: &[_] = if is_verbose { &["explain", "shrink", "replay"] } else { &["explain"] };
    let mut lines = Vec::new();
    for (property, _) in groups(summary).into_iter().filter(|it| !summary.is_lesson(it.0)) {
        let kinds = human::kinds(report, property);
        let shown = if is_verbose { kinds.len() } else { kinds.len().min(MAX_MESSAGES) };
        for kind in &kinds[..shown] {
            let failure = &kind.group.cheapest;
            let Failure { seed, violation, .. } = failure;
            let (count, runs) = (grouped(kind.group.count), many(summary.ran, "run"));
            lines.push(format!(
                "  {BAD}{property}{BAD:#} violated in {count} of {runs}; seed {seed} at {}:",
                violation.time
            ));
            // The example's own heading counts the simulator's events, which say nothing about a program.
            lines.extend(human::example(failure).into_iter().skip(1));
            let quote = || watch::unless_interrupted(|| LogQuotes::of(report.prepared, failure))?;
            let quotes = deadline.map_or_else(quote, |it| it.run(quote).flatten());
            lines.extend(quotes.iter().flat_map(quoted));
            let command = |name: &&str| format!("    {}", session.command(name, report, *seed));
            lines.extend(commands.iter().map(command));
        }
        if shown < kinds.len() {
            let more = many((kinds.len() - shown) as u64, "other message");
            lines.push(format!("  and {more}, which --verbose shows"));
        }
    }
    (!lines.is_empty()).then(|| lines.iter().map(|line| format!("{line}\n")).collect())
}

fn quoted(quotes: &LogQuotes) -> Vec<String> {
    let heading = match quotes.shares_words {
        true => "    the services logged these related lines:",
        false => "    the last new line that each service logged:",
    };
    let mut lines = vec![heading.to_owned()];
    for LoggedLine { time, node, text, count, .. } in &quotes.lines {
        let repeats = if *count > 1 { format!(" ({})", many(*count, "time")) } else { "".into() };
        let line = format!("{time} {node}: {}{repeats}", clipped(text, MAX_LINE));
        let indents = std::iter::once("      ").chain(std::iter::repeat("        "));
        lines
            .extend(indents.zip(wrapped(&line, WIDTH - 8)).map(|(it, line)| format!("{it}{line}")));
    }
    lines
}
