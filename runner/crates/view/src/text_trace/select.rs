//! Selects which events of a text trace to show when an option replaces the default summary.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;

use sim_core::internal::check::Violation;
use sim_core::internal::plan::Endpoint;
use sim_core::{RequestId, Time};
use sim_run::trace::line::{LineKind, LineStyle, TraceLine};
use sim_run::trace::trace_buffer::{EventOutline, LineOutline};
use sim_text::words::{grouped, many};

use super::layout::{ColumnLayout, TracePrinter};
use super::{TextTrace, text_of};

/// The number of events that `--state` shows before a violation.
const LAST_BLOCKS: usize = 60;
/// The trace of a failing run shows the events just before the violation, plus at most this many faults from earlier in
/// the run.
const LAST_FAULTS: usize = 12;
/// The maximum number of events that `--state` shows of a passing run.
const MAX_SUMMARY_EVENTS: usize = 80;
/// If a coverage point is reached more than this many times, a trace summary only shows the first time.
const MAX_RARE_HITS: u32 = 3;
/// A trace summary only prints a placeholder for omitted events if at least this many consecutive events were omitted.
const MIN_LARGE_GAP: u64 = 100;

/// The parts of a trace to show.
pub(super) struct EventSelection {
    /// How much of each event in the trace is shown.
    parts: Vec<EventVisibility>,
    gaps: OmissionMarkerPolicy,
    /// Whether later events were hidden because the summary of the run exceeded `MAX_SUMMARY_EVENTS`.
    is_cut: bool,
}

/// How many of an event's lines are shown.
#[derive(Clone, PartialEq, Eq, Debug)]
enum EventVisibility {
    Hidden,
    /// The event is neither shown nor counted as omitted.
    Dropped,
    /// Only the lines with these indices are shown.
    Lines(Vec<usize>),
    All,
}

/// When to show a placeholder for omitted events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum OmissionMarkerPolicy {
    /// Never show a placeholder. Used when the user's own filters omitted the events.
    Never,
    /// Show a placeholder wherever events are omitted.
    Always,
    /// Show a placeholder only where many events are omitted.
    IfLarge,
}

/// Decides which events to show, based on the trace options and on whether the run failed.
pub(super) fn selection(
    text_trace: &TextTrace<'_>,
    violation: Option<&Violation>,
    has_passed_ending: bool,
) -> EventSelection {
    let options = text_trace.options;
    let mut parts = filtered(text_trace);
    if options.plot || options.is_default() && violation.is_none() {
        keep_notable_events(text_trace, &mut parts);
        if has_passed_ending && !options.plot {
            abridge_ending(&text_trace.trace_buffer.blocks, &mut parts);
        }
        let most = if options.plot { usize::MAX } else { MAX_SUMMARY_EVENTS };
        let mut is_cut = false;
        let shown =
            parts.iter_mut().zip(&text_trace.trace_buffer.blocks).filter(|(part, block)| {
                matches!(part, EventVisibility::Lines(_)) && !block.is_ending_phase()
            });
        for (part, _) in shown.skip(most) {
            (*part, is_cut) = (EventVisibility::Hidden, true);
        }
        return EventSelection { parts, gaps: OmissionMarkerPolicy::IfLarge, is_cut };
    }
    let Some(violation) = violation.filter(|_| !options.everything) else {
        return EventSelection { parts, gaps: OmissionMarkerPolicy::Never, is_cut: false };
    };
    let turn = violation_position(&text_trace.trace_buffer.blocks, &text_trace.offending);
    if let Some(window) = options.around_violation {
        let last = text_trace
            .trace_buffer
            .blocks
            .get(turn.saturating_sub(1))
            .map_or(violation.time, |b| b.time);
        let begins = Time::from_nanos(last.as_nanos().saturating_sub(window.as_nanos()));
        let early = |block: &EventOutline| block.time < begins;
        let parts = parts.iter_mut().zip(&text_trace.trace_buffer.blocks);
        parts
            .filter(|(_, block)| early(block))
            .for_each(|(part, _)| *part = EventVisibility::Hidden);
    } else if options.is_default() {
        parts = last_events(&text_trace.trace_buffer.blocks, turn, &text_trace.offending);
    } else {
        return EventSelection { parts, gaps: OmissionMarkerPolicy::Never, is_cut: false };
    }
    EventSelection { parts, gaps: OmissionMarkerPolicy::Always, is_cut: false }
}

