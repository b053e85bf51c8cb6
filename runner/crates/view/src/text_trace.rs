//! Renders the text trace that `sim replay` prints.
//!
//! The output consists of a header, a selection of events with their effects, and the verdict. It is written after the
//! run has finished, because the selection depends on how the run ended. A summary is selected from the outlines of
//! the events, so a long run only keeps the text of a few. If the summary needs others, the run is repeated.

mod header;
mod labels;
pub(crate) mod layout;
mod select;
mod summary;
mod verdict;

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;

use sim_core::{ClientId, RequestId};
use sim_run::recording::Recording;
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::options::{Run, RunOptions};
use sim_run::trace::line::LineStyle;
use sim_run::trace::named_environment::EnvironmentWithNames;
use sim_run::trace::text_trace_options::{StateFilter, TextTraceOptions};
use sim_run::trace::trace_buffer::{
    EventLines, EventOutline, NotableEvents, TextCapture, TraceBuffer,
};
use sim_search::verdict::single_run;

pub(crate) use header::{TraceHeader, build_header};
use layout::{ColumnLayout, TracePrinter};
use select::EventSelection;
use summary::Summary;

/// Checks that the nodes, clients and event kinds in `options` exist.
///
/// # Errors
/// Fails if a name is unknown. The error lists the valid names.
pub fn check_options(
    scenario: &RunnableScenario,
    options: &TextTraceOptions,
) -> Result<(), String> {
    // The ending adds clients as it needs them.
    let clients =
        if scenario.rules().ending.is_some() { u32::MAX } else { scenario.most_clients() };
    options.check(scenario.names(), clients, scenario.metadata.messages)
}

/// Runs a seed, and writes its text trace. If `recording` is given, random decisions are replayed from it.
///
/// # Errors
/// Fails if the run ends before the selected part, or if the trace cannot be written.
pub fn write(
    scenario: &RunnableScenario,
    seed: u64,
    recording: Option<&Recording>,
    options: &TextTraceOptions,
    out: &mut dyn io::Write,
) -> io::Result<RunReport> {
    // Programs are slow to repeat.
    let notable = (is_abridged(options) && !scenario.metadata.runs_programs)
        .then(|| NotableEvents::new(scenario.scripted_clients(), options.plot));
    let mut capture = TextCapture { options, notable };
    let mut is_repeated = false;
    loop {
        let needed = match try_to_write(scenario, seed, recording, capture.clone(), out)? {
            Ok(outcome) => return Ok(outcome),
            Err(needed) => needed,
        };
        // Only code that is not deterministic needs other events the second time, and then all of them are kept.
        capture.notable = capture.notable.filter(|_| !is_repeated).map(|it| it.and(needed));
        is_repeated = true;
    }
}

/// Whether the trace is a summary or a plot, whose events can be selected without their text.
fn is_abridged(options: &TextTraceOptions) -> bool {
    let is_filtered = !options.nodes.is_empty() || !options.kinds.is_empty();
    (options.is_default() || options.plot && !is_filtered) && options.states == StateFilter::None
}

/// Runs the seed once. Either writes its trace, or returns the positions of the blocks that this needs if any of them
/// has lost its text.
fn try_to_write(
    scenario: &RunnableScenario,
    seed: u64,
    recording: Option<&Recording>,
    capture: TextCapture<'_>,
    out: &mut dyn io::Write,
) -> io::Result<Result<RunReport, Vec<usize>>> {
    let options = capture.options;
    let Run { report, captured: (trace_buffer, environment) } =
        scenario.run(seed, RunOptions::capturing(capture).replaying(recording));
    if let Some(from) = options.from {
        single_run::check_start(&report, from).map_err(io::Error::other)?;
    }
    let offending = report.offending_requests().iter().copied().collect();
    let outcome = single_run::on_its_own(scenario, report);
    let (settings, constants) =
        (scenario.settings(), scenario.settings().config_variations.describe(seed));
    let often = settings.expect.often.iter().map(|(point, _)| point);
    let expected_points = settings.expect.sometimes.iter().chain(often).map(|name| {
        let declared = scenario.metadata.points.iter().find(|point| point.name == *name);
        (*name, declared.map_or("", |point| point.about))
    });
    let text_trace = TextTrace {
        trace_buffer: &trace_buffer,
        environment: &environment,
        options,
        opening: build_header(
            seed,
            &environment,
            &settings.plan,
            (&constants, scenario.metadata.operations),
        ),
        messages: scenario.metadata.messages,
        expected_violations: &settings.expect.violated,
        expected_points: expected_points.collect(),
        scripted: scenario.scripted_clients(),
        late_clients: outcome.late_clients.values().copied().collect(),
        offending,
    };
    let selected = text_trace.select(&outcome);
    let needed = selected.needed();
    if needed.iter().any(|index| trace_buffer.blocks[*index].text.is_none()) {
        return Ok(Err(needed.into_iter().map(|index| trace_buffer.position(index)).collect()));
    }
    text_trace.render(&selected, &outcome, out)?;
    Ok(Ok(outcome))
}

