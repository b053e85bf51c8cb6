//! Handles termination signals.
//!
//! On the first signal (Ctrl-C, SIGTERM or SIGHUP), a sweep or search stops and reports its partial results. On a
//! second signal, the process exits immediately. In both cases, it lists any seeds that have been running for a long
//! time. A command that has no partial results, such as a replay, exits on the first signal. Unless it is writing
//! results, the process always exits within `EXIT_DEADLINE`.

use std::io::{self, Write as _};
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, Once, OnceLock, PoisonError};
use std::thread;

use sim_core::Duration;
use sim_text::{files, host};

use crate::process::stopwatch::{Stopwatch, in_seconds, real};

/// Set when a signal asks the sweep to end.
static STOP: AtomicBool = AtomicBool::new(false);

/// The exit code for the received signal: 128 plus its number.
static CODE: AtomicU8 = AtomicU8::new(INTERRUPTED);

/// A description of the seeds that have been running for a long time, which is shown to the user if the process is
/// interrupted.
static SLOW_SEEDS: Mutex<String> = Mutex::new(String::new());

/// The description and start time of the current task, if that task has no partial results to report. While this is
/// set, the process exits on the first signal.
static WITHOUT_RESULT: Mutex<Option<(String, Stopwatch)>> = Mutex::new(None);

/// Set while the command is writing its results.
static IS_WRITING: AtomicBool = AtomicBool::new(false);

/// How long an interrupted command waits for running seeds before writing its results.
pub const GRACE: Duration = Duration::from_secs(3);

/// How long after a signal a seed may still run again for the results. It is later than [`GRACE`], so that one slow seed
/// does not cost the short failures their recordings.
const RERUN_DEADLINE: Duration = Duration::from_millis(3_500);

/// The time within which the process must exit after a signal. It is shorter than the time that CI runners and
/// container runtimes wait before killing a process. It may only be exceeded while results are being written.
const EXIT_DEADLINE: Duration = Duration::from_millis(4_500);

/// How long to wait after a signal before telling the user why the process has not exited yet.
const EXPLAIN_AFTER: Duration = Duration::from_secs(2);

/// The exit code after Ctrl-C.
pub(crate) const INTERRUPTED: u8 = 130;

/// The exit code after SIGHUP.
const HUNG_UP: u8 = 129;

/// Installs signal handlers that set a flag instead of terminating the process, and returns that flag.
pub fn install_handlers() -> &'static AtomicBool {
    static LISTENS: Once = Once::new();
    // If a handler is already installed, leave it in place.
    LISTENS.call_once(|| drop(system::listen()));
    &STOP
}

/// Makes the process exit immediately on the first signal, until the returned guard is dropped. Use this for tasks that
/// have no partial results to report. `work` describes the task in the exit message, for example `replay of seed 3`.
pub fn exit_on_signal(work: String) -> ExitOnSignalGuard {
    *WITHOUT_RESULT.lock().unwrap_or_else(PoisonError::into_inner) =
        Some((work, Stopwatch::start()));
    install_handlers();
    ExitOnSignalGuard
}

/// While this guard exists, the first signal exits the process.
#[must_use = "signals only exit immediately until the guard is dropped"]
pub struct ExitOnSignalGuard;