/// Applies the user's filters for nodes and event kinds, and returns which lines of each event are visible.
fn filtered(text_trace: &TextTrace<'_>) -> Vec<EventVisibility> {
    let options = text_trace.options;
    let nodes = options.nodes.iter();
    let nodes: Vec<Endpoint> =
        nodes.flat_map(|name| text_trace.environment.endpoints_named(name)).collect();
    let part = |block: &EventOutline| {
        if options.nodes.is_empty() && options.kinds.is_empty() {
            return EventVisibility::All;
        }
        let block = text_of(block);
        let involves = |end| block.involved.contains(end);
        let by_node = options.nodes.is_empty() || block.is_banner() || nodes.iter().any(involves);
        if !by_node {
            return EventVisibility::Hidden;
        }
        if options.kinds.is_empty() || is_wanted(text_trace, &block.lines[0]) {
            return EventVisibility::All;
        }
        let mut lines =
            lines_of(&block.lines, |line| is_wanted(text_trace, line) || line.is_always_shown());
        if lines.is_empty() {
            return EventVisibility::Hidden;
        }
        if lines[0] != 0 {
            lines.insert(0, 0);
        }
        EventVisibility::Lines(lines)
    };
    text_trace.trace_buffer.blocks.iter().map(part).collect()
}

/// Hides everything except notable events, such as faults, role changes and scripted operations.
fn keep_notable_events(text_trace: &TextTrace<'_>, parts: &mut [EventVisibility]) {
    let mut times: BTreeMap<Option<&str>, u32> = BTreeMap::new();
    let lines = text_trace.trace_buffer.blocks.iter().flat_map(|block| block.lines.iter());
    for line in lines.filter(|line| line.sort == LineKind::Reached) {
        *times.entry(line.name.as_deref()).or_default() += 1;
    }
    let mut known = BTreeSet::new();
    let mut turns = |block: &EventOutline, line: &LineOutline| match line.sort {
        LineKind::Fault => line.line_style != LineStyle::Dim,
        LineKind::Role | LineKind::Ending | LineKind::Violation => true,
        LineKind::Note => !line.is_detail,
        LineKind::Reached => {
            known.insert(line.name.clone()) || times[&line.name.as_deref()] <= MAX_RARE_HITS
        }
        LineKind::Operation => {
            block.request(line).is_some_and(|id| text_trace.is_scripted(id.client))
        }
        LineKind::Message(_)
        | LineKind::Client
        | LineKind::Timer
        | LineKind::Disk
        | LineKind::Start
        | LineKind::State => false,
    };
    for (part, block) in parts.iter_mut().zip(&text_trace.trace_buffer.blocks) {
        let lines = lines_of(&block.lines, |line| turns(block, line));
        *part = match part {
            EventVisibility::All if !lines.is_empty() => EventVisibility::Lines(lines),
            _ => EventVisibility::Hidden,
        };
    }
}

/// Reduces the ending to the banners for its start and its repairs. The rest is dropped instead of hidden, so that the
/// counts of omitted events agree with the run's statistics, which exclude the ending.
fn abridge_ending(blocks: &VecDeque<EventOutline>, parts: &mut [EventVisibility]) {
    let ending = parts.iter_mut().zip(blocks).skip_while(|(_, block)| !block.is_ending_phase());
    for (part, block) in ending {
        if !block.is_ending_phase() || block.lines[0].is_detail {
            *part = EventVisibility::Dropped;
        }
    }
}

fn lines_of<L>(lines: &[L], mut wanted: impl FnMut(&L) -> bool) -> Vec<usize> {
    let lines = lines.iter().enumerate();
    lines.filter(|(_, line)| wanted(line)).map(|(place, _)| place).collect()
}

impl EventSelection {
    /// Returns the indices of the blocks whose text [`write`](Self::write) needs.
    pub(super) fn needed(&self) -> impl Iterator<Item = usize> {
        let is_shown = |part| matches!(part, &EventVisibility::Lines(_) | &EventVisibility::All);
        self.parts
            .iter()
            .enumerate()
            .filter(move |(_, part)| is_shown(*part))
            .map(|(index, _)| index)
    }