/// Returns the lines of a block that a filter reads, or that a selection [needs](Selected::needed).
fn text_of(block: &EventOutline) -> &EventLines {
    block
        .text
        .as_ref()
        .expect("a trace is only written from a run that kept the text that it needs")
}

/// The events that a trace shows.
enum Selected<'a> {
    Summary(Summary<'a>),
    Events(EventSelection),
}

impl Selected<'_> {
    /// Returns the indices of the blocks that must have their text.
    fn needed(&self) -> Vec<usize> {
        match self {
            Self::Summary(summary) => summary.needed().collect(),
            Self::Events(events) => events.needed().collect(),
        }
    }
}

/// Everything needed to render the text trace of a run.
pub(crate) struct TextTrace<'a> {
    pub(crate) trace_buffer: &'a TraceBuffer,
    pub(crate) environment: &'a EnvironmentWithNames,
    pub(crate) options: &'a TextTraceOptions,
    pub(crate) opening: TraceHeader,
    /// The names of the protocol's message types. If this is empty, a message's type is the first word of its `Debug`
    /// output.
    pub(crate) messages: &'static [&'static str],
    /// The properties that the scenario expects to be violated.
    pub(crate) expected_violations: &'a [&'static str],
    /// The name and description of each coverage point that the scenario expects.
    pub(crate) expected_points: BTreeMap<&'static str, &'static str>,
    /// The IDs of the scripted clients, whose operations are included in summaries.
    pub(crate) scripted: Range<u32>,
    /// The scripted clients that were added during the run.
    pub(crate) late_clients: BTreeSet<ClientId>,
    /// The requests that show the violation, if there is one.
    pub(crate) offending: BTreeSet<RequestId>,
}

impl TextTrace<'_> {
    fn select(&self, report: &RunReport) -> Selected<'_> {
        // A state is printed as its changes, so `--state` needs consecutive steps.
        if self.options.is_default() && self.options.states == StateFilter::None {
            return Selected::Summary(Summary::of(self, report));
        }
        let violation = report.violation();
        let has_passed_ending = violation.is_none() && !report.ending.has_failed;
        Selected::Events(select::selection(self, violation.as_ref(), has_passed_ending))
    }

    /// Whether a client's requests come from the script.
    fn is_scripted(&self, client: ClientId) -> bool {
        self.scripted.contains(&client.0) || self.late_clients.contains(&client)
    }

    /// Writes the header, the selected events and the verdict.
    fn render(
        &self,
        selected: &Selected<'_>,
        report: &RunReport,
        out: &mut dyn io::Write,
    ) -> io::Result<()> {
        let printer = TracePrinter {
            color: self.options.color,
            width: self.options.width.max(40),
            log_layout: self.options.log_layout,
        };
        let violation = report.violation();
        if violation.is_none() && self.options.around_violation.is_some() {
            printer.paragraph(out, "(no violation in this run)", LineStyle::Dim)?;
            return verdict::write(self, report, &printer, out);
        }
        let mut opening = self.opening.render(self.trace_buffer, violation.is_some());
        if let Some(first) = self.first_added_client() {
            let added = format!(
                "clients from {first} on were added because requests found the others busy"
            );
            opening.insert(1, added);
        }
        for line in opening {
            printer.paragraph(out, &line, LineStyle::Plain)?;
        }
        let columns = ColumnLayout::of(self.trace_buffer, self.environment, printer.width);
        printer.legend(out, &columns)?;
        if self.trace_buffer.forgotten > 0 {
            let gone = format!(
                "(the first {} lines were dropped: select a time range with --from and --until)",
                self.trace_buffer.forgotten
            );
            printer.paragraph(out, &gone, LineStyle::Dim)?;
        }
        match selected {
            Selected::Summary(summary) => summary.write(&printer, &columns, out)?,
            Selected::Events(events) => events.write(self, &printer, &columns, out)?,
        }
        verdict::write(self, report, &printer, out)
    }

    /// Returns the ID of the first client that was added during the run, if any. A fixed-rate workload adds clients
    /// when all of the configured clients are busy.
    fn first_added_client(&self) -> Option<ClientId> {
        let known = self.environment.plan.clients.count.max(self.scripted.end);
        let mut added = (known..self.trace_buffer.clients).map(ClientId);
        added.find(|client| known > 0 && !self.late_clients.contains(client))
    }
}
