//! Selects which events of a text trace to show.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;

use sim_core::check::Violation;
use sim_core::world::Endpoint;
use sim_core::{RequestId, Time};

use super::TextTrace;
use super::paint::{Columns, Printer};
use crate::blamed::operations_in;
use crate::line::{Line, LineKind, LineStyle};
use crate::trace_buffer::Block;
use sim_text::words::{grouped, many};

/// The number of blocks shown before a violation by default.
const LAST_BLOCKS: usize = 60;
/// The number of earlier faults shown in addition to those blocks.
const LAST_FAULTS: usize = 12;
/// The maximum number of blocks in the default summary.
const FIRST_OF_PLOT: usize = 80;
/// If a coverage point is hit more often than this, a summary only shows the first hit.
const RARELY: u32 = 3;
/// The minimum number of omitted events for which a summary shows a gap.
const MANY: u64 = 100;

/// The parts of a trace to show.
pub(super) struct Selection {
    /// The visibility of each block.
    parts: Vec<Visibility>,
    gaps: GapPolicy,
    /// Whether the summary was truncated.
    is_cut: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
enum Visibility {
    Hidden,
    /// Only the lines with these indices are shown.
    Lines(Vec<usize>),
    All,
}

/// When to show a placeholder for omitted events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum GapPolicy {
    /// Never, because the user's own filters omitted them.
    Never,
    /// For every gap.
    Always,
    /// Only for large gaps.
    IfLarge,
}

/// Applies the trace options.
pub(super) fn selection(text_trace: &TextTrace<'_>, violation: Option<&Violation>) -> Selection {
    let options = text_trace.options;
    let mut parts = filtered(text_trace);
    if options.plot || options.is_default() && violation.is_none() {
        plot(text_trace, &mut parts);
        let most = if options.plot { usize::MAX } else { FIRST_OF_PLOT };
        let cut = (0..parts.len()).filter(|place| parts[*place] != Visibility::Hidden).nth(most);
        parts
            .iter_mut()
            .skip(cut.unwrap_or(usize::MAX))
            .for_each(|part| *part = Visibility::Hidden);
        return Selection { parts, gaps: GapPolicy::IfLarge, is_cut: cut.is_some() };
    }
    let Some(violation) = violation.filter(|_| !options.everything) else {
        return Selection { parts, gaps: GapPolicy::Never, is_cut: false };
    };
    let turn = turn(&text_trace.trace_buffer.blocks, violation);
    if let Some(window) = options.around_violation {
        let last = text_trace
            .trace_buffer
            .blocks
            .get(turn.saturating_sub(1))
            .map_or(violation.time, |b| b.time);
        let begins = Time::from_nanos(last.as_nanos().saturating_sub(window.as_nanos()));
        let early = |block: &Block| block.time < begins;
        let parts = parts.iter_mut().zip(&text_trace.trace_buffer.blocks);
        parts.filter(|(_, block)| early(block)).for_each(|(part, _)| *part = Visibility::Hidden);
    } else if options.is_default() {
        parts = default_selection(
            &text_trace.trace_buffer.blocks,
            turn,
            &operations_in(&violation.message),
        );
    } else {
        return Selection { parts, gaps: GapPolicy::Never, is_cut: false };
    }
    Selection { parts, gaps: GapPolicy::Always, is_cut: false }
}

/// The blocks that involve the selected nodes and are of the selected kinds.
fn filtered(text_trace: &TextTrace<'_>) -> Vec<Visibility> {
    let options = text_trace.options;
    let nodes = options.nodes.iter();
    let nodes: Vec<Endpoint> = nodes.flat_map(|name| text_trace.named.ends_called(name)).collect();
    let part = |block: &Block| {
        let involves = |end| block.involved.contains(end);
        let by_node = options.nodes.is_empty() || block.is_banner() || nodes.iter().any(involves);
        if !by_node {
            return Visibility::Hidden;
        }
        if options.kinds.is_empty() || is_wanted(text_trace, &block.lines[0]) {
            return Visibility::All;
        }
        let mut lines = lines_of(block, |line| is_wanted(text_trace, line) || line.always_stays());
        if lines.is_empty() {
            return Visibility::Hidden;
        }
        if lines[0] != 0 {
            lines.insert(0, 0);
        }
        Visibility::Lines(lines)
    };
    text_trace.trace_buffer.blocks.iter().map(part).collect()
}