    /// Writes the selected events. Gaps between them may be marked with a placeholder that says how many events were
    /// omitted.
    pub(super) fn write(
        &self,
        text_trace: &TextTrace<'_>,
        printer: &TracePrinter,
        columns: &ColumnLayout,
        out: &mut dyn io::Write,
    ) -> io::Result<()> {
        let mut hidden = OmittedEvents::default();
        let mut known = BTreeSet::new();
        let mut shown = false;
        for (block, part) in text_trace.trace_buffer.blocks.iter().zip(&self.parts) {
            let wanted = |place: usize| match part {
                EventVisibility::Hidden | EventVisibility::Dropped => false,
                EventVisibility::Lines(lines) => lines.contains(&place),
                EventVisibility::All => true,
            };
            if *part == EventVisibility::Dropped {
                continue;
            }
            if *part == EventVisibility::Hidden {
                hidden.add(block);
                continue;
            }
            if hidden.is_shown(self.gaps) {
                printer.gap(out, columns, &hidden.words(self.gaps))?;
            }
            if self.gaps != OmissionMarkerPolicy::IfLarge || hidden.is_shown(self.gaps) {
                hidden = OmittedEvents::default();
            }
            shown |= !block.is_ending_phase() || self.gaps != OmissionMarkerPolicy::Never;
            let block = text_of(block);
            printer.block(out, text_trace.environment, columns, block, wanted)?;
            if let Some(change) = &block.state {
                // Show a node's full state the first time that the node appears. After that, show only what has
                // changed.
                let is_new = block.actor.is_some_and(|actor| known.insert(actor));
                let before = if is_new { change.all_before() } else { Vec::new() };
                printer.state(out, text_trace.environment, columns, &before, &change.lines())?;
            }
        }
        if hidden.is_shown(self.gaps) {
            printer.gap(out, columns, &hidden.words(self.gaps))?;
        }
        if self.is_cut {
            printer.paragraph(
                out,
                "(the summary is truncated: --plot shows all of it)",
                LineStyle::Dim,
            )?;
        }
        if !shown {
            printer.paragraph(out, "(no event in this run matches the filters)", LineStyle::Dim)?;
        }
        writeln!(out)
    }
}

/// Counts consecutive events that are not shown, for the placeholder line that replaces them.
#[derive(Default)]
pub(super) struct OmittedEvents {
    pub(super) events: u64,
    /// The sequence number of the last omitted event. This is used to avoid counting an event twice when it spans
    /// several blocks of lines.
    last: u64,
    /// The number of client operations that were answered in the omitted events.
    answered: u64,
    unanswered: u64,
}

impl OmittedEvents {
    pub(super) fn add(&mut self, block: &EventOutline) {
        self.events += u64::from(block.event != self.last);
        self.last = block.event;
        for line in block.lines.iter().filter(|line| line.sort == LineKind::Operation) {
            self.answered += u64::from(line.line_style == LineStyle::Good);
            self.unanswered += u64::from(line.line_style == LineStyle::Warning);
        }
    }

    fn is_shown(&self, gaps: OmissionMarkerPolicy) -> bool {
        match gaps {
            OmissionMarkerPolicy::Never => false,
            OmissionMarkerPolicy::Always => self.events > 0,
            OmissionMarkerPolicy::IfLarge => self.events >= MIN_LARGE_GAP,
        }
    }

    /// Describes the events, and the operations that completed in them.
    pub(super) fn with_operations(&self) -> String {
        self.words(OmissionMarkerPolicy::IfLarge)
    }

    fn words(&self, gaps: OmissionMarkerPolicy) -> String {
        let events = format!("{} omitted", many(self.events, "event"));
        let (answered, unanswered) = (self.answered, self.unanswered);
        match (gaps, answered, unanswered) {
            (OmissionMarkerPolicy::Never | OmissionMarkerPolicy::Always, ..) | (_, 0, 0) => events,
            (_, answered, 0) => format!("{events} ({} answered)", many(answered, "operation")),
            (_, 0, not) => format!("{events} ({} with no reply)", many(not, "operation")),
            (_, answered, not) => {
                format!(
                    "{events} ({} answered, {} with no reply)",
                    many(answered, "operation"),
                    grouped(not)
                )
            }
        }
    }
}

