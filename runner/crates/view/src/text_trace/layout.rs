//! Lays out a text trace: columns, line wrapping and colours.

use std::collections::BTreeSet;
use std::io;

use anstyle::{AnsiColor, Style};
use sim_core::internal::plan::Endpoint;
use sim_core::{MachineId, Time};
use sim_run::trace::line::{LineKind, LineStyle, NetworkFault, TraceLine};
use sim_run::trace::named_environment::EnvironmentWithNames;
use sim_run::trace::text_trace_options::LogLayout;
use sim_run::trace::trace_buffer::{EventLines, TraceBuffer};

use super::labels::NameAbbreviations;

/// The terminal colour for a line style.
const fn style(line_style: LineStyle) -> Style {
    match line_style {
        LineStyle::Plain => Style::new(),
        LineStyle::Dim => Style::new().dimmed(),
        LineStyle::Strong => Style::new().bold(),
        LineStyle::Milestone => AnsiColor::Cyan.on_default(),
        LineStyle::Fault => AnsiColor::Yellow.on_default(),
        LineStyle::Good => AnsiColor::Green.on_default(),
        LineStyle::Warning => AnsiColor::Magenta.on_default(),
        LineStyle::Violation => AnsiColor::Red.on_default().bold(),
    }
}

/// The widths of the time, actor and action columns.
pub(super) struct ColumnLayout {
    time: usize,
    /// The time of the last event, whose format all times share.
    latest: Time,
    who: usize,
    op: usize,
    labels: NameAbbreviations,
}

impl ColumnLayout {
    /// Computes the column widths from the whole trace, so that the layout does not depend on which events are shown.
    pub(super) fn of(
        buffer: &TraceBuffer,
        environment: &EnvironmentWithNames,
        width: usize,
    ) -> Self {
        // For each node or client, collect its name and the extra width needed to show its role next to the name.
        let actors = buffer.actors().map(|(actor, role)| {
            (name(environment, actor), usize::from(!role.is_empty()) + chars(role))
        });
        let actors: Vec<(String, usize)> = actors.collect();
        let (widest_who, widest_op) = (width / 4, width / 6);
        let machines =
            (0..environment.plan.machines()).map(|machine| environment.machine(MachineId(machine)));
        let names: BTreeSet<String> =
            machines.chain(actors.iter().map(|(name, _)| name.clone())).collect();
        let longest = names.iter().map(|name| chars(name)).max().unwrap_or(0);
        let is_wide = actors.iter().any(|(name, role)| chars(name) + role > widest_who);
        let labels = if is_wide || longest + ARROW_WIDTH > widest_op {
            let roles = actors.iter().map(|(_, role)| *role).max().unwrap_or(0);
            NameAbbreviations::of(
                names,
                widest_who.saturating_sub(roles).min(widest_op - ARROW_WIDTH),
            )
        } else {
            NameAbbreviations::default()
        };
        let who = actors.iter().map(|(name, role)| chars(labels.get(name)) + role);
        let who = who.max().unwrap_or(0).max(NARROWEST).min(widest_who);
        let op = buffer.ops().map(|op| chars(&labels.in_op(op))).max().unwrap_or(0);
        // Make the column wide enough for an arrow and the longest name. A list of several receivers may be abbreviated
        // to fit, but a single name must not be.
        let one = if longest > 0 { labels.longest().unwrap_or(longest) + ARROW_WIDTH } else { 0 };
        // The ending continues past the scheduled end.
        let latest = buffer.blocks.back().map_or(Time::ZERO, |block| block.time);
        let last = latest.max(environment.plan.end);
        Self {
            time: chars(&last.to_string()).max("time".len()),
            latest,
            who,
            op: op.max(NARROWEST).min(one.max(width / 8)),
            labels,
        }
    }

    const fn text(&self) -> usize {
        self.time + self.who + self.op + 3 * GAP
    }
}

/// The gap between two columns.
const GAP: usize = 2;
/// The width of the arrow and the space before a name, as in `-> A`.
const ARROW_WIDTH: usize = 3;
/// The minimum width of a column. It keeps the layout of short traces consistent.
const NARROWEST: usize = 8;
/// The start of a horizontal rule.
const RULE: &str = "─────";

/// The legend that explains the arrows in a trace.
const ARROW_LEGEND: [&str; 2] = [
    "Legend: -> sends a message (* = to all), <- receives one, x = not delivered",
    "=> and <= are client requests and replies; c1#2 is client c1's second request",
];

