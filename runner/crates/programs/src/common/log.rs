//! Extracts the lines of a program's log that explain why it terminated.
//!
//! The last line is rarely useful: Rust ends a panic with advice on backtraces, Go ends with a stack frame, and Python
//! may print warnings while it shuts down. This module therefore recognises each language's error messages as they are
//! logged.

use std::borrow::Cow;
use std::collections::VecDeque;
use std::fmt;

use anstream::adapter::strip_str;

/// The number of log lines to include in a failure message.
const QUOTED: usize = 3;

/// Prefixes of log lines that state the cause of a crash.
const CAUSES: [&str; 7] = [
    // Printed by the Go runtime.
    "panic: ",
    "fatal error: ",
    // Printed by the Rust runtime.
    "panicked at ",
    "memory allocation of ",
    "fatal runtime error: ",
    // Printed by C's `assert` and by the Python interpreter.
    "Assertion failed: ",
    "Fatal Python error: ",
];

/// What the line about a failed assertion starts with, after its indentation, in the output of test frameworks.
const ASSERTIONS: [&str; 10] = [
    // pytest marks its explanations with this, and prints them before a summary.
    "E   ",
    // Python's unittest, Node.js and Chai.
    "AssertionError",
    // JUnit.
    "java.lang.AssertionError",
    "org.opentest4j.AssertionFailedError",
    // Go's testing.
    "--- FAIL: ",
    // Jest, RSpec, Bats and other producers of TAP.
    "expect(received)",
    "Failure/Error: ",
    "not ok ",
    // PHPUnit and Hurl.
    "Failed asserting that ",
    "error: Assert ",
];

/// Log messages that indicate that the program needs a feature that WASI does not support. Each is paired with an
/// explanation for the user.
const UNSUPPORTED: [(&str, &str); 4] = [
    ("failed to spawn thread", NO_THREADS),
    ("can't spawn worker thread", NO_THREADS),
    ("can't start new thread", NO_THREADS),
    (
        "in socketpair",
        "WASI has no sockets, which asyncio needs; run the script as a Linux program instead",
    ),
];
const NO_THREADS: &str = "WASI has no threads; run it as a Linux program instead";

/// Removes a terminal's escape sequences from a line.
pub(crate) fn without_colours(line: &str) -> Cow<'_, str> {
    if line.contains('\x1b') { strip_str(line).to_string().into() } else { line.into() }
}

/// The parts of a program's log that are kept for failure messages.
#[derive(Clone, Debug)]
pub(crate) struct LogExcerpt {
    /// The maximum number of recent log lines to keep in `last`.
    quoted: usize,
    last: VecDeque<String>,
    /// The lines of the most recent error message. They are cleared if the program keeps running afterwards.
    cause: Vec<String>,
    state: ParseState,
    /// The first lines about failed assertions, if this is the log of a test.
    assertions: Option<Vec<String>>,
}

/// The kind of multi-line error message, if any, that the next log line may belong to.
#[derive(Default, Clone, Debug)]
enum ParseState {
    #[default]
    Nothing,
    /// A Rust panic. Its source location has been read, and its message comes next.
    Panic,
    /// A Python traceback, whose last line is the exception. Holds the stack frame to quote. This is the frame that
    /// uses an unsupported feature if there is one, and otherwise the innermost frame read so far.
    Traceback(Option<String>),
}

impl Default for LogExcerpt {
    fn default() -> Self {
        Self::quoting(QUOTED)
    }
}

impl LogExcerpt {
    /// Creates an empty excerpt. If no error message is recognised in the log, the excerpt shows the last `lines` lines
    /// instead.
    pub(crate) const fn quoting(lines: usize) -> Self {
        Self {
            quoted: lines,
            last: VecDeque::new(),
            cause: Vec::new(),
            state: ParseState::Nothing,
            assertions: None,
        }
    }

    /// Like [`quoting`](Self::quoting), but also keeps the assertions that a test framework reports.
    #[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), allow(dead_code))]
    pub(crate) fn of_test(lines: usize) -> Self {
        Self { assertions: Some(Vec::new()), ..Self::quoting(lines) }
    }

