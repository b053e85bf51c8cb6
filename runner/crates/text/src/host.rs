//! Failures of the machine that `sim` runs on, such as a limit on its memory or a file that cannot be read.
//!
//! They say nothing about the system under test, and every later seed would meet them too. So no guest sees one, and none
//! becomes the result of a run: the first one ends the process.

use std::fmt;
use std::io::{self, ErrorKind, Write as _};
use std::sync::Mutex;
use std::thread::{Builder, Scope, ScopedJoinHandle};

use crate::files;
use crate::words::{WIDTH, wrapped};

/// The exit code of an inconclusive result.
const EXIT_CODE: i32 = 3;
/// `ENFILE` and `EMFILE`, for which the standard library has no kind of error. Linux and macOS share these numbers.
const TOO_MANY_OPEN_FILES: [i32; 2] = [23, 24];

/// Something that the host could not do, and what the user can change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HostFailure {
    problem: String,
    remedy: &'static str,
}

impl HostFailure {
    /// Creates a failure whose remedy is known.
    #[must_use]
    pub fn new(problem: impl Into<String>, remedy: &'static str) -> Self {
        Self { problem: problem.into(), remedy }
    }

    /// Describes the `error` of an `action` such as `start a thread`, and names the resource that has run out.
    #[must_use]
    pub fn of(action: impl fmt::Display, error: impl Into<io::Error>) -> Self {
        let error = error.into();
        let remedy = match error.kind() {
            _ if cfg!(unix)
                && error.raw_os_error().is_some_and(|it| TOO_MANY_OPEN_FILES.contains(&it)) =>
            {
                "raise the limit on open files (`ulimit -Hn`), or use fewer --jobs"
            }
            ErrorKind::WouldBlock => {
                "raise the limit on processes and threads (`ulimit -Hu`, or `--pids-limit` in Docker), or use fewer --jobs"
            }
            ErrorKind::OutOfMemory => {
                "remove the limit on address space (`ulimit -v` and `-d`), because runtimes reserve far more than they use; \
                 without one, check `vm.overcommit_memory` and `vm.max_map_count`"
            }
            ErrorKind::PermissionDenied => {
                "give this user permission, for example with `chmod -R a+rX`"
            }
            ErrorKind::FileTooLarge => {
                "raise the limit on the size of a file (`ulimit -f`), which also applies to shared memory"
            }
            ErrorKind::NotFound | ErrorKind::UnexpectedEof => {
                "do not change or rebuild a program's files while `sim` is running"
            }
            _ => "correct this error on the machine, and run the command again",
        };
        Self::new(format!("`sim` cannot {action}: {error}"), remedy)
    }

    /// Prints the failure, and ends the process without a result.
    pub fn exit(&self) -> ! {
        // Several threads usually fail together. The lock is never released, so only the first one reports.
        static REPORTING: Mutex<()> = Mutex::new(());
        let _reporting = REPORTING.lock();
        let Self { problem, remedy } = self;
        let lines =
            [format!("INCONCLUSIVE: the host failed: {problem}"), format!("help: {remedy}")];
        let text = lines.map(|line| wrapped(&line, WIDTH).join("\n")).join("\n");
        let _ = writeln!(io::stderr(), "{text}");
        files::remove_unfinished();
        std::process::exit(EXIT_CODE)
    }
}

/// Formats the failure as `problem; remedy`.
impl fmt::Display for HostFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.problem, self.remedy)
    }
}

/// Starts a thread, or ends the process if the host refuses.
pub fn spawn<'scope, T: Send + 'scope>(
    scope: &'scope Scope<'scope, '_>,
    name: impl Into<String>,
    work: impl FnOnce() -> T + Send + 'scope,
) -> ScopedJoinHandle<'scope, T> {
    let spawned = Builder::new().name(name.into()).spawn_scoped(scope, work);
    spawned.unwrap_or_else(|error| HostFailure::of("start a thread", error).exit())
}
