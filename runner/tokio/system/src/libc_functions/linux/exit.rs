//! Intercepts the functions that terminate the process.

use std::ffi::c_int;

use crate::libc_functions::original::original;
use crate::{FatalCall, with_system};

pub(super) fn link() {
    std::hint::black_box([exit as *const (), abort as *const ()]);
}

/// Redirects `std::process::exit` to the handler, where that is possible and the user has not opted out.
pub(crate) fn patch_std_exit() {
    #[cfg(all(target_arch = "x86_64", panic = "unwind"))]
    {
        static REDIRECTED: std::sync::Once = std::sync::Once::new();
        REDIRECTED.call_once(standard::redirect);
    }
}

/// Replaces exit(3), so that the call is reported before the process exits.
#[unsafe(no_mangle)]
extern "C" fn exit(code: c_int) -> ! {
    report(FatalCall::Exit(code));
    original!(exit(code: c_int) -> !)
}

/// Replaces abort(3), so that the call is reported before the process aborts.
#[unsafe(no_mangle)]
extern "C" fn abort() -> ! {
    report(FatalCall::Abort);
    original!(abort() -> !)
}

fn report(call: FatalCall) {
    with_system(|system| system.is_simulating().then(|| system.fail(call)));
}

/// Replaces `std::process::exit`.
///
/// It is not enough to intercept libc's `exit`, because that function must not unwind. Also, by the time it is called,
/// the standard library has marked the current thread as exiting, so the next thread that tried to exit would block
/// forever. The symbol for `std::process::exit` cannot be overridden, so this module overwrites the function's first
/// instruction with a jump to a replacement that has the same signature.
#[cfg(all(target_arch = "x86_64", panic = "unwind"))]
mod standard {
    use std::sync::atomic::{AtomicU64, Ordering};
    use std::sync::{Mutex, PoisonError};

    use libc::{PROT_EXEC, PROT_READ, PROT_WRITE};

    const PAGE: usize = 4096;
    /// The opcode of the `jmp` instruction. Its operand is a 32-bit offset, relative to the end of the instruction.
    const JUMP: u8 = 0xe9;
    const JUMP_LENGTH: usize = 5;

    /// The first eight bytes of `std::process::exit`, while they are overwritten.
    static ORIGINAL: Mutex<Option<u64>> = Mutex::new(None);

    fn address(function: fn(i32) -> !) -> usize {
        std::hint::black_box(function) as usize
    }

    /// Patches `std::process::exit` so that it jumps to `replacement`. If patching fails, or if link-time optimisation
    /// has inlined the function, calls to it reach libc's `exit` and are reported as fatal.
    pub(super) fn redirect() {
        if std::env::var_os("SIM_NO_EXIT_PATCH").is_some() {
            return;
        }
        let distance = address(replacement).wrapping_sub(address(std::process::exit) + JUMP_LENGTH);
        let Ok(distance) = i32::try_from(distance.cast_signed()) else { return };
        let [a, b, c, d] = distance.to_le_bytes();
        let mut original = ORIGINAL.lock().unwrap_or_else(PoisonError::into_inner);
        *original = swap_code(u64::from_le_bytes([JUMP, a, b, c, d, 0, 0, 0]));
    }

    /// Replaces the first eight bytes of `std::process::exit` in one store, and returns the previous ones.
    fn swap_code(code: u64) -> Option<u64> {
        let start = address(std::process::exit);
        // SAFETY: the page stays readable and executable, so other threads can keep running in it.
        let protect =
            |access| unsafe { libc::mprotect((start - start % PAGE) as *mut _, PAGE, access) == 0 };
        if !start.is_multiple_of(8) || !protect(PROT_READ | PROT_EXEC | PROT_WRITE) {
            return None;
        }
        // SAFETY: the address is aligned and writable. The function contains two calls, so it is longer than eight
        // bytes. If another thread is executing the original code right now, it is already terminating the process.
        let previous =
            unsafe { AtomicU64::from_ptr(start as *mut u64) }.swap(code, Ordering::SeqCst);
        protect(PROT_READ | PROT_EXEC);
        Some(previous)
    }

    fn replacement(code: i32) -> ! {
        if let Some(system) = crate::SYSTEM.get().filter(|system| system.is_simulating()) {
            system.exit(code);
            super::exit(code)
        }
        // Only the original function can flush standard output without waiting for its lock.
        let original = ORIGINAL.lock().unwrap_or_else(PoisonError::into_inner);
        let is_restored = original.and_then(swap_code).is_some();
        drop(original);
        if is_restored { std::process::exit(code) } else { super::exit(code) }
    }
}
