//! The debugger: steps through a run in the terminal, forwards and backwards, and runs it again with changes: a decision
//! that goes otherwise, a further fault, a further request.
//!
//! A run is a pure function of its scenario and seed. So a step back shows an earlier event of its chronicle, and a
//! change only takes another run.

mod branch;
mod keys;
mod model;
mod screen;
mod view;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration as RealTime;

use anyhow::bail;
use ratatui::crossterm::event::{self, Event};

use sim_record::run::played::Playable;

use self::keys::Action;
use self::model::Session;
use self::screen::Screen;

/// The run to debug, and the terminal.
pub struct DebuggerOptions<'a> {
    /// The run to step through.
    pub run: Playable<'a>,
    /// Whether to use colours.
    pub is_colored: bool,
    /// Set by a signal that asks the process to end.
    pub stop: &'a AtomicBool,
}

/// How a session ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ended {
    /// The user quit.
    Quit,
    /// Ctrl-C, or a signal that asks the process to end.
    Interrupted,
}

/// Shows the run until the user quits.
pub fn show(options: DebuggerOptions<'_>) -> anyhow::Result<Ended> {
    if !Screen::is_there() {
        bail!("--interactive needs a terminal for input and output");
    }
    let DebuggerOptions { run, is_colored, stop } = options;
    let mut session = Session::new(run)?;
    let mut screen = Screen::enter()?;
    loop {
        screen.draw(|frame| view::draw(frame, &session, is_colored))?;
        // The longest time until such a signal is noticed.
        if !event::poll(RealTime::from_millis(200))? {
            if stop.load(Ordering::Relaxed) {
                return Ok(Ended::Interrupted);
            }
            continue;
        }
        // After a change of size, the next turn draws the screen anew.
        let Event::Key(key) = event::read()? else { continue };
        match keys::press(&mut session, key) {
            Action::GoOn => {}
            Action::Quit => return Ok(Ended::Quit),
            Action::Interrupt => return Ok(Ended::Interrupted),
        }
    }
}