/// The legend that explains the colours in a trace.
const COLOUR_LEGEND: [(LineStyle, &str); 6] = [
    (LineStyle::Milestone, "milestone"),
    (LineStyle::Fault, "fault"),
    (LineStyle::Good, "answered"),
    (LineStyle::Warning, "not answered"),
    (LineStyle::Violation, "violated"),
    (LineStyle::Dim, "detail"),
];

/// Writes the lines of a text trace.
pub(super) struct TracePrinter {
    pub(super) color: bool,
    pub(super) width: usize,
    pub(super) log_layout: LogLayout,
}

/// The styled segments of a line.
type StyledLine = Vec<(String, LineStyle)>;

impl TracePrinter {
    /// The width of the details column.
    pub(super) fn room_for_text(&self, columns: &ColumnLayout) -> usize {
        self.width.saturating_sub(columns.text()).max(16)
    }

    /// The width that is available to a placeholder for omitted events.
    pub(super) const fn room_for_gap(&self, columns: &ColumnLayout) -> usize {
        self.width.saturating_sub(columns.time + GAP)
    }

    /// Writes the legend and the column headings.
    pub(super) fn legend(&self, out: &mut dyn io::Write, columns: &ColumnLayout) -> io::Result<()> {
        let ColumnLayout { time, who, op, .. } = *columns;
        for line in ARROW_LEGEND {
            self.paragraph(out, line, LineStyle::Dim)?;
        }
        let title = format!("{:>time$}  {:who$}  {:op$}  details", "time", "who", "action");
        self.write_segments(out, vec![(fit(&title, self.width), LineStyle::Dim)])?;
        if self.color {
            let mut colour_legend = vec![(" ".repeat(time + GAP), LineStyle::Plain)];
            for (line_style, meaning) in COLOUR_LEGEND {
                colour_legend.push((meaning.into(), line_style));
                colour_legend.push((" ".repeat(GAP), LineStyle::Plain));
            }
            self.write_segments(out, colour_legend)?;
        }
        writeln!(out)
    }

    /// Writes an event, including only the lines for whose index `wanted` returns `true`.
    pub(super) fn block(
        &self,
        out: &mut dyn io::Write,
        environment: &EnvironmentWithNames,
        columns: &ColumnLayout,
        block: &EventLines,
        wanted: impl Fn(usize) -> bool,
    ) -> io::Result<()> {
        let mut lines = block.lines.iter().enumerate();
        if block.is_banner()
            && let Some((_, line)) = lines.next()
        {
            self.banner(out, &block.time.in_format_of(columns.latest), line)?;
        }
        let lines = lines.filter(|(place, _)| wanted(*place)).map(|(_, line)| line);
        for (told, line) in lines.enumerate() {
            let is_first = told == 0 && !block.is_banner();
            let head =
                if is_first { self.head(environment, columns, block, line) } else { Vec::new() };
            self.line(out, environment, columns, head, line)?;
        }
        Ok(())
    }

    /// Writes the state of a process before a step, followed by the changes that the step made to it.
    pub(super) fn state(
        &self,
        out: &mut dyn io::Write,
        environment: &EnvironmentWithNames,
        columns: &ColumnLayout,
        before: &[String],
        changes: &[String],
    ) -> io::Result<()> {
        for (op, lines) in [("state", before), ("changed", changes)] {
            for (place, text) in lines.iter().enumerate() {
                let op = if place == 0 { op } else { "" };
                let line = TraceLine::new(op, text, LineKind::State, LineStyle::Plain);
                self.line(out, environment, columns, Vec::new(), &line)?;
            }
        }
        Ok(())
    }

    /// Writes a placeholder for omitted events.
    pub(super) fn gap(
        &self,
        out: &mut dyn io::Write,
        columns: &ColumnLayout,
        left_out: &str,
    ) -> io::Result<()> {
        let text = format!("{:>time$}  {left_out}", "⋮", time = columns.time);
        self.write_segments(out, vec![(text, LineStyle::Dim)])
    }

    /// Writes a paragraph, wrapped to the output width.
    pub(super) fn paragraph(
        &self,
        out: &mut dyn io::Write,
        text: &str,
        line_style: LineStyle,
    ) -> io::Result<()> {
        if chars(text) <= self.width {
            return self.write_segments(out, vec![(text.into(), line_style)]);
        }
        let indent = text.chars().take_while(|letter| *letter == ' ').count().min(self.width / 2);
        let hang = if indent == 0 { 0 } else { GAP };
        for row in wrap(&[(text.into(), line_style)], self.width - indent, hang) {
            self.indented(out, indent, row)?;
        }
        Ok(())
    }

