//! Names the seed whose run kills the process, for example by overflowing its stack.
//!
//! Such a run does not unwind, so only a signal handler can report it. The handler prints one line, and then leaves the
//! signal to its previous owner. That is usually Rust's runtime, which says whether the stack overflowed.

#![expect(unsafe_code, reason = "there is no safe way to handle a fatal signal")]

use std::ffi::c_int;
use std::io::{Cursor, Write as _};
use std::sync::OnceLock;
use std::{mem, ptr};

use crate::process::panics;

const FATAL_SIGNALS: [c_int; 3] = [libc::SIGSEGV, libc::SIGBUS, libc::SIGABRT];

static PREVIOUS_ACTIONS: OnceLock<[(c_int, libc::sigaction); 3]> = OnceLock::new();

pub(crate) fn install_handler() {
    PREVIOUS_ACTIONS.get_or_init(|| {
        FATAL_SIGNALS.map(|signal| {
            // SAFETY: zero bytes are a valid `sigaction`, with the default handler and an empty mask.
            let mut previous: libc::sigaction = unsafe { mem::zeroed() };
            let mut action = previous;
            action.sa_sigaction = on_signal as extern "C" fn(c_int) as usize;
            // Rust's runtime gives each thread a second stack, which is still usable after an overflow.
            action.sa_flags = libc::SA_ONSTACK;
            // SAFETY: both pointers are valid, and the handler neither allocates nor locks.
            unsafe { libc::sigaction(signal, &raw const action, &raw mut previous) };
            (signal, previous)
        })
    });
}

extern "C" fn on_signal(signal: c_int) {
    if let Some(seed) = panics::seed() {
        let mut line = [0; 192];
        let mut cursor = Cursor::new(&mut line[..]);
        let _ = writeln!(
            cursor,
            "\nerror: seed {seed} crashed the process; to run it alone, use SIM_SEED={seed} in a test, or --seed {seed}"
        );
        let length = cursor.position() as usize;
        // SAFETY: `length` is within the buffer.
        unsafe { libc::write(libc::STDERR_FILENO, line.as_ptr().cast(), length) };
    }
    for (signal, action) in PREVIOUS_ACTIONS.get().into_iter().flatten() {
        // SAFETY: the system returned this action for this signal.
        unsafe { libc::sigaction(*signal, action, ptr::null_mut()) };
    }
    // The other signals recur by themselves, when the faulty instruction is executed again.
    if signal == libc::SIGABRT {
        // SAFETY: `raise` may be called from a signal handler.
        unsafe { libc::raise(signal) };
    }
}
