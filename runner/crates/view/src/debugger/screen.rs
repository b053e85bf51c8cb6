//! Switches the terminal to full-screen mode and restores it afterwards, even after a panic.

use std::io::{self, IsTerminal as _, Stdout};

use ratatui::Frame;
use ratatui::Terminal;
use ratatui::backend::CrosstermBackend;
use ratatui::crossterm::execute;
use ratatui::crossterm::terminal::{
    EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode, enable_raw_mode,
};
use sim_run::process::panics;

/// A full-screen terminal that is restored when dropped.
pub(super) struct FullScreenTerminal {
    terminal: Terminal<CrosstermBackend<Stdout>>,
}

impl FullScreenTerminal {
    /// Returns whether both standard input and standard output are terminals.
    pub(super) fn is_available() -> bool {
        io::stdin().is_terminal() && io::stdout().is_terminal()
    }

    pub(super) fn enter() -> io::Result<Self> {
        // Restore the terminal before a panic message is printed, so that the message is readable.
        panics::before_printing(restore);
        enable_raw_mode()?;
        let begun = execute!(io::stdout(), EnterAlternateScreen)
            .and_then(|()| Terminal::new(CrosstermBackend::new(io::stdout())));
        match begun {
            Ok(terminal) => Ok(Self { terminal }),
            Err(error) => {
                restore();
                Err(error)
            }
        }
    }

    pub(super) fn draw(&mut self, what: impl FnOnce(&mut Frame<'_>)) -> io::Result<()> {
        self.terminal.draw(what).map(drop)
    }
}

impl Drop for FullScreenTerminal {
    fn drop(&mut self) {
        let _ = self.terminal.show_cursor();
        restore();
    }
}

/// Restores the terminal. Errors are ignored because there is no way to recover.
fn restore() {
    let _ = disable_raw_mode();
    let _ = execute!(io::stdout(), LeaveAlternateScreen);
}