    /// Writes a bold horizontal rule with an optional title.
    pub(super) fn bold_rule(&self, out: &mut dyn io::Write, title: &str) -> io::Result<()> {
        let text = if title.is_empty() { String::new() } else { format!("━━ {title} ") };
        let fill = "━".repeat(self.width.saturating_sub(chars(&text)));
        self.write_segments(out, vec![(text + &fill, LineStyle::Violation)])
    }

    fn banner(&self, out: &mut dyn io::Write, time: &str, line: &TraceLine) -> io::Result<()> {
        let mut text = vec![(format!("{time} "), line.line_style)];
        if !line.op.is_empty() {
            text.push((line.op.clone(), line.line_style));
        }
        text.push((line.text.clone(), line.line_style));
        let room = self.width - 2 * (chars(RULE) + 1);
        for (place, mut row) in wrap(&text, room, 0).into_iter().enumerate() {
            let rule = if place == 0 { format!("{RULE} ") } else { " ".repeat(chars(RULE) + 1) };
            row.insert(0, (rule, line.line_style));
            if place == 0 {
                let used: usize = row.iter().map(|(piece, _)| chars(piece)).sum();
                let fill = "─".repeat(self.width.saturating_sub(used + 1));
                row.push((format!(" {fill}"), line.line_style));
            }
            self.write_segments(out, row)?;
        }
        Ok(())
    }

    /// Formats the time and actor columns.
    fn head(
        &self,
        environment: &EnvironmentWithNames,
        columns: &ColumnLayout,
        block: &EventLines,
        line: &TraceLine,
    ) -> StyledLine {
        let time =
            format!("{:>width$}  ", block.time.in_format_of(columns.latest), width = columns.time);
        let role = match block.role {
            "" => String::new(),
            role => format!(" {role}"),
        };
        let who = fit(
            &format!("{}{role}", columns.labels.get(&name(environment, block.actor))),
            columns.who,
        );
        let pad = " ".repeat(columns.who - chars(&who) + GAP);
        let line_style =
            if line.line_style == LineStyle::Dim { LineStyle::Dim } else { LineStyle::Strong };
        vec![(time, LineStyle::Dim), (who, line_style), (pad, LineStyle::Plain)]
    }

    fn line(
        &self,
        out: &mut dyn io::Write,
        environment: &EnvironmentWithNames,
        columns: &ColumnLayout,
        head: StyledLine,
        line: &TraceLine,
    ) -> io::Result<()> {
        let mut first = head;
        if first.is_empty() {
            first.push((" ".repeat(columns.time + columns.who + 2 * GAP), LineStyle::Plain));
        }
        let (op, receivers) = columns.labels.in_column(&line.op, columns.op);
        let op = fit(&op, columns.op);
        let pad = " ".repeat(columns.op - chars(&op) + GAP);
        first.extend([(op, line.line_style), (pad, LineStyle::Plain)]);
        let to = receivers.map(|names| format!("to {names}: ")).unwrap_or_default();
        let mut text = vec![(to + &line.text, line.line_style)];
        text.extend(deliveries(environment, line).map(|deliveries| (deliveries, LineStyle::Fault)));
        let is_whole = line.sort == LineKind::Note && self.log_layout == LogLayout::OneLine;
        let room = if is_whole { usize::MAX } else { self.room_for_text(columns) };
        for (place, row) in wrap(&text, room, GAP).into_iter().enumerate() {
            if place == 0 {
                first.extend(row);
                self.write_segments(out, std::mem::take(&mut first))?;
            } else {
                self.indented(out, columns.text(), row)?;
            }
        }
        Ok(())
    }

    fn indented(&self, out: &mut dyn io::Write, by: usize, mut row: StyledLine) -> io::Result<()> {
        row.insert(0, (" ".repeat(by), LineStyle::Plain));
        self.write_segments(out, row)
    }

    /// Writes one line, without trailing whitespace.
    fn write_segments(&self, out: &mut dyn io::Write, mut row: StyledLine) -> io::Result<()> {
        while let Some((last, _)) = row.last_mut() {
            last.truncate(last.trim_end().len());
            if !last.is_empty() {
                break;
            }
            row.pop();
        }
        for (text, line_style) in row {
            let style = style(line_style);
            if self.color && line_style != LineStyle::Plain {
                write!(out, "{}{text}{}", style.render(), style.render_reset())?;
            } else {
                write!(out, "{text}")?;
            }
        }
        writeln!(out)
    }
}

