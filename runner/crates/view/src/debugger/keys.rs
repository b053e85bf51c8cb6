//! The debugger's key bindings.

use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};
use sim_core::Duration;
use sim_run::trace::run_trace::EventId;
use sim_scenario::AddedScenarioEntry;

use super::branch;
use super::model::{DebuggerSession, Prompt, PromptKind};

/// What the main loop should do after a key press.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum LoopAction {
    Continue,
    Quit,
    Interrupt,
}

/// The number of events that Page Up and Page Down move by.
const PAGE: isize = 10;

pub(super) fn press(session: &mut DebuggerSession<'_>, key: KeyEvent) -> LoopAction {
    if key.kind == KeyEventKind::Release {
        return LoopAction::Continue;
    }
    if key.modifiers.contains(KeyModifiers::CONTROL) && key.code == KeyCode::Char('c') {
        return LoopAction::Interrupt;
    }
    session.status.clear();
    match session.prompt.take() {
        Some(prompt) => edit_prompt(session, prompt, key.code),
        None => return command(session, key.code),
    }
    LoopAction::Continue
}

fn command(session: &mut DebuggerSession<'_>, key: KeyCode) -> LoopAction {
    match key {
        KeyCode::Char('q') | KeyCode::Esc => return LoopAction::Quit,
        KeyCode::Right | KeyCode::Char('l' | ' ') => session.step(1),
        KeyCode::Left | KeyCode::Char('h') => session.step(-1),
        KeyCode::PageDown => session.step(PAGE),
        KeyCode::PageUp => session.step(-PAGE),
        KeyCode::Home | KeyCode::Char('g') => session.go(EventId(0)),
        KeyCode::End | KeyCode::Char('G') => session.go(session.last()),
        KeyCode::Down | KeyCode::Tab => move_selection(session, 1),
        KeyCode::Up | KeyCode::BackTab => move_selection(session, -1),
        KeyCode::Char('n') => seek_selected(session, true),
        KeyCode::Char('N') => seek_selected(session, false),
        KeyCode::Char('/') => open_prompt(session, PromptKind::Search),
        KeyCode::Char('.') => seek_again(session, true),
        KeyCode::Char(',') => seek_again(session, false),
        KeyCode::Char('v') => match session.run.violation {
            Some(violation) => session.go(violation),
            None => session.status = String::from("this run has no violation"),
        },
        KeyCode::Char('s') => session.shows_state = !session.shows_state,
        KeyCode::Char('b') => {
            let decisions = session.decisions();
            if decisions.is_empty() {
                session.status = String::from("this event has no random decision to change");
            } else {
                open_prompt(session, PromptKind::Decision { decisions, marked: 0 });
            }
        }
        KeyCode::Char('f') => {
            let node = session.node_or_first();
            open_prompt_with(session, PromptKind::Entry("faults"), format!("crash: {node}"));
        }
        KeyCode::Char('r') => {
            let node = session.node_or_first();
            open_prompt_with(
                session,
                PromptKind::Entry("script"),
                format!("through: {node}, do: "),
            );
        }
        KeyCode::Char('u') => session.undo(),
        KeyCode::Char('w') => open_prompt(session, PromptKind::FileName),
        _ => {}
    }
    LoopAction::Continue
}

fn open_prompt(session: &mut DebuggerSession<'_>, kind: PromptKind) {
    open_prompt_with(session, kind, String::new());
}

/// Opens a prompt with some text already filled in.
fn open_prompt_with(session: &mut DebuggerSession<'_>, kind: PromptKind, typed: String) {
    session.prompt = Some(Prompt { kind, typed });
}

/// Formats a random decision on one line, as it would appear in a scenario's `schedule`.
pub(super) fn describe(
    session: &DebuggerSession<'_>,
    chosen: &sim_core::internal::schedule::ScheduledDecision,
) -> String {
    AddedScenarioEntry::decision(&session.edited.scenario.entry(chosen)).to_string()
}

fn move_selection(session: &mut DebuggerSession<'_>, by: isize) {
    let count = session.run.places.len().max(1);
    session.selected = (session.selected + count).saturating_add_signed(by) % count;
}

fn seek_selected(session: &mut DebuggerSession<'_>, is_forward: bool) {
    let place = session.run.places.get(session.selected).copied();
    if !session.seek(is_forward, |session, id| session.run.event(id).place == place) {
        session.status = String::from("this node has no more events in that direction");
    }
}

fn seek_again(session: &mut DebuggerSession<'_>, is_forward: bool) {
    let query = session.query.clone();
    if query.is_empty() {
        session.status = String::from("no search to repeat: press / to search");
    } else if !session.seek(is_forward, |session, id| session.matches_query(id, &query)) {
        session.status = format!("no more events match `{query}`");
    }
}

/// Handles a key press while a prompt is open.
fn edit_prompt(session: &mut DebuggerSession<'_>, mut prompt: Prompt, key: KeyCode) {
    match (key, &mut prompt.kind) {
        (KeyCode::Esc, _) => return,
        (KeyCode::Enter, _) => return submit_prompt(session, prompt),
        (KeyCode::Down | KeyCode::Tab, PromptKind::Decision { decisions, marked }) => {
            *marked = (*marked + 1).min(decisions.len() - 1);
        }
        (KeyCode::Up | KeyCode::BackTab, PromptKind::Decision { marked, .. }) => {
            *marked = marked.saturating_sub(1);
        }
        (KeyCode::Backspace, _) => drop(prompt.typed.pop()),
        (KeyCode::Char(letter), _) => prompt.typed.push(letter),
        _ => {}
    }
    session.prompt = Some(prompt);
}

fn submit_prompt(session: &mut DebuggerSession<'_>, prompt: Prompt) {
    let Prompt { kind, typed } = prompt;
    match kind {
        PromptKind::Search => {
            if !typed.is_empty() {
                session.query = typed;
            }
            seek_again(session, true);
        }
        PromptKind::Decision { mut decisions, marked } => {
            let decision = decisions.swap_remove(marked);
            open_prompt(session, PromptKind::NewValue(decision));
        }
        PromptKind::NewValue(decision) => {
            let chosen = branch::parse(&decision, &typed);
            let changed = chosen.and_then(|chosen| {
                let entry = session.edited.scenario.entry(&chosen);
                session.change(&AddedScenarioEntry::decision(&entry).or_at(session.now()))
            });
            if let Err(error) = changed {
                session.status = error;
                open_prompt_with(session, PromptKind::NewValue(decision), typed);
            }
        }
        PromptKind::Entry(to) => {
            let next = session.now().saturating_add(Duration::from_nanos(1));
            let change = AddedScenarioEntry { to, entry: typed.clone() }.or_at(next);
            if let Err(error) = session.change(&change) {
                session.status = error;
                open_prompt_with(session, PromptKind::Entry(to), typed);
            }
        }
        PromptKind::FileName => {
            let written = branch::write(session, &typed);
            session.status = written.unwrap_or_else(|error| format!("{error:#}"));
        }
    }
}
