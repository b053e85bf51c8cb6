//! An interactive terminal debugger. It lets the user step forwards and backwards through a run. The user can also
//! change one of the simulator's decisions, or add a fault or a request, and see how the run changes.
//!
//! A run is a pure function of its scenario and seed, so stepping back just shows an earlier event of the trace, and
//! making a change just runs the scenario again.

mod branch;
mod keys;
mod model;
mod screen;
mod view;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration as RealTime;

use anyhow::bail;
use ratatui::crossterm::event::{self, Event};
use sim_run::editable::EditableRun;

use self::keys::LoopAction;
use self::model::DebuggerSession;
use self::screen::FullScreenTerminal;

/// The settings for a debugger session.
pub struct DebuggerOptions<'a> {
    /// The run to step through.
    pub run: EditableRun<'a>,
    /// Whether to use colours.
    pub is_colored: bool,
    /// A flag that a signal handler sets when the process should terminate.
    pub stop: &'a AtomicBool,
}

/// How a session ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExitReason {
    /// The user quit.
    Quit,
    /// The user pressed Ctrl-C, or the process received a termination signal.
    Interrupted,
}

/// Opens the run in the interactive debugger, and returns when the user quits.
pub fn show(options: DebuggerOptions<'_>) -> anyhow::Result<ExitReason> {
    if !FullScreenTerminal::is_available() {
        bail!("--interactive needs a terminal for input and output");
    }
    let DebuggerOptions { run, is_colored, stop } = options;
    let mut session = DebuggerSession::new(run)?;
    let mut screen = FullScreenTerminal::enter()?;
    loop {
        screen.draw(|frame| view::draw(frame, &session, is_colored))?;
        // Poll with a timeout so that signals are noticed promptly.
        if !event::poll(RealTime::from_millis(200))? {
            if stop.load(Ordering::Relaxed) {
                return Ok(ExitReason::Interrupted);
            }
            continue;
        }
        // A resize needs no handling, because the next iteration redraws the screen.
        let Event::Key(key) = event::read()? else { continue };
        match keys::press(&mut session, key) {
            LoopAction::Continue => {}
            LoopAction::Quit => return Ok(ExitReason::Quit),
            LoopAction::Interrupt => return Ok(ExitReason::Interrupted),
        }
    }
}
