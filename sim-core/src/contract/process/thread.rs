//! Runs each simulation of a service on a fresh thread.
//!
//! The engine itself uses no threads. However, a service may use thread-local state, such as hash map seeds and random
//! number generators, which would leak from one run into the next. The crate that hosts services therefore installs a
//! hook that starts a new thread for each run.

use std::sync::OnceLock;

/// Runs a closure on a new thread and waits for it to finish.
type ThreadHook = fn(&mut dyn FnMut());

static HOOK: OnceLock<ThreadHook> = OnceLock::new();

/// Installs the hook that gives each run of a service its own thread. `call` should run its argument on a new thread
/// and wait for it to finish. Only the first call to this function has any effect.
pub fn give_threads(call: ThreadHook) {
    // All callers install the same hook, so a repeated call can be ignored.
    let _ = HOOK.set(call);
}

/// Calls `run` on a new thread if a [hook](give_threads) is installed, and on the current thread otherwise.
pub fn on_own_thread(run: &mut dyn FnMut()) {
    match HOOK.get() {
        Some(call) => call(run),
        None => run(),
    }
}
