//! Draws the debugger's panels: nodes, pending messages and timers, events, and node state.

use ratatui::Frame;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::{Color, Modifier, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Paragraph};
use sim_run::trace::run_trace::{EventId, EventKind, RunTrace};
use sim_text::words::wrapped;

use super::branch;
use super::keys::describe;
use super::model::{DebuggerSession, PromptKind};

/// The minimum terminal size, as (columns, rows).
const SMALLEST: (u16, u16) = (60, 16);

pub(super) fn draw(frame: &mut Frame<'_>, session: &DebuggerSession<'_>, is_colored: bool) {
    let area = frame.area();
    let (columns, rows) = SMALLEST;
    if area.width < columns || area.height < rows {
        let text = format!(
            "terminal too small: it needs {columns} columns and {rows} rows, but has {} and {}. Press q to quit.",
            area.width, area.height
        );
        let paragraph = Paragraph::new(text).wrap(ratatui::widgets::Wrap { trim: true });
        return frame.render_widget(paragraph, area);
    }
    let theme = Theme { is_colored };
    let [head, body, status, keys] = Layout::vertical([
        Constraint::Length(1),
        Constraint::Min(0),
        Constraint::Length(1),
        Constraint::Length(2),
    ])
    .areas(area);
    frame.render_widget(Paragraph::new(title(session, theme)), head);
    let [left, right] =
        Layout::horizontal([Constraint::Percentage(36), Constraint::Min(0)]).areas(body);
    let places = u16::try_from(session.run.places.len()).unwrap_or(u16::MAX).saturating_add(2);
    let [above, below] =
        Layout::vertical([Constraint::Length(places.min(body.height / 2)), Constraint::Min(0)])
            .areas(left);
    frame.render_widget(panel("nodes", nodes(session, theme)), above);
    frame.render_widget(panel("pending", queue(session)), below);
    draw_right(frame, session, theme, right);
    frame.render_widget(Paragraph::new(status_line(session, theme)), status);
    frame.render_widget(Paragraph::new(KEYS).style(theme.dim()), keys);
}

const KEYS: &str = "\
←→ step  ↑↓ node  n/N node's events  / find  ., repeat  v violation  s state
b change a decision  f add fault  r send request  u undo  w save  q quit";

/// The text styles. Without colours, only attributes such as bold are used.
#[derive(Clone, Copy)]
struct Theme {
    is_colored: bool,
}

impl Theme {
    fn with(self, color: Color, else_with: Modifier) -> Style {
        match self.is_colored {
            true => Style::new().fg(color),
            false => Style::new().add_modifier(else_with),
        }
    }

    fn bad(self) -> Style {
        self.with(Color::Red, Modifier::BOLD).add_modifier(Modifier::BOLD)
    }

    fn accent(self) -> Style {
        self.with(Color::Cyan, Modifier::empty())
    }

    fn dim(self) -> Style {
        Style::new().add_modifier(Modifier::DIM)
    }

    fn marked(self) -> Style {
        Style::new().add_modifier(Modifier::REVERSED)
    }

    fn strong(self) -> Style {
        Style::new().add_modifier(Modifier::BOLD)
    }
}

fn panel<'a>(title: &'a str, lines: Vec<Line<'a>>) -> Paragraph<'a> {
    Paragraph::new(lines).block(Block::bordered().title(title))
}