/// Reduces the selection to milestones.
fn plot(text_trace: &TextTrace<'_>, parts: &mut [Visibility]) {
    let mut times: BTreeMap<&str, u32> = BTreeMap::new();
    let lines = text_trace.trace_buffer.blocks.iter().flat_map(|block| &block.lines);
    for line in lines.filter(|line| line.sort == LineKind::Reached) {
        *times.entry(&line.text).or_default() += 1;
    }
    let mut known = BTreeSet::new();
    let mut turns = |line: &Line| match line.sort {
        LineKind::Fault => line.tone != LineStyle::Dim,
        LineKind::Role | LineKind::Violation => true,
        LineKind::Note => !line.is_detail,
        LineKind::Reached => known.insert(line.text.clone()) || times[line.text.as_str()] <= RARELY,
        LineKind::Operation => {
            line.request.is_some_and(|id| text_trace.scripted.contains(&id.client.0))
        }
        LineKind::Message(_)
        | LineKind::Client
        | LineKind::Timer
        | LineKind::Disk
        | LineKind::Start
        | LineKind::State => false,
    };
    for (part, block) in parts.iter_mut().zip(&text_trace.trace_buffer.blocks) {
        let lines = lines_of(block, &mut turns);
        *part = match part {
            Visibility::All if !lines.is_empty() => Visibility::Lines(lines),
            _ => Visibility::Hidden,
        };
    }
}

fn lines_of(block: &Block, mut wanted: impl FnMut(&Line) -> bool) -> Vec<usize> {
    let lines = block.lines.iter().enumerate();
    lines.filter(|(_, line)| wanted(line)).map(|(place, _)| place).collect()
}

