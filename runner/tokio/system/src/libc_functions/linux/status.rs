//! Creates a `std::fs::Metadata`. The type has no constructor, so we call `fs::metadata` and intercept its `statx`
//! call.

use std::cell::Cell;
use std::ffi::{c_int, c_uint};
use std::time::Duration;
use std::{fs, io};

use super::CStrArg;
use super::files::looks_up;

thread_local! {
    /// The fake result that the next intercepted `statx` call on this thread will return. If this is `None`, the call
    /// goes to the real `statx`.
    static NEXT: Cell<Option<libc::statx>> = const { Cell::new(None) };
}

replace! {
    fn statx(base: c_int, path: CStrArg, flags: c_int, mask: c_uint, into: *mut libc::statx) -> c_int {
        // Do not consume the result if `into` is null. The standard library passes null to test whether `statx` is
        // supported.
        let next = if into.is_null() { None } else { NEXT.take() };
        next.map(|status| {
            // SAFETY: statx(2) requires `into` to be writable.
            unsafe { into.write(status) };
            0
        }).or_else(|| looks_up(NAME, base, path))
    }
}

/// Creates metadata for a simulated file, or for a directory if `length` is `None`. `modified` is the time since 1970.
///
/// # Errors
///
/// Returns an error if the current thread is not running simulated code, or if the standard library has stopped using
/// `statx` because a sandbox blocks it.
pub fn metadata(inode: u64, length: Option<u64>, modified: Duration) -> io::Result<fs::Metadata> {
    // SAFETY: `statx` contains only integers, so all zeros is a valid value.
    let mut status: libc::statx = unsafe { std::mem::zeroed() };
    status.stx_mask = libc::STATX_BASIC_STATS | libc::STATX_BTIME;
    status.stx_mode =
        if length.is_some() { libc::S_IFREG | 0o644 } else { libc::S_IFDIR | 0o755 } as u16;
    status.stx_ino = inode;
    status.stx_nlink = 1;
    status.stx_size = length.unwrap_or(0);
    status.stx_blksize = 4096;
    status.stx_blocks = status.stx_size.div_ceil(512);
    status.stx_mtime.tv_sec = modified.as_secs().cast_signed();
    status.stx_mtime.tv_nsec = modified.subsec_nanos();
    [status.stx_atime, status.stx_btime, status.stx_ctime] = [status.stx_mtime; 3];
    NEXT.set(Some(status));
    let metadata = fs::metadata("");
    match NEXT.take() {
        None => metadata,
        Some(_) => {
            Err(io::Error::other("the metadata of simulated files needs the system call statx"))
        }
    }
}
