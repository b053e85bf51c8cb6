//! Random bytes.

use std::ffi::{c_int, c_void};

use super::original::original;
use crate::ask;

/// Fills a buffer; returns whether the simulation did.
///
/// # Safety
/// So many bytes can be written there. They need not be initialised.
pub(super) unsafe fn fill(into: *mut c_void, length: usize) -> bool {
    let into = into.cast::<u8>();
    let mut filled = 0;
    // Libraries ask for no bytes to learn whether the function works, and that draws none.
    while filled < length {
        let Some(bytes) = ask(|system| system.random()) else { return false };
        let count = bytes.len().min(length - filled);
        // SAFETY: the place is within the buffer, by the condition of the loop.
        let place = unsafe { into.add(filled) };
        // SAFETY: `count` bytes fit there, and are a part of `bytes`, which is a variable of its own.
        unsafe { place.copy_from_nonoverlapping(bytes.as_ptr(), count) };
        filled += count;
    }
    length > 0
}

/// getentropy(3)
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn getentropy(into: *mut c_void, length: usize) -> c_int {
    // SAFETY: getentropy(3) wants a buffer of this length.
    if unsafe { fill(into, length) } {
        return 0;
    }
    original!(getentropy(into: *mut c_void, length: usize) -> c_int)
}

#[cfg(target_os = "linux")]
pub(super) mod linux {
    use std::ffi::{c_uint, c_void};

    use super::{fill, original};

    /// getrandom(2)
    #[unsafe(no_mangle)]
    pub(in super::super) unsafe extern "C" fn getrandom(
        into: *mut c_void,
        length: usize,
        flags: c_uint,
    ) -> isize {
        // SAFETY: getrandom(2) wants a buffer of this length.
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

    /// `CCRandomGenerateBytes` of CommonCrypto, by which the standard library draws the keys of hash maps.
    #[unsafe(no_mangle)]
    #[expect(non_snake_case, reason = "its name")]
    pub(in super::super) unsafe extern "C" fn CCRandomGenerateBytes(
        into: *mut c_void,
        length: usize,
    ) -> i32 {
        // SAFETY: `CommonRandom.h` wants a buffer of this length.
        if unsafe { fill(into, length) } {
            return 0;
        }
        original!(CCRandomGenerateBytes(into: *mut c_void, length: usize) -> i32)
    }
}