fn title(session: &DebuggerSession<'_>, theme: Theme) -> Line<'static> {
    let DebuggerSession { run, at, edited, original, .. } = session;
    let place = format!("position {} of {}  {}  ", at.0 + 1, run.events.len(), session.now());
    let violated = run.violation.map(|id| &run.event(id).what);
    let end = match violated {
        Some(EventKind::Violation { property, .. }) => {
            Span::styled(format!("VIOLATED: {property}"), theme.bad())
        }
        _ => Span::raw("no violation"),
    };
    let scenario = format!("  {}, seed {}", edited.source.name, original.seed);
    Line::from(vec![Span::styled(place, theme.strong()), end, Span::raw(scenario)])
}

fn nodes(session: &DebuggerSession<'_>, theme: Theme) -> Vec<Line<'static>> {
    let places = session.run.places.iter().enumerate();
    let lines = places.map(|(number, place)| {
        let line = format!("{:<6} {}", session.run.name(*place), session.role(*place));
        let acts =
            session.run.events.get(session.at.0).is_some_and(|event| event.place == Some(*place));
        let mut style = if acts { theme.strong() } else { Style::new() };
        if number == session.selected {
            style = style.patch(theme.marked());
        }
        Line::styled(line, style)
    });
    lines.collect()
}

fn queue(session: &DebuggerSession<'_>) -> Vec<Line<'static>> {
    let pending = session.queue().into_iter().map(|pending| {
        let due = pending.due.map_or_else(|| String::from("-"), |due| due.to_string());
        Line::raw(format!("{due:>10} {}", pending.what))
    });
    pending.collect()
}

fn draw_right(frame: &mut Frame<'_>, session: &DebuggerSession<'_>, theme: Theme, area: Rect) {
    if let Some(prompt) = &session.prompt
        && let PromptKind::Decision { decisions, marked } = &prompt.kind
    {
        let lines = decisions.iter().enumerate().map(|(number, decision)| {
            let style = if number == *marked { theme.marked() } else { Style::new() };
            Line::styled(describe(session, &decision.chosen), style)
        });
        return frame.render_widget(panel("which decision?", lines.collect()), area);
    }
    if !session.shows_state {
        return frame.render_widget(panel("events", events(session, theme, area)), area);
    }
    let [above, below] =
        Layout::vertical([Constraint::Percentage(50), Constraint::Min(0)]).areas(area);
    frame.render_widget(panel("events", events(session, theme, above)), above);
    let name = session.run.places.get(session.selected).map(|place| session.run.name(*place));
    let title = format!("state of {}", name.unwrap_or_default());
    let state = session.state().into_iter().map(|(path, is, is_new)| {
        let style = if is_new { theme.accent().patch(theme.strong()) } else { Style::new() };
        Line::styled(format!("{path}: {is}"), style)
    });
    frame.render_widget(panel(&title, state.collect()), below);
}

/// Renders the current event and its effects, preceded by as many earlier events as fit.
fn events(session: &DebuggerSession<'_>, theme: Theme, area: Rect) -> Vec<Line<'static>> {
    let run = &session.run;
    let Some(event) = run.events.get(session.at.0) else { return Vec::new() };
    let (rows, columns) = (area.height.saturating_sub(2), area.width.saturating_sub(2));
    let (rows, columns) = (usize::from(rows), usize::from(columns));
    let whose = |id: EventId| {
        format!(
            "{:>11} {:<4} ",
            run.event(id).time.to_string(),
            RunTrace::place_label(&run.whose(id))
        )
    };
    let style = match event.what {
        EventKind::Violation { .. } => theme.bad(),
        _ => theme.strong(),
    };
    let mut lines: Vec<Line<'static>> = Vec::new();
    let before = session.at.0.saturating_sub(rows)..session.at.0;
    lines.extend(before.map(EventId).map(|id| {
        let headline = run.headline(id);
        let headline = headline.lines().next().unwrap_or_default();
        Line::styled(format!("{}{headline}", whose(id)), theme.dim())
    }));
    let first = lines.len();
    let margin = whose(session.at).chars().count();
    let width = columns.saturating_sub(margin).max(20);
    for (number, line) in wrapped(&run.headline(session.at), width).into_iter().enumerate() {
        let margin = if number == 0 { whose(session.at) } else { " ".repeat(margin) };
        lines.push(Line::styled(format!("{margin}{line}"), style));
    }
    for effect in &event.effects {
        let texts = wrapped(&run.in_words(effect), width);
        lines.extend(texts.into_iter().map(|line| Line::raw(format!("{:margin$}{line}", ""))));
    }
    let hidden = lines.len().saturating_sub(rows).min(first);
    lines.split_off(hidden)
}

fn status_line(session: &DebuggerSession<'_>, theme: Theme) -> Line<'static> {
    let Some(prompt) = &session.prompt else {
        let text = match (session.status.as_str(), session.changes().len()) {
            ("", 0) => String::new(),
            ("", changes) => format!("changes: {changes}"),
            (status, _) => status.to_owned(),
        };
        return Line::styled(text, theme.accent());
    };
    let label = match &prompt.kind {
        PromptKind::Search => String::from("find (message type, property or any text): "),
        PromptKind::Decision { .. } => String::from("choose with ↑↓ and Enter, or cancel with Esc"),
        PromptKind::NewValue(decision) => format!("new value ({}): ", branch::hint(decision)),
        PromptKind::Entry("script") => String::from("request (for example `do: get x`): "),
        PromptKind::Entry(_) => String::from("fault (for example `cut: A -> B`): "),
        PromptKind::FileName => String::from("save the scenario as: "),
    };
    // If the previous input was rejected, show the error message in front of the prompt.
    let error = match session.status.as_str() {
        "" => String::new(),
        status => format!("{status}  "),
    };
    Line::from(vec![
        Span::styled(error, theme.accent()),
        Span::styled(format!("{label}{}", prompt.typed), theme.strong()),
    ])
}
