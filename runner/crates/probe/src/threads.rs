//! What the threads of Linux programs report.

use std::fmt;
use std::str::FromStr;

use serde::Serialize;
use sim_core::{Duration, Time};

/// The decision to pause a thread between two system calls.
///
/// It is anchored to a time and not to a count of all visits, so it keeps its meaning when earlier events are removed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Pause {
    /// The thread's ID.
    pub thread: u32,
    /// The instruction before which it pauses.
    pub site: CodeSite,
    /// The time on the node's monotonic clock from which visits of the site count.
    pub after: Time,
    /// How many of those visits pass before the pause.
    pub skip: u32,
    /// How long the pause lasts.
    pub length: Duration,
}

/// An instruction in an executable or a library, written as `libc.so.6+0x8f2a0`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct CodeSite {
    /// The file's name, without its directory.
    pub file: String,
    /// The position in the file.
    pub offset: u64,
}

impl fmt::Display for CodeSite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}+{:#x}", self.file, self.offset)
    }
}

impl FromStr for CodeSite {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let site = text.rsplit_once("+0x").and_then(|(file, offset)| {
            Some(Self { file: file.into(), offset: u64::from_str_radix(offset, 16).ok()? })
        });
        site.ok_or_else(|| {
            format!("`{text}` is not an instruction; write a file's name and an offset, such as `server+0x11a9`")
        })
    }
}

/// A stopped thread. Walking its stack is slow, so a listener should only ask for what it needs.
pub trait ThreadImage {
    /// The thread ID that the program sees.
    fn id(&self) -> u32;
    /// The thread's name.
    fn name(&self) -> &str;
    /// Formats the most informative frames, innermost first.
    fn brief_stack(&self) -> Vec<String>;
    /// Formats the innermost frame that has a name and does not belong to a standard library.
    fn caller(&self) -> Option<String>;
}

/// A line of a program's source code.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[non_exhaustive]
pub struct SourceLine {
    /// The function that contains it.
    pub function: String,
    /// The file's name, without its directory.
    pub file: String,
    /// The line's number.
    pub line: u32,
}

impl SourceLine {
    /// Creates a line from its parts.
    #[must_use]
    pub const fn new(function: String, file: String, line: u32) -> Self {
        Self { function, file, line }
    }
}

/// A system call that has returned or begun to wait.
pub struct SystemCall {
    /// Its name.
    pub name: String,
    /// The path of the file on which it works.
    pub file: Option<String>,
    /// The offsets that it has read or written, if it names a position.
    pub bytes: Option<std::ops::Range<u64>>,
    /// Whether the thread now waits.
    pub blocks: bool,
    /// Whether the thread has been waiting.
    pub was_blocked: bool,
}