impl Drop for ExitOnSignalGuard {
    fn drop(&mut self) {
        *WITHOUT_RESULT.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

/// Runs the search `work` on a separate thread. A search only checks for signals between runs, so it may be slow to
/// stop. If it has not finished within [`GRACE`] of a signal, this function calls `leave` to print any partial result,
/// and then exits the process.
pub fn run_interruptibly<T: Send>(
    search: &str,
    work: impl FnOnce() -> T + Send,
    leave: impl FnOnce() -> anyhow::Result<bool>,
) -> T {
    let (clock, mut leave) = (Stopwatch::start(), Some(leave));
    let done = thread::scope(|threads| {
        let (over, is_over) = mpsc::channel::<()>();
        let work = host::spawn(threads, "search", move || {
            let _over = over;
            work()
        });
        let mut interrupted_at = None;
        while is_over.recv_timeout(real(TICK)) == Err(RecvTimeoutError::Timeout) {
            let now = clock.elapsed();
            set_slow_seeds(format!("{search}, for {}", in_seconds(now)));
            if !STOP.load(Ordering::Relaxed) {
                continue;
            }
            let since: Duration = *interrupted_at.get_or_insert(now);
            if now >= since.saturating_add(GRACE)
                && let Some(leave) = leave.take()
            {
                let _writes = begin_writing_results();
                match leave() {
                    Ok(true) => {}
                    Ok(false) => report_interrupted(search, clock),
                    Err(error) => drop(writeln!(io::stderr(), "error: {error:#}")),
                }
                exit(exit_code());
            }
        }
        work.join()
    });
    set_slow_seeds(String::new());
    done.unwrap_or_else(|panic| resume_unwind(panic))
}

/// Tells the user that the process was interrupted before it had a result, and what it was doing at the time.
fn report_interrupted(work: &str, since: Stopwatch) {
    let since = in_seconds(since.elapsed());
    let _ = writeln!(io::stderr(), "INTERRUPTED: no result; still running: {work}, for {since}");
}

/// How often to poll for a signal during a search.
const TICK: Duration = Duration::from_millis(100);

/// Removes any partially written files and exits the process.
pub fn exit(code: u8) -> ! {
    files::remove_unfinished();
    std::process::exit(i32::from(code))
}

/// Marks the command as writing its results, until the guard is dropped. Only a second signal can interrupt this,
/// so the caller must neither run a seed nor wait for another command meanwhile.
pub fn begin_writing_results() -> DeferExitGuard {
    IS_WRITING.store(true, Ordering::Relaxed);
    DeferExitGuard
}

/// Suspends the exit deadline while results are being written.
#[must_use = "the exit deadline is only suspended until the guard is dropped"]
pub struct DeferExitGuard;

impl Drop for DeferExitGuard {
    fn drop(&mut self) {
        IS_WRITING.store(false, Ordering::Relaxed);
    }
}

/// Whether a signal has left no more time to run a seed again.
pub(crate) fn is_late() -> bool {
    STOP.load(Ordering::Relaxed)
        && FIRST.get().is_some_and(|first| first.elapsed() >= RERUN_DEADLINE)
}

/// The exit code for an interrupted sweep.
pub fn exit_code() -> u8 {
    CODE.load(Ordering::Relaxed)
}

/// Sets the description of the long-running seeds, such as `seed 3, 24s elapsed`. An empty string means that there are
/// none.
pub fn set_slow_seeds(seeds: String) {
    *SLOW_SEEDS.lock().unwrap_or_else(PoisonError::into_inner) = seeds;
}

/// When the first signal was received.
static FIRST: OnceLock<Stopwatch> = OnceLock::new();

/// Signals that arrive within this interval are treated as a single signal. This is needed because the `timeout`
/// command sends its signal twice: to the process, and to its process group.
const DEBOUNCE: Duration = Duration::from_millis(200);

/// Handles a signal that asks this process to end.
fn on_signal(code: u8) {
    let first = *FIRST.get_or_init(Stopwatch::start);
    if STOP.swap(true, Ordering::Relaxed) {
        // A second signal normally forces an immediate exit. Ignore a repeated SIGHUP, however, because both the shell
        // and the kernel send one when a terminal closes.
        if code == HUNG_UP || first.elapsed() < DEBOUNCE {
            return;
        }
        let slow_seeds = slow_seeds(|seeds| format!("; still running: {seeds}"));
        let _ = writeln!(
            io::stderr(),
            "INTERRUPTED: stopped immediately by a second signal, with no result{slow_seeds}"
        );
        exit(code);
    }
    CODE.store(code, Ordering::Relaxed);
    if let Some((work, since)) = &*WITHOUT_RESULT.lock().unwrap_or_else(PoisonError::into_inner) {
        report_interrupted(work, *since);
        exit(code);
    }
    // Ignore a failure to start this thread. The signal still stops the work, but the exit deadline is not enforced and
    // no message explains a slow exit.
    let _ = thread::Builder::new().name("explain-wait".into()).spawn(enforce_deadline);
}

/// Tells the user what the process is waiting for if it is slow to exit after a signal, and forces it to exit at
/// `EXIT_DEADLINE`.
#[expect(clippy::disallowed_methods, reason = "the deadline is in wall-clock time")]
fn enforce_deadline() {
    thread::sleep(real(EXPLAIN_AFTER));
    let waits_for = slow_seeds(|seeds| format!(" ({seeds})"));
    let _ = writeln!(
        io::stderr(),
        "INTERRUPTED: waiting for running seeds{waits_for}; interrupt again to stop immediately, with \
         no result"
    );
    thread::sleep(real(Duration::from_nanos(EXIT_DEADLINE.as_nanos() - EXPLAIN_AFTER.as_nanos())));
    if !IS_WRITING.load(Ordering::Relaxed) {
        let slow_seeds = slow_seeds(|seeds| format!("; still running: {seeds}"));
        let _ = writeln!(io::stderr(), "INTERRUPTED: no result{slow_seeds}");
        exit(exit_code());
    }
}

/// Formats the long-running seeds with `describe`, or returns an empty string if there are none.
fn slow_seeds(describe: impl FnOnce(&str) -> String) -> String {
    let seeds = SLOW_SEEDS.lock().unwrap_or_else(PoisonError::into_inner);
    if seeds.is_empty() { String::new() } else { describe(&seeds) }
}

pub use system::report_file_size_limit_as_error;

#[cfg(unix)]
mod system {
    use std::io;
    use std::sync::Arc;
    use std::thread;

    use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
    use signal_hook::iterator::Signals;

    pub(crate) fn listen() -> io::Result<()> {
        let mut signals = Signals::new([SIGINT, SIGTERM])?;
        if !outlives_its_terminal() {
            signals.add_signal(SIGHUP)?;
        }
        let wait = move || {
            for signal in signals.forever() {
                super::on_signal(128 + u8::try_from(signal).unwrap_or(0));
            }
        };
        thread::Builder::new().name("signals".into()).spawn(wait).map(drop)
    }

    /// Whether SIGHUP is ignored, as it is under `nohup`.
    #[cfg(target_os = "linux")]
    fn outlives_its_terminal() -> bool {
        // `SigIgn` is a hexadecimal mask in which bit 0 is signal 1. See proc_pid_status(5).
        let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
        let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
        let ignored = ignored.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
        ignored.is_some_and(|mask| mask >> (SIGHUP - 1) & 1 == 1)
    }

    /// Guesses whether the process runs under `nohup`, which redirects standard error away from the terminal.
    #[cfg(not(target_os = "linux"))]
    fn outlives_its_terminal() -> bool {
        !io::IsTerminal::is_terminal(&io::stderr())
    }

    /// Makes a write that exceeds `ulimit -f` return an error, instead of killing the process in the middle of a file.
    pub fn report_file_size_limit_as_error() {
        // `SIGXFSZ` has this number on every Unix that Rust supports. If registration fails, the default action
        // applies.
        const FILE_TOO_LARGE: i32 = 25;
        let _ = signal_hook::flag::register(FILE_TOO_LARGE, Arc::default());
    }
}

/// A stub for WebAssembly, which has no signals.
#[cfg(target_family = "wasm")]
mod system {
    pub(crate) fn listen() -> std::io::Result<()> {
        Err(std::io::ErrorKind::Unsupported.into())
    }

    /// Does nothing, because this platform has no signal for a file that is too large.
    pub const fn report_file_size_limit_as_error() {}
}

#[cfg(not(any(unix, target_family = "wasm")))]
mod system {
    pub(crate) fn listen() -> Result<(), ctrlc::Error> {
        ctrlc::set_handler(|| super::on_signal(super::INTERRUPTED))
    }

    /// Does nothing, because this platform has no signal for a file that is too large.
    pub const fn report_file_size_limit_as_error() {}
}
