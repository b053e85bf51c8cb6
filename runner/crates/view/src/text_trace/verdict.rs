//! Writes the verdict at the end of a text trace.

use std::io;

use sim_core::Time;
use sim_core::internal::check::Violation;
use sim_run::report::RunReport;
use sim_run::report::service::notable_outage;
use sim_run::trace::line::LineStyle;
use sim_search::verdict::ending;
use sim_search::verdict::lines::{ListLength, remark_entries};
use sim_text::durations;
use sim_text::words::{grouped, many};

use super::TextTrace;
use super::layout::TracePrinter;
use super::summary::HOW_TO_SEE_MORE;

pub(super) fn write(
    text_trace: &TextTrace<'_>,
    report: &RunReport,
    printer: &TracePrinter,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    if report.violated().is_none() {
        for entry in remark_entries(&ending::remarks(report), ListLength::Bounded) {
            printer.paragraph(out, &entry, LineStyle::Plain)?;
        }
    }
    match (&report.violation(), report.undecided()) {
        (Some(violation), _) => violated(text_trace, violation, printer, out),
        (None, None) => {
            printer.paragraph(
                out,
                &format!("passed: {}", summary(text_trace, report)),
                LineStyle::Good,
            )?;
            let reached = report.counters.reached.iter();
            let reached: Vec<String> =
                reached.map(|(point, times)| format!("{point} {}", grouped(*times))).collect();
            if !reached.is_empty() {
                printer.paragraph(
                    out,
                    &format!("coverage points reached: {}", reached.join(", ")),
                    LineStyle::Plain,
                )?;
            }
            if text_trace.options.is_default() {
                printer.paragraph(out, HOW_TO_SEE_MORE, LineStyle::Dim)?;
            }
            Ok(())
        }
        (None, Some((property, why))) => {
            let others = ending::system_failures(report).filter(|(other, _)| *other != property);
            for (_, reason) in others.chain([(property, why)]) {
                for line in format!("reason: {reason}").lines() {
                    printer.paragraph(out, line, LineStyle::Plain)?;
                }
            }
            let text = format!("undecided: {property} ({})", summary(text_trace, report));
            printer.paragraph(out, &text, LineStyle::Warning)
        }
    }
}

/// Writes a violation, framed by two horizontal lines.
fn violated(
    text_trace: &TextTrace<'_>,
    violation: &Violation,
    printer: &TracePrinter,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let is_lesson = text_trace.expected_violations.contains(&violation.property);
    let wanted = if is_lesson { " (the scenario expects this)" } else { "" };
    let property = violation.property;
    printer.bold_rule(out, &format!("VIOLATED: {property}{wanted}"))?;
    let Violation { time, event, .. } = violation;
    let place = match violation.machine {
        Some(machine) => {
            let who = text_trace.environment.machine(machine);
            format!("Detected on node {who} at {time} (event {event} of the run).")
        }
        None if *time == text_trace.environment.plan.end => {
            "Detected at the end of the run.".into()
        }
        None if text_trace.trace_buffer.ending_began.is_some() => {
            format!("Detected in the ending, at {time} (event {event} of the run).")
        }
        None => format!("Detected at {time} (event {event} of the run)."),
    };
    printer.paragraph(out, &place, LineStyle::Plain)?;
    writeln!(out)?;
    for line in violation.message.trim_end().lines() {
        printer.paragraph(out, &line.replace(char::is_control, " "), LineStyle::Plain)?;
    }
    printer.bold_rule(out, "")
}

fn summary(text_trace: &TextTrace<'_>, report: &RunReport) -> String {
    let lasting = durations::length(report.ended.since(Time::ZERO));
    let events = many(report.counters.events, "event");
    // An action reaches the coverage point of its own name when it has taken effect.
    let is_action = |point: &str| text_trace.environment.actions.iter().any(|it| it.name == point);
    let actions = report.counters.reached.iter().filter(|(point, _)| is_action(point));
    let faults = match actions.map(|(_, times)| times).chain(&report.counters.faults).sum() {
        0 => String::new(),
        faults => format!(", {}", many(faults, "fault")),
    };
    let (requests, wait) = (report.service.requests, report.service.outages.longest().length());
    let outage = match notable_outage(report) {
        Some(outage) => {
            let start = durations::rough(outage.start().since(Time::ZERO));
            format!("; longest outage {} from {start}", durations::rough(wait))
        }
        None if wait.is_zero() => String::new(),
        None => format!("; longest wait {}", durations::rough(wait)),
    };
    let clients = match report.operations.count() {
        0 => String::new(),
        _ => format!(
            "; {} of {} succeeded{outage}",
            grouped(requests.succeeded),
            many(requests.total(), "request"),
        ),
    };
    format!("{lasting}, {events}{faults}{clients}")
}
