//! Wrappers for standard output and standard error. All of this crate's terminal output goes through this module.

use std::fmt::Display;
use std::io::{self, BufWriter, IsTerminal, Write};

use anstream::{AutoStream, ColorChoice};
use anstyle::{AnsiColor, Style};
use clap::ValueEnum;

/// The text style for a result that meets expectations.
pub const GOOD: Style = AnsiColor::Green.on_default().bold();
/// The style of a violation or an unmet expectation.
pub const BAD: Style = AnsiColor::Red.on_default().bold();
/// The style of an inconclusive or interrupted result.
pub const DOUBTFUL: Style = AnsiColor::Yellow.on_default().bold();

/// When to use colours.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub enum ColorMode {
    /// On a terminal, unless NO_COLOR is set
    Auto,
    /// Always
    Always,
    /// Never
    Never,
}

/// Buffered standard output. It strips colours when they are disabled, and ignores writes after a broken pipe or other
/// error.
pub struct BufferedStdout {
    inner: Option<BufWriter<AutoStream<io::Stdout>>>,
    colored: bool,
}

impl BufferedStdout {
    /// Opens buffered standard output. `color` determines whether colours are used.
    pub fn new(color: ColorMode) -> Self {
        let stdout = AutoStream::new(io::stdout(), choice(color));
        let colored = stdout.current_choice() != ColorChoice::Never;
        Self { inner: Some(BufWriter::new(stdout)), colored }
    }

    /// Whether colours are enabled.
    pub const fn is_colored(&self) -> bool {
        self.colored
    }

    /// Prints the lines and flushes the stream.
    pub fn print(&mut self, lines: impl IntoIterator<Item: Display>) -> io::Result<()> {
        lines.into_iter().try_for_each(|line| writeln!(self, "{line}"))?;
        self.flush()
    }

    /// Applies `act` to the stream, unless it has been closed.
    fn if_open<T: Default>(
        &mut self,
        act: impl FnOnce(&mut BufWriter<AutoStream<io::Stdout>>) -> io::Result<T>,
    ) -> io::Result<T> {
        let Some(inner) = &mut self.inner else { return Ok(T::default()) };
        let error = match act(inner) {
            Ok(done) => return Ok(done),
            Err(error) => error,
        };
        // Discard the buffer without flushing it, because writing the rest would fail too.
        if let Some(inner) = self.inner.take() {
            let _ = inner.into_parts();
        }
        match error.kind() {
            io::ErrorKind::BrokenPipe => Ok(T::default()),
            kind => Err(io::Error::new(kind, format!("cannot write to standard output: {error}"))),
        }
    }
}

impl Write for BufferedStdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.write_all(bytes)?;
        Ok(bytes.len())
    }

    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.if_open(|inner| inner.write_all(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.if_open(Write::flush)
    }
}

/// Replaces control characters other than line breaks, which could disturb a terminal.
pub(crate) fn visible(text: &str) -> String {
    text.replace(|letter: char| letter.is_control() && letter != '\n', " ")
}

/// Reports a problem on standard error.
pub fn print_error(color: ColorMode, text: &str) {
    let mut stderr = AutoStream::new(io::stderr(), choice(color));
    // Ignore write errors, because there is nowhere left to report them.
    let _ = writeln!(stderr, "{text}");
}

/// Returns the width of the terminal in columns, or `None` if standard output is not a terminal.
pub fn columns() -> Option<usize> {
    if !io::stdout().is_terminal() {
        return None;
    }
    let (columns, _) = terminal_size::terminal_size()?;
    Some(usize::from(columns.0))
}

fn choice(color: ColorMode) -> ColorChoice {
    match color {
        ColorMode::Auto => ColorChoice::Auto,
        ColorMode::Always => ColorChoice::Always,
        ColorMode::Never => ColorChoice::Never,
    }
}