/// Returns the name of the node or client at which an event occurs. Fault events have no actor, so their name is empty.
fn name(environment: &EnvironmentWithNames, actor: Option<Endpoint>) -> String {
    actor.map(|actor| environment.endpoint(actor)).unwrap_or_default()
}

/// Describes the network faults that affected a message: `(lost)`, `(to D: lost; to B,C: link cut)`.
fn deliveries(environment: &EnvironmentWithNames, line: &TraceLine) -> Option<String> {
    let (_, first) = line.deliveries.first()?;
    let alike = line.deliveries.iter().all(|(_, fault)| fault == first);
    let words = |fault: NetworkFault| match fault {
        NetworkFault::Cut => "link cut",
        other => other.word(),
    };
    let word = words(*first);
    Some(match (line.receivers, line.deliveries.len()) {
        (1, _) => format!("({word})"),
        (all, faulty) if all == faulty && alike => format!("(to all: {word})"),
        _ => {
            let with = |fault: NetworkFault| {
                let ends = line
                    .deliveries
                    .iter()
                    .filter(|delivery| delivery.1 == fault)
                    .map(|delivery| delivery.0);
                let ends: Vec<Endpoint> = ends.collect();
                (!ends.is_empty())
                    .then(|| format!("to {}: {}", environment.group(&ends), words(fault)))
            };
            let each = [NetworkFault::Lost, NetworkFault::Cut, NetworkFault::Twice]
                .into_iter()
                .filter_map(with);
            format!("({})", each.collect::<Vec<_>>().join("; "))
        }
    })
}

/// Word-wraps styled text to `width`, indenting continuation rows.
fn wrap(text: &[(String, LineStyle)], width: usize, indent: usize) -> Vec<StyledLine> {
    let mut rows = LineWrapper { rows: vec![Vec::new()], used: 0, fresh: true };
    for (piece, line_style) in text {
        if rows.used + usize::from(!rows.fresh) + chars(piece) <= width {
            // If the whole segment fits in the current row, add it unchanged, preserving its whitespace.
            rows.push(piece, *line_style);
            continue;
        }
        for mut word in piece.split(' ') {
            if word.is_empty() {
                rows.blank();
                continue;
            }
            if !rows.fresh && rows.used + 1 + chars(word) > width {
                rows.next(indent);
            }
            // Split a word that is too long for a row.
            while chars(word) > width.saturating_sub(rows.used) {
                let left = width.saturating_sub(rows.used).max(1);
                let end = word.char_indices().nth(left).map_or(word.len(), |(end, _)| end);
                rows.push(&word[..end], *line_style);
                word = &word[end..];
                rows.next(indent);
            }
            rows.push(word, *line_style);
        }
    }
    rows.rows
}

/// Wraps styled text into rows of limited width.
struct LineWrapper {
    rows: Vec<StyledLine>,
    /// The number of characters in the last row so far. `fresh` is true while that row contains only indentation.
    used: usize,
    fresh: bool,
}

impl LineWrapper {
    fn next(&mut self, indent: usize) {
        self.rows.push(vec![(" ".repeat(indent), LineStyle::Plain)]);
        self.used = indent;
        self.fresh = true;
    }

    /// Adds an extra space, except at the start of a row.
    fn blank(&mut self) {
        if !self.fresh
            && let Some((piece, _)) = self.rows.last_mut().and_then(|row| row.last_mut())
        {
            piece.push(' ');
            self.used += 1;
        }
    }

    fn push(&mut self, text: &str, line_style: LineStyle) {
        if text.is_empty() {
            return;
        }
        let text = if self.fresh { text.into() } else { format!(" {text}") };
        self.used += chars(&text);
        self.fresh = false;
        match self.rows.last_mut() {
            Some(row) => match row.last_mut() {
                Some((piece, same)) if *same == line_style => piece.push_str(&text),
                _ => row.push((text, line_style)),
            },
            None => self.rows.push(vec![(text, line_style)]),
        }
    }
}

/// Truncates `text` to `width` characters.
fn fit(text: &str, width: usize) -> String {
    if chars(text) <= width {
        return text.into();
    }
    text.chars().take(width.saturating_sub(1)).chain(['…']).collect()
}

fn chars(text: &str) -> usize {
    text.chars().count()
}
