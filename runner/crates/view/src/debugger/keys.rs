//! The debugger's key bindings.

use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

use super::branch;
use super::model::{Prompt, PromptKind, Session};
use sim_record::chronicle::EventId;
use sim_scenario::AddedEntry;

/// What the main loop should do after a key press.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Action {
    Continue,
    Quit,
    Interrupt,
}

/// The number of events that Page Up and Page Down move by.
const PAGE: isize = 10;

pub(super) fn press(session: &mut Session<'_>, key: KeyEvent) -> Action {
    if key.kind == KeyEventKind::Release {
        return Action::Continue;
    }
    if key.modifiers.contains(KeyModifiers::CONTROL) && key.code == KeyCode::Char('c') {
        return Action::Interrupt;
    }
    session.status.clear();
    match session.prompt.take() {
        Some(prompt) => answer(session, prompt, key.code),
        None => return command(session, key.code),
    }
    Action::Continue
}

fn command(session: &mut Session<'_>, key: KeyCode) -> Action {
    match key {
        KeyCode::Char('q') | KeyCode::Esc => return Action::Quit,
        KeyCode::Right | KeyCode::Char('l' | ' ') => session.step(1),
        KeyCode::Left | KeyCode::Char('h') => session.step(-1),
        KeyCode::PageDown => session.step(PAGE),
        KeyCode::PageUp => session.step(-PAGE),
        KeyCode::Home | KeyCode::Char('g') => session.go(EventId(0)),
        KeyCode::End | KeyCode::Char('G') => session.go(session.last()),
        KeyCode::Down | KeyCode::Tab => choose_place(session, 1),
        KeyCode::Up | KeyCode::BackTab => choose_place(session, -1),
        KeyCode::Char('n') => seek_place(session, true),
        KeyCode::Char('N') => seek_place(session, false),
        KeyCode::Char('/') => ask(session, PromptKind::Search),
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
                ask(session, PromptKind::Decision { decisions, marked: 0 });
            }
        }
        KeyCode::Char('f') => {
            let node = session.node_or_first();
            ask_for(session, PromptKind::Entry("faults"), format!("crash: {node}"));
        }
        KeyCode::Char('r') => {
            let node = session.node_or_first();
            ask_for(session, PromptKind::Entry("script"), format!("through: {node}, do: "));
        }
        KeyCode::Char('u') => session.undo(),
        KeyCode::Char('w') => ask(session, PromptKind::FileName),
        _ => {}
    }
    Action::Continue
}

fn ask(session: &mut Session<'_>, question: PromptKind) {
    ask_for(session, question, String::new());
}

/// Opens a prompt with some text already filled in.
fn ask_for(session: &mut Session<'_>, question: PromptKind, typed: String) {
    session.prompt = Some(Prompt { question, typed });
}

/// Formats a decision as a one-line schedule entry.
pub(super) fn describe(session: &Session<'_>, chosen: &sim_core::schedule::Chosen) -> String {
    AddedEntry::decision(&session.played.scenario.entry(chosen)).to_string()
}

fn choose_place(session: &mut Session<'_>, by: isize) {
    let count = session.run.places.len().max(1);
    session.place = (session.place + count).saturating_add_signed(by) % count;
}

fn seek_place(session: &mut Session<'_>, is_ahead: bool) {
    let place = session.run.places.get(session.place).copied();
    if !session.seek(is_ahead, |session, id| session.run.event(id).place == place) {
        session.status = String::from("this node has no more events in that direction");
    }
}

fn seek_again(session: &mut Session<'_>, is_ahead: bool) {
    let query = session.query.clone();
    if query.is_empty() {
        session.status = String::from("no search to repeat: press / to search");
    } else if !session.seek(is_ahead, |session, id| session.is_about(id, &query)) {
        session.status = format!("no more events match `{query}`");
    }
}

/// Handles a key press while a prompt is open.
fn answer(session: &mut Session<'_>, mut prompt: Prompt, key: KeyCode) {
    match (key, &mut prompt.question) {
        (KeyCode::Esc, _) => return,
        (KeyCode::Enter, _) => return answered(session, prompt),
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

fn answered(session: &mut Session<'_>, prompt: Prompt) {
    let Prompt { question, typed } = prompt;
    match question {
        PromptKind::Search => {
            if !typed.is_empty() {
                session.query = typed;
            }
            seek_again(session, true);
        }
        PromptKind::Decision { mut decisions, marked } => {
            let decision = decisions.swap_remove(marked);
            ask(session, PromptKind::NewValue(decision));
        }
        PromptKind::NewValue(decision) => {
            let chosen = branch::parse(&decision, &typed);
            let changed = chosen.and_then(|chosen| {
                let entry = session.played.scenario.entry(&chosen);
                session.change(AddedEntry::decision(&entry))
            });
            if let Err(error) = changed {
                session.status = error;
                ask_for(session, PromptKind::NewValue(decision), typed);
            }
        }
        PromptKind::Entry(to) => {
            if let Err(error) = session.change(AddedEntry::typed(to, &typed, session.now())) {
                session.status = error;
                ask_for(session, PromptKind::Entry(to), typed);
            }
        }
        PromptKind::FileName => {
            let written = branch::write(session, &typed);
            session.status = written.unwrap_or_else(|error| format!("{error:#}"));
        }
    }
}
