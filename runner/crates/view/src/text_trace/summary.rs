//! The default text trace: a summary of the run.
//!
//! A summary always has the faults, the scripted and offending operations, the expected coverage points and the violation.
//! It adds a limited number of [milestones] and, if the run failed, the [steps] that led to the failure. Everything
//! else is [folded](folding).

mod folding;
mod milestones;
mod steps;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;

use sim_core::RequestId;
use sim_core::internal::plan::Endpoint;
use sim_run::report::RunReport;
use sim_run::trace::line::{LineKind, LineStyle, LineTopic, TraceLine};
use sim_run::trace::saved_file;
use sim_run::trace::trace_buffer::{EventLines, EventOutline, LineOutline};
use sim_text::words::clipped;

use super::layout::{ColumnLayout, TracePrinter};
use super::select::violation_position;
use super::{TextTrace, text_of};

/// The note that tells the reader how to see what a summary omits.
pub(super) const HOW_TO_SEE_MORE: &str =
    "(this is a summary: --all shows every event, and --help lists the filters)";

/// A failing run with at most this many events, as most shrunk runs are, is shown in full.
const MAX_SHORT_RUN: usize = 30;
/// The number of events before the failure in which to look for recent steps.
const RECENT_EVENTS: usize = 100;
/// The number of earlier events with which such a step is compared.
const COMPARED_EVENTS: usize = 1_000;
/// A message that a step stores or forwards unchanged is cut to this length on the next line.
const MAX_REPEATED_TEXT: usize = 30;

/// The lines that summarise a run.
pub(super) struct Summary<'a> {
    trace: &'a TextTrace<'a>,
    blocks: &'a VecDeque<EventOutline>,
    /// For the index of each block that is shown, the indices of its visible lines.
    shown: BTreeMap<usize, BTreeSet<usize>>,
    /// The number of blocks up to the failure or, if there is none, up to the ending.
    end: usize,
    has_failed: bool,
    /// The node on which the violation was detected.
    suspect: Option<Endpoint>,
    /// Whether role changes or log messages were omitted because there were too many.
    is_truncated: bool,
}

impl<'a> Summary<'a> {
    /// Selects the lines that summarise a finished run.
    pub(super) fn of(trace: &'a TextTrace<'a>, report: &RunReport) -> Self {
        let blocks = &trace.trace_buffer.blocks;
        let violation = report.violation();
        let has_failed = violation.is_some() || report.ending.has_failed;
        let end = if has_failed {
            violation_position(blocks, &trace.offending)
        } else {
            blocks.iter().position(EventOutline::is_ending_phase).unwrap_or(blocks.len())
        };
        let suspect = violation.and_then(|violation| violation.machine).map(Endpoint::Machine);
        let shown = BTreeMap::new();
        let mut summary =
            Self { trace, blocks, shown, end, has_failed, suspect, is_truncated: false };
        summary.add_essentials();
        if has_failed && end <= MAX_SHORT_RUN {
            (0..end).for_each(|index| summary.show(index, |_| true));
        }
        summary.add_milestones();
        if has_failed {
            summary.add_steps_to_failure();
        }
        summary
    }

    /// Returns the indices of the blocks whose text is shown or compared. If one of them lacks it, the selection is
    /// incomplete.
    pub(super) fn needed(&self) -> impl Iterator<Item = usize> {
        let compared = if self.has_failed { RECENT_EVENTS + COMPARED_EVENTS } else { 0 };
        self.shown.keys().copied().chain(self.end.saturating_sub(compared)..self.end)
    }

    /// Adds the faults, the scripted and offending operations, the phases of the ending and the violation.
    fn add_essentials(&mut self) {
        let (trace, has_failed) = (self.trace, self.has_failed);
        let mut last_banner = None;
        let mut deviating = BTreeSet::new();
        for (index, block) in self.blocks.iter().enumerate() {
            if block.is_banner() {
                last_banner = Some(block.time);
            }
            let shows_faults = has_failed || index < self.end;
            self.show(index, |line| match line.sort {
                LineKind::Fault if shows_faults => match line.topic {
                    LineTopic::Crash | LineTopic::Restart => last_banner != Some(block.time),
                    LineTopic::Deviation => false,
                    _ => line.line_style != LineStyle::Dim,
                },
                LineKind::Operation => block
                    .request(line)
                    .is_some_and(|id| is_scripted(trace, id) || trace.offending.contains(&id)),
                LineKind::Ending => has_failed || !line.is_detail,
                LineKind::Violation => true,
                _ => false,
            });
            // A Byzantine node may deviate in every step, so one example has to do.
            if shows_faults && block.has(LineTopic::Deviation) && deviating.insert(block.actor) {
                self.show_step(index);
                // The forged messages may only be sent after a sync.
                let next = (index + 1..self.end).find(|it| self.blocks[*it].actor == block.actor);
                if let Some(next) =
                    next.filter(|it| self.blocks[*it].lines[0].sort == LineKind::Disk)
                {
                    self.show_step(next);
                }
            }
        }
    }

