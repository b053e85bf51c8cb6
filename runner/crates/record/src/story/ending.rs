//! Writes the verdict at the end of a text trace.

use std::io;

use sim_core::Time;
use sim_core::check::Violation;

use super::Story;
use super::paint::Printer;
use crate::line::Tone;
use crate::outcome::{Outcome, Verdict};
use sim_text::durations;
use sim_text::words::{grouped, many};

pub(super) fn write(
    story: &Story<'_>,
    outcome: &Outcome,
    printer: &Printer,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    match &outcome.verdict {
        Verdict::Violated(violation) => violated(story, violation, printer, out),
        Verdict::Passed => {
            printer.paragraph(out, &format!("passed: {}", summary(outcome)), Tone::Good)?;
            let reached = outcome.counters.reached.iter();
            let reached: Vec<String> =
                reached.map(|(point, times)| format!("{point} {}", grouped(*times))).collect();
            if !reached.is_empty() {
                printer.paragraph(
                    out,
                    &format!("coverage points reached: {}", reached.join(", ")),
                    Tone::Plain,
                )?;
            }
            if story.options.is_default() {
                let more =
                    "(this is a summary: --all shows every event, and --help lists the filters)";
                printer.paragraph(out, more, Tone::Dim)?;
            }
            Ok(())
        }
        Verdict::Inconclusive { property, why } => {
            let text = format!("undecided: {property}: {why} ({})", summary(outcome));
            printer.paragraph(out, &text, Tone::Doubt)
        }
    }
}

/// Writes a violation between two full-width rules.
fn violated(
    story: &Story<'_>,
    violation: &Violation,
    printer: &Printer,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let is_lesson = story.lessons.contains(&violation.property);
    let wanted = if is_lesson { " (the scenario expects this)" } else { "" };
    printer.heavy(out, &format!("VIOLATED: {}{wanted}", violation.property))?;
    let Violation { time, event, .. } = violation;
    let place = match violation.seat {
        Some(seat) => {
            let who = story.named.seat(seat);
            format!("Detected on node {who} at {time} (event {event} of the run).")
        }
        None if *time == story.named.world.end => "Detected at the end of the run.".into(),
        None => format!("Detected at {time} (event {event} of the run)."),
    };
    printer.paragraph(out, &place, Tone::Plain)?;
    writeln!(out)?;
    for line in violation.message.trim_end().lines() {
        printer.paragraph(out, &line.replace(char::is_control, " "), Tone::Plain)?;
    }
    printer.heavy(out, "")
}

fn summary(outcome: &Outcome) -> String {
    let lasting = durations::length(outcome.ended.since(Time::ZERO));
    let events = many(outcome.counters.events, "event");
    let operations = &outcome.operations;
    let answered = operations.latencies.len() as u64;
    let all = answered + operations.refused + operations.unknown;
    let faults = match outcome.counters.faults.iter().sum() {
        0 => String::new(),
        faults => format!(", {}", many(faults, "fault")),
    };
    let clients = match all {
        0 => String::new(),
        all => format!("; {} of {} answered", grouped(answered), many(all, "operation")),
    };
    format!("{lasting}, {events}{faults}{clients}")
}