impl Selection {
    /// Writes the selected part, with the number of omitted events.
    pub(super) fn write(
        &self,
        text_trace: &TextTrace<'_>,
        printer: &Printer,
        columns: &Columns,
        out: &mut dyn io::Write,
    ) -> io::Result<()> {
        let mut hidden = OmittedEvents::default();
        let mut known = BTreeSet::new();
        let mut shown = false;
        for (block, part) in text_trace.trace_buffer.blocks.iter().zip(&self.parts) {
            let wanted = |place: usize| match part {
                Visibility::Hidden => false,
                Visibility::Lines(lines) => lines.contains(&place),
                Visibility::All => true,
            };
            if *part == Visibility::Hidden {
                hidden.add(block);
                continue;
            }
            if hidden.is_shown(self.gaps) {
                printer.gap(out, columns, &hidden.words(self.gaps))?;
            }
            if self.gaps != GapPolicy::IfLarge || hidden.is_shown(self.gaps) {
                hidden = OmittedEvents::default();
            }
            shown = true;
            printer.block(out, text_trace.named, columns, block, wanted)?;
            if let Some(change) = &block.state {
                // Show a node's whole state the first time, and only its changes after that.
                let is_new = block.actor.is_some_and(|actor| known.insert(actor));
                let before = if is_new { change.all_before() } else { Vec::new() };
                printer.state(out, text_trace.named, columns, &before, &change.lines())?;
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

/// A sequence of omitted events.
#[derive(Default)]
struct OmittedEvents {
    events: u64,
    /// The 1-based number of the last omitted event, which avoids double-counting an event with several blocks.
    last: u64,
    /// The number of operations that were answered during the gap.
    answered: u64,
    unanswered: u64,
}

impl OmittedEvents {
    fn add(&mut self, block: &Block) {
        self.events += u64::from(block.event != self.last);
        self.last = block.event;
        for line in block.lines.iter().filter(|line| line.sort == LineKind::Operation) {
            self.answered += u64::from(line.tone == LineStyle::Good);
            self.unanswered += u64::from(line.tone == LineStyle::Warning);
        }
    }

    fn is_shown(&self, gaps: GapPolicy) -> bool {
        match gaps {
            GapPolicy::Never => false,
            GapPolicy::Always => self.events > 0,
            GapPolicy::IfLarge => self.events >= MANY,
        }
    }

    fn words(&self, gaps: GapPolicy) -> String {
        let events = format!("{} omitted", many(self.events, "event"));
        let (answered, unanswered) = (self.answered, self.unanswered);
        match (gaps, answered, unanswered) {
            (GapPolicy::Never | GapPolicy::Always, ..) | (_, 0, 0) => events,
            (_, answered, 0) => format!("{events} ({} answered)", many(answered, "operation")),
            (_, 0, not) => format!("{events} ({} unanswered)", many(not, "operation")),
            (_, answered, not) => {
                format!(
                    "{events} ({} answered, {} unanswered)",
                    many(answered, "operation"),
                    grouped(not)
                )
            }
        }
    }
}

fn is_wanted(text_trace: &TextTrace<'_>, line: &Line) -> bool {
    let kinds = text_trace.options.kinds.iter();
    kinds.into_iter().any(|kind| line.is_of_kind(kind, text_trace.messages))
}

/// The number of blocks up to the violation. A history violation is placed at the completion of the last operation that
/// it names.
fn turn(blocks: &VecDeque<Block>, violation: &Violation) -> usize {
    let seen = |line: &Line| line.sort == LineKind::Violation;
    if blocks.back().is_some_and(|block| block.lines.iter().any(seen)) {
        return blocks.len();
    }
    let named = operations_in(&violation.message);
    blocks.iter().rposition(|block| is_of(block, &named)).map_or(blocks.len(), |last| last + 1)
}

/// Whether any of these operations starts or completes in the block.
fn is_of(block: &Block, operations: &BTreeSet<RequestId>) -> bool {
    block.lines.iter().any(|line| {
        let named = line.request.is_some_and(|request| operations.contains(&request));
        line.sort == LineKind::Operation && named
    })
}

/// The default selection for a failing run: the last blocks before the violation, the operations that it names, and the
/// most recent earlier faults with any writes that they lost.
fn default_selection(
    blocks: &VecDeque<Block>,
    turn: usize,
    named: &BTreeSet<RequestId>,
) -> Vec<Visibility> {
    // A program with threads wakes up many times between two messages, which would crowd out the operations.
    let is_idle = |block: &Block| block.lines.iter().all(|line| line.sort == LineKind::Timer);
    let idle = blocks.range(..turn).rev().take(LAST_BLOCKS).filter(|block| is_idle(block)).count();
    let skips_idle = !named.is_empty() && 2 * idle > LAST_BLOCKS;
    let is_shown = |block: &Block| !(skips_idle && is_idle(block));
    let first =
        (0..turn).rev().filter(|place| is_shown(&blocks[*place])).nth(LAST_BLOCKS - 1).unwrap_or(0);
    let mut faults_left = LAST_FAULTS;
    let mut parts = vec![Visibility::Hidden; blocks.len()];
    for (place, (part, block)) in parts.iter_mut().zip(blocks).enumerate().rev() {
        let fault = (block.is_banner() || block.loses_writes()) && place < first && faults_left > 0;
        faults_left -= usize::from(fault && block.is_banner());
        if ((first..turn).contains(&place) && is_shown(block)) || fault || is_of(block, named) {
            *part = Visibility::All;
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
            hidden.is_shown(GapPolicy::IfLarge).then(|| hidden.words(GapPolicy::IfLarge))
        };
        let shown = [hidden(99, 9, 9), hidden(100, 0, 0), hidden(1_200, 1, 0), hidden(100, 0, 3)];
        let expected = [
            None,
            Some("100 events omitted"),
            Some("1,200 events omitted (1 operation answered)"),
            Some("100 events omitted (3 operations unanswered)"),
        ];
        assert_eq!(shown.each_ref().map(Option::as_deref), expected);
        let both = hidden(100, 2_000, 3);
        assert_eq!(
            both.as_deref(),
            Some("100 events omitted (2,000 operations answered, 3 unanswered)")
        );
    }
}
