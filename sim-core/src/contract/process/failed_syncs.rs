//! Decides what a panic means after a sync has failed.
//!
//! Stopping is the safe answer to a failed sync, and `expect` is the shortest way to stop. But only a panic of the main
//! future ends a real process. After that of another task, the process would go on without it.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use super::Program;
use super::host::HostEnvironment;
use super::shared::SharedState;
use super::tasks::Executor;

/// Runs the tasks of a process that has had a failed sync, for one step.
#[cold]
pub(super) fn run_tasks<A: Program>(tasks: &mut Executor, shared: &SharedState<A>) {
    let mut main_has_error = false;
    let mut after_poll = |tasks: &Executor| {
        let has_error = std::mem::take(&mut shared.syncs.borrow_mut().has_returned_error);
        main_has_error |= has_error && tasks.has_polled_main();
        shared.has_halted()
    };
    let run = AssertUnwindSafe(|| tasks.run(&shared.commands, &mut after_poll));
    let Err(panic) = catch_unwind(run) else { return };
    after_poll(tasks);
    let text = panic.downcast_ref::<String>().map(String::as_str);
    // The engine stops a run with payloads of its own.
    let Some(text) = text.or_else(|| panic.downcast_ref::<&str>().copied()) else {
        resume_unwind(panic)
    };
    if !(main_has_error && tasks.has_polled_main()) {
        resume_unwind(Box::new(format!(
            "{text} (a sync had failed; to stop on purpose, let the main future return the error, \
             and pass it to `exit_with_error`)"
        )));
    }
    if let Some(note) = HostEnvironment::current().and_then(|host| host.note) {
        note(format_args!("the process exits, because its main future panics: {text}"));
    }
    shared.cx().halt_on_disk_error();
}