    /// Returns the first failed assertion in the log of a test.
    #[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), allow(dead_code))]
    pub(crate) fn assertion(&self) -> Option<&str> {
        Some(self.assertions.as_ref()?.first()?.trim_start().trim_start_matches("E   "))
    }

    /// Formats the excerpt for a failure message, in which `subject` names the log. An empty log produces no output.
    pub(crate) fn headed(&self, subject: &str) -> String {
        let (verb, mut lines): (_, Vec<&String>) = match self.cause.is_empty() {
            true => ("ends with", self.last.iter().collect()),
            false => ("says", self.cause.iter().collect()),
        };
        lines.dedup();
        let assertions =
            Vec::from_iter(self.assertions.iter().flatten().filter(|it| !lines.contains(it)));
        let mut text = String::new();
        for (verb, lines) in
            [("says", &assertions), (verb, &lines)].into_iter().filter(|it| !it.1.is_empty())
        {
            text += &format!("\n{subject} {verb}:");
            text.extend(lines.iter().map(|line| format!("\n  {}", line.trim_start())));
        }
        text.extend(lines.iter().find_map(|line| unsupported(line)).map(|it| format!("\n{it}")));
        text
    }

    pub(crate) fn add(&mut self, line: &str) {
        let line = clipped(&without_colours(line));
        // Skip Java stack frames. Only the last few lines are kept, so a long stack trace would displace the exception
        // message.
        if line.is_empty() || line.starts_with("\tat ") {
            return;
        }
        self.state = self.read(&line);
        if let Some(assertions) = self.assertions.as_mut().filter(|it| it.len() < QUOTED)
            && ASSERTIONS.iter().any(|start| line.trim_start().starts_with(start))
        {
            assertions.push(line.clone());
        }
        if self.last.len() == self.quoted {
            self.last.pop_front();
        }
        self.last.push_back(line);
    }

    /// Returns a copy of this excerpt with `line` appended. This is for a final line that the program did not end with
    /// a newline.
    pub(crate) fn with(&self, line: &str) -> Self {
        let mut log = self.clone();
        log.add(line);
        log
    }

    fn read(&mut self, line: &str) -> ParseState {
        match std::mem::take(&mut self.state) {
            ParseState::Traceback(outer) if line.starts_with("  File ") => {
                let outer = outer.filter(|outer| unsupported(outer).is_some());
                ParseState::Traceback(outer.or_else(|| Some(line.into())))
            }
            state @ ParseState::Traceback(_) if line.starts_with(' ') => state,
            ParseState::Traceback(frame) => {
                self.cause = frame.into_iter().chain([line.into()]).collect();
                ParseState::Nothing
            }
            ParseState::Panic if !line.starts_with("note: ") && self.cause.len() < QUOTED => {
                self.cause.push(line.into());
                ParseState::Panic
            }
            _ if line == "Traceback (most recent call last):" => {
                // Skip tracebacks that Python labels "Exception ignored". They come from exceptions in destructors,
                // which do not terminate the program.
                let is_ignored =
                    self.last.back().is_some_and(|it| it.starts_with("Exception ignored"));
                if is_ignored { ParseState::Nothing } else { ParseState::Traceback(None) }
            }
            _ if line.starts_with("thread '") && line.contains(" panicked at ") => {
                self.cause = vec![line.into()];
                ParseState::Panic
            }
            _ if CAUSES.iter().any(|start| line.starts_with(start)) => {
                self.cause = vec![line.into()];
                ParseState::Nothing
            }
            _ => ParseState::Nothing,
        }
    }

    /// Forgets any logged error, because the program has kept running.
    pub(crate) fn clear_error(&mut self) {
        self.cause.clear();
        self.state = ParseState::Nothing;
    }
}

/// Formats the excerpt for a failure message. An empty log produces no output.
impl fmt::Display for LogExcerpt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.headed("its log"))
    }
}

