//! Small programs that must produce the same output on tokio and on sim-tokio.
//!
//! Run `cargo test` in this folder to test the programs on sim-tokio, or in `real/` to test them on the real tokio. In
//! both cases, the output is compared with `notes.txt`. That file holds the real tokio's output; to regenerate it, run
//! `BLESS=1 cargo test` in `real/`.

mod files;
mod select;
mod sync;
mod tasks;
mod tcp;
mod time;
mod udp;
mod unix;

use std::fmt::{self, Display};
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex};

/// Collects the lines of output that a conformance program produces.
#[derive(Clone, Default)]
pub struct OutputLog(Arc<Mutex<Vec<String>>>);

impl OutputLog {
    /// Appends a line to the output.
    pub fn add(&self, line: impl Display) {
        self.0.lock().expect("the lock is not poisoned").push(line.to_string());
    }
}

impl Display for OutputLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0
            .lock()
            .expect("the lock is not poisoned")
            .iter()
            .try_for_each(|line| writeln!(f, "  {line}"))
    }
}

type BoxedFuture = Pin<Box<dyn Future<Output = ()>>>;

/// A named test program. Programs that do not use the network run on tokio with a paused clock, so their timing is
/// exact.
pub struct ConformanceProgram {
    pub name: &'static str,
    pub run: fn(OutputLog) -> BoxedFuture,
}

macro_rules! programs {
    ($($module:ident: $($name:ident),+;)+) => {
        /// All conformance programs.
        pub const PROGRAMS: &[ConformanceProgram] = &[$($(ConformanceProgram {
            name: concat!(stringify!($module), "/", stringify!($name)),
            run: |notes| Box::pin($module::$name(notes)),
        }),+),+];
    };
}
programs! {
    files: directories, open_files_outlive_their_names, options, places, wrong_paths, names, holes;
    select: every_form, conditional_compilation, conditions_and_else, loses_nothing;
    sync: sends_with_a_timeout, guards_know_their_locks;
    tasks: join_sets, ends_and_aborts, local_sets, live_tasks;
    tcp: addresses, ends, errors_of_broken_connections, listeners_that_go, readiness, reads_without_waiting;
    time: intervals_that_were_missed, timeouts, whole_milliseconds, the_deadline_of_an_interval;
    udp: peers, refusals;
    unix: pairs;
}

/// The recorded output of all conformance programs when they run on the real tokio.
pub const EXPECTED: &str = include_str!("../notes.txt");
