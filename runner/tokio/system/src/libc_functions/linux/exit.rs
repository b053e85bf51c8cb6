//! Intercepts the functions that terminate the process.

use std::ffi::c_int;

use crate::libc_functions::original::original;
use crate::{FatalCall, with_system};

pub(super) fn link() {
    std::hint::black_box([exit as *const (), abort as *const ()]);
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
    use std::io::Write as _;

    use libc::{PROT_EXEC, PROT_READ, PROT_WRITE};

    const PAGE: usize = 4096;
    /// The opcode of the `jmp` instruction. Its operand is a 32-bit offset, relative to the end of the instruction.
    const JUMP: u8 = 0xe9;
    const JUMP_LENGTH: usize = 5;

    /// Patches `std::process::exit` so that it jumps to `replacement`. If patching fails, or if link-time optimisation
    /// has inlined the function, calls to it reach libc's `exit` and are reported as fatal.
    pub(super) fn redirect() {
        let functions: [fn(i32) -> !; 2] = [std::process::exit, replacement];
        let [from, to] = std::hint::black_box(functions).map(|function| function as usize);
        let Ok(distance) = i32::try_from(to.wrapping_sub(from + JUMP_LENGTH).cast_signed()) else {
            return;
        };
        let [a, b, c, d] = distance.to_le_bytes();
        let protect = |access| {
            // SAFETY: the pages stay readable and executable, so other threads can keep running in them.
            unsafe {
                libc::mprotect((from - from % PAGE) as *mut _, from % PAGE + JUMP_LENGTH, access)
                    == 0
            }
        };
        if protect(PROT_READ | PROT_EXEC | PROT_WRITE) {
            // SAFETY: `std::process::exit` contains two calls, so its code is longer than the jump that overwrites it.
            // If another thread is executing that code right now, it is already terminating the process.
            unsafe { (from as *mut [u8; JUMP_LENGTH]).write_volatile([JUMP, a, b, c, d]) };
            protect(PROT_READ | PROT_EXEC);
        }
    }

    fn replacement(code: i32) -> ! {
        match crate::SYSTEM.get().filter(|system| system.is_simulating()) {
            Some(system) => system.exit(code),
            None => drop(std::io::stdout().flush()),
        }
        super::exit(code)
    }
}
