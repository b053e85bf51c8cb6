//! Small programs that run on tokio and on sim-tokio, and must note the same on both.
//!
//! `cargo test` in this folder runs them on sim-tokio, and in `real/` on the published tokio. Both compare the notes with
//! `notes.txt`, which `BLESS=1 cargo test` in `real/` writes: tokio is right by definition.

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

/// The observations of a program, line by line.
#[derive(Clone, Default)]
pub struct Notes(Arc<Mutex<Vec<String>>>);

impl Notes {
    /// Adds a line.
    pub fn add(&self, line: impl Display) {
        self.0.lock().expect("no program panics in here").push(line.to_string());
    }
}

impl Display for Notes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0
            .lock()
            .expect("no program panics in here")
            .iter()
            .try_for_each(|line| writeln!(f, "  {line}"))
    }
}

type Running = Pin<Box<dyn Future<Output = ()>>>;

/// A program, with the name under which its notes are kept. Those about time and files need no network, so tokio can run
/// them on a paused clock, which makes them exact.
pub struct Program {
    pub name: &'static str,
    pub run: fn(Notes) -> Running,
}

macro_rules! programs {
    ($($module:ident: $($name:ident),+;)+) => {
        /// All of them.
        pub const PROGRAMS: &[Program] = &[$($(Program {
            name: concat!(stringify!($module), "/", stringify!($name)),
            run: |notes| Box::pin($module::$name(notes)),
        }),+),+];
    };
}
programs! {
    files: directories, open_files_outlive_their_names, options, places, wrong_paths, names, holes;
    select: every_form, conditions_and_else, loses_nothing;
    sync: sends_with_a_timeout, guards_know_their_locks;
    tasks: join_sets, ends_and_aborts, local_sets, live_tasks;
    tcp: addresses, ends, errors_of_broken_connections, listeners_that_go, readiness, reads_without_waiting;
    time: intervals_that_were_missed, timeouts, whole_milliseconds;
    udp: peers, refusals;
    unix: pairs;
}

/// The notes that tokio gives.
pub const EXPECTED: &str = include_str!("../notes.txt");