fn is_wanted(text_trace: &TextTrace<'_>, line: &TraceLine) -> bool {
    let kinds = text_trace.options.kinds.iter();
    kinds.into_iter().any(|kind| line.is_of_kind(kind, text_trace.messages))
}

/// Returns the number of blocks up to and including the block in which the violation occurred. If the violation was
/// found by checking the history after the run, it is considered to occur when the last of the offending
/// operations completes.
pub(super) fn violation_position(
    blocks: &VecDeque<EventOutline>,
    offending: &BTreeSet<RequestId>,
) -> usize {
    let seen = |line: &LineOutline| line.sort == LineKind::Violation;
    if blocks.back().is_some_and(|block| block.lines.iter().any(seen)) {
        return blocks.len();
    }
    blocks
        .iter()
        .rposition(|block| involves_operation(block, offending))
        .map_or(blocks.len(), |last| last + 1)
}

/// Whether any of these operations starts or completes in the block.
fn involves_operation(block: &EventOutline, operations: &BTreeSet<RequestId>) -> bool {
    block.lines.iter().any(|line| {
        let named = block.request(line).is_some_and(|request| operations.contains(&request));
        line.sort == LineKind::Operation && named
    })
}

/// Selects the events that `--state` shows of a failing run. These are the last events before the violation, the
/// operations that show it, and the most recent of the earlier faults. Any disk writes that were
/// lost because of those faults are shown too.
fn last_events(
    blocks: &VecDeque<EventOutline>,
    turn: usize,
    named: &BTreeSet<RequestId>,
) -> Vec<EventVisibility> {
    // If most of the recent events involve only timers, skip those events. A multithreaded program wakes up many times
    // between messages, and the wake-ups would otherwise crowd out the client operations.
    let is_idle =
        |block: &EventOutline| block.lines.iter().all(|line| line.sort == LineKind::Timer);
    let idle = blocks.range(..turn).rev().take(LAST_BLOCKS).filter(|block| is_idle(block)).count();
    let skips_idle = !named.is_empty() && 2 * idle > LAST_BLOCKS;
    let is_shown = |block: &EventOutline| !(skips_idle && is_idle(block));
    let first =
        (0..turn).rev().filter(|place| is_shown(&blocks[*place])).nth(LAST_BLOCKS - 1).unwrap_or(0);
    let mut faults_left = LAST_FAULTS;
    let mut parts = vec![EventVisibility::Hidden; blocks.len()];
    for (place, (part, block)) in parts.iter_mut().zip(blocks).enumerate().rev() {
        if block.is_ending_phase() {
            *part = EventVisibility::All;
            continue;
        }
        let fault = (block.is_banner() || text_of(block).loses_writes())
            && place < first
            && faults_left > 0;
        faults_left -= usize::from(fault && block.is_banner());
        if ((first..turn).contains(&place) && is_shown(block))
            || fault
            || involves_operation(block, named)
        {
            *part = EventVisibility::All;
        }
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_left_out_is_counted() {
        let hidden = |events, answered, unanswered| {
            let hidden = OmittedEvents { events, last: events, answered, unanswered };
            hidden
                .is_shown(OmissionMarkerPolicy::IfLarge)
                .then(|| hidden.words(OmissionMarkerPolicy::IfLarge))
        };
        let shown = [hidden(99, 9, 9), hidden(100, 0, 0), hidden(1_200, 1, 0), hidden(100, 0, 3)];
        let expected = [
            None,
            Some("100 events omitted"),
            Some("1,200 events omitted (1 operation answered)"),
            Some("100 events omitted (3 operations with no reply)"),
        ];
        assert_eq!(shown.each_ref().map(Option::as_deref), expected);
        let both = hidden(100, 2_000, 3);
        assert_eq!(
            both.as_deref(),
            Some("100 events omitted (2,000 operations answered, 3 with no reply)")
        );
    }
}
