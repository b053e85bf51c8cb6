//! Replacements for the C library functions that generate random bytes.

use std::ffi::{c_int, c_void};

use super::original::original;
use crate::{seeded, with_system};

/// Fills a buffer with simulated random bytes. Returns `false` if the call should go to the real system.
///
/// # Safety
/// `into` must be valid for writes of `length` bytes, which need not be initialised.
pub(super) unsafe fn fill(into: *mut c_void, length: usize) -> bool {
    let into = into.cast::<u8>();
    let mut filled = 0;
    // If the buffer is empty, no random bytes are drawn. Libraries pass an empty buffer to test whether the call is
    // supported, and this must not advance the simulated generator.
    while filled < length {
        let bytes = with_system(|system| system.random()).or_else(seeded::next_bytes);
        let Some(bytes) = bytes else { return false };
        let count = bytes.len().min(length - filled);
        // SAFETY: `filled < length`, so the pointer stays within the buffer.
        let place = unsafe { into.add(filled) };
        // SAFETY: both ranges are valid for `count` bytes, and cannot overlap because `bytes` is a local variable.
        unsafe { place.copy_from_nonoverlapping(bytes.as_ptr(), count) };
        filled += count;
    }
    length > 0
}

/// Intercepts `getentropy(3)` to return simulated random bytes.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn getentropy(into: *mut c_void, length: usize) -> c_int {
    // SAFETY: getentropy(3) requires a buffer of this length.
    if unsafe { fill(into, length) } {
        return 0;
    }
    original!(getentropy(into: *mut c_void, length: usize) -> c_int)
}

#[cfg(target_os = "linux")]
pub(super) mod linux {
    use std::ffi::{c_uint, c_void};

    use super::{fill, original};

    /// Intercepts `getrandom(2)` to return simulated random bytes.
    #[unsafe(no_mangle)]
    pub(in super::super) unsafe extern "C" fn getrandom(
        into: *mut c_void,
        length: usize,
        flags: c_uint,
    ) -> isize {
        // SAFETY: getrandom(2) requires a buffer of this length.
        if unsafe { fill(into, length) } {
            return length as isize;
        }
        original!(getrandom(into: *mut c_void, length: usize, flags: c_uint) -> isize)
    }
}

#[cfg(target_os = "macos")]
pub(super) mod macos {
    use std::ffi::c_void;

    use super::{fill, original};

    /// Intercepts CommonCrypto's `CCRandomGenerateBytes`, which the standard library uses to seed hash maps.
    #[unsafe(no_mangle)]
    #[expect(non_snake_case, reason = "the name must match the C function")]
    pub(in super::super) unsafe extern "C" fn CCRandomGenerateBytes(
        into: *mut c_void,
        length: usize,
    ) -> i32 {
        // SAFETY: `CommonRandom.h` requires a buffer of this length.
        if unsafe { fill(into, length) } {
            return 0;
        }
        original!(CCRandomGenerateBytes(into: *mut c_void, length: usize) -> i32)
    }
}