    /// Shows those lines of a block for which `is_wanted` returns `true`.
    fn show(&mut self, index: usize, is_wanted: impl Fn(&LineOutline) -> bool) {
        for (number, line) in self.blocks[index].lines.iter().enumerate() {
            if is_wanted(line) {
                self.show_line(index, number);
            }
        }
    }

    fn show_line(&mut self, index: usize, number: usize) {
        let lines = self.shown.entry(index).or_default();
        lines.insert(number);
        if self.blocks[index].is_banner() {
            lines.insert(0);
        }
    }

    /// Shows the input of a step and its effects, apart from details such as setting a timer.
    fn show_step(&mut self, index: usize) {
        self.show_line(index, 0);
        self.show(index, |line| line.line_style != LineStyle::Dim);
    }

    /// Writes the selected lines, and the lines that replace the longest stretches between them.
    pub(super) fn write(
        &self,
        printer: &TracePrinter,
        columns: &ColumnLayout,
        out: &mut dyn io::Write,
    ) -> io::Result<()> {
        let mut folds = self.folds(printer.room_for_gap(columns)).into_iter().peekable();
        let mut undescribed = self.trace.expected_points.clone();
        for (&index, numbers) in &self.shown {
            if let Some((_, text)) = folds.next_if(|(start, _)| *start < index) {
                printer.gap(out, columns, &text)?;
            }
            let block = text_of(&self.blocks[index]);
            let mut lines: Vec<_> =
                numbers.iter().map(|number| block.lines[*number].clone()).collect();
            fold_saved_file(&mut lines);
            shorten(&mut lines, printer.room_for_text(columns));
            for line in &mut lines {
                if let LineTopic::Point(point) = line.topic
                    && let Some(about) = undescribed.remove(point).filter(|it| !it.is_empty())
                {
                    line.text = format!("{}: {about}", line.text);
                }
            }
            let block = EventLines { lines, involved: BTreeSet::new(), state: None, ..*block };
            printer.block(out, self.trace.environment, columns, &block, |_| true)?;
        }
        for (_, text) in folds {
            printer.gap(out, columns, &text)?;
        }
        if self.has_failed && self.shown.len() < self.blocks.len() {
            printer.paragraph(out, HOW_TO_SEE_MORE, LineStyle::Dim)?;
        } else if self.is_truncated && !self.has_failed {
            let note = "(the summary is truncated: --plot shows all role changes and log messages)";
            printer.paragraph(out, note, LineStyle::Dim)?;
        }
        writeln!(out)
    }
}

/// Whether a request comes from the script, and not from the load or the ending.
fn is_scripted(trace: &TextTrace<'_>, id: RequestId) -> bool {
    trace.is_scripted(id.client) && id.client.0 < trace.trace_buffer.clients
}

/// Replaces the operations with which a step saves a file, and the sync after them, with one line.
fn fold_saved_file(lines: &mut Vec<TraceLine>) {
    let is_write = |line: &&TraceLine| line.topic == LineTopic::Write;
    let Some(first) = lines.iter().position(|line| is_write(&line)) else { return };
    let writes: Vec<&str> =
        lines[first..].iter().take_while(is_write).map(|it| &*it.text).collect();
    let end = first + writes.len();
    let sync = lines.get(end).filter(|line| line.sort == LineKind::Disk);
    if let Some(text) = sync.and_then(|sync| saved_file::in_one_line(&writes, &sync.text)) {
        lines[first].text = text;
        lines.drain(first + 1..=end);
    }
}

/// Cuts long repetitions of the line above, and omits latencies that would make a line wider than `room` columns.
fn shorten(lines: &mut [TraceLine], room: usize) {
    let mut above = String::new();
    for line in lines {
        let is_repeated = line.text == above && line.sort != LineKind::Note;
        above.clone_from(&line.text);
        let length = line.text.chars().count();
        if is_repeated && length > MAX_REPEATED_TEXT {
            line.text = clipped(&line.text, MAX_REPEATED_TEXT.min(room));
        } else if let LineTopic::Reply { latency_bytes } = line.topic
            && length > room
        {
            let result = line.text.len() - latency_bytes;
            if line.text[..result].chars().count() <= room {
                line.text.truncate(result);
            }
        }
    }
}