/// Returns advice for the user if a log line shows that the program needs a feature that WASI lacks.
fn unsupported(line: &str) -> Option<&'static str> {
    UNSUPPORTED.iter().find(|(words, _)| line.contains(words)).map(|(_, explanation)| *explanation)
}

/// Truncates a line of program output so that it is short enough to quote, and masks its secrets.
pub(crate) fn clipped(line: &str) -> String {
    truncated(&sim_text::secrets::masked(line))
}

/// Like [`clipped`], for a name that is compared with the scenario, and so must not depend on the environment.
pub(crate) fn truncated(line: &str) -> String {
    const LONGEST: usize = 200;
    match line.char_indices().nth(LONGEST) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(text: &str) -> LogExcerpt {
        let mut log = LogExcerpt::default();
        text.lines().for_each(|line| log.add(line));
        log
    }

    #[test]
    fn the_assertion_of_a_test_is_quoted_before_its_summary() {
        let mut log = LogExcerpt::of_test(1);
        let lines =
            [">   assert not lost", "E   AssertionError: assert not {'a'}", "", "1 failed in 2s"];
        lines.into_iter().for_each(|line| log.add(line));
        assert_eq!(log.assertion(), Some("AssertionError: assert not {'a'}"));
        let expected =
            format!("\nits log says:\n  {}\nits log ends with:\n  {}", lines[1], lines[3]);
        assert_eq!(log.to_string(), expected);
    }

    #[test]
    fn a_rust_panic_is_quoted_without_the_note_on_backtraces() {
        let text = "started\n\nthread 'main' (1) panicked at src/main.rs:7:5:\n\
                    failed to spawn thread: Unsupported\nnote: run with `RUST_BACKTRACE=1`";
        assert_eq!(
            log(text).to_string(),
            format!(
                "\nits log says:\n  thread 'main' (1) panicked at src/main.rs:7:5:\n  \
                 failed to spawn thread: Unsupported\n{NO_THREADS}"
            )
        );
    }

    #[test]
    fn a_go_panic_is_quoted_however_long_its_trace_is() {
        let trace = "main.main()\n\t/src/main.go:9 +0x2\n".repeat(1_000);
        let text = format!("panic: assignment to entry in nil map\n\ngoroutine 1:\n{trace}");
        assert_eq!(
            log(&text).to_string(),
            "\nits log says:\n  panic: assignment to entry in nil map"
        );
    }

    #[test]
    fn a_python_exception_is_quoted_and_not_what_follows_it() {
        let text = "Traceback (most recent call last):
  File \"main.py\", line 3, in <module>
  File \"socket.py\", line 633, in socketpair
    lsock = socket(family, type, proto)
  File \"socket.py\", line 232, in __init__
OSError: [Errno 58] Not supported
Exception ignored in: <function BaseEventLoop.__del__>
Traceback (most recent call last):
  File \"base_events.py\", line 691, in __del__
AttributeError: no attribute '_ssock'
sys:1: RuntimeWarning: coroutine 'main' was never awaited";
        assert_eq!(
            log(text).to_string(),
            "\nits log says:\n  File \"socket.py\", line 633, in socketpair\n  \
             OSError: [Errno 58] Not supported\n\
             WASI has no sockets, which asyncio needs; run the script as a Linux program instead"
        );
    }

    #[test]
    fn a_java_exception_is_quoted_without_its_frames() {
        let text = format!("java.io.EOFException\n{}", "\tat Log.read(Log.java:7)\n".repeat(20));
        assert_eq!(log(&text).to_string(), "\nits log ends with:\n  java.io.EOFException");
    }

    #[test]
    fn without_a_recent_cause_the_last_lines_are_quoted() {
        assert_eq!(log("").to_string(), "");
        let mut log = log("panic: recovered\none\ntwo");
        log.clear_error();
        log.add(&"é".repeat(1_000));
        let long = "é".repeat(200);
        assert_eq!(log.to_string(), format!("\nits log ends with:\n  one\n  two\n  {long}…"));
    }
}
