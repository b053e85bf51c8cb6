//! Intercepts the libc functions that access real files or write to standard output.

use std::ffi::{c_int, c_uint, c_void};
use std::path::{Path, PathBuf};
use std::{ptr, slice};

use libc::{AT_FDCWD, FILE, iovec, mode_t, off_t, off64_t};

use super::{CStrArg, failure, refusal};
use crate::{SimulationEscape, with_system};

replace! {
    fn open | open64(path: CStrArg, flags: c_int, mode: mode_t) -> c_int { opens(NAME, path.path(), flags) }
    fn openat | openat64(base: c_int, path: CStrArg, flags: c_int, mode: mode_t) -> c_int {
        opens(NAME, &resolve(base, path), flags)
    }
    fn fopen | fopen64(path: CStrArg, mode: CStrArg) -> *mut FILE {
        let flags = match mode.bytes() {
            mode if mode.contains(&b'+') => libc::O_RDWR,
            [b'r', ..] => libc::O_RDONLY,
            _ => libc::O_WRONLY,
        };
        opens(NAME, path.path(), flags).map(|_| ptr::null_mut())
    }
    fn creat | creat64 | mkdir | chmod(path: CStrArg, mode: mode_t) -> c_int { changes(NAME, AT_FDCWD, path) }
    fn unlink | rmdir | remove | mkstemp | mkstemp64(path: CStrArg) -> c_int { changes(NAME, AT_FDCWD, path) }
    fn truncate(path: CStrArg, length: off_t) -> c_int { changes(NAME, AT_FDCWD, path) }
    fn truncate64(path: CStrArg, length: off64_t) -> c_int { changes(NAME, AT_FDCWD, path) }
    fn mkdirat(base: c_int, path: CStrArg, mode: mode_t) -> c_int { changes(NAME, base, path) }
    fn unlinkat(base: c_int, path: CStrArg, flags: c_int) -> c_int { changes(NAME, base, path) }
    fn symlink(target: CStrArg, path: CStrArg) -> c_int { changes(NAME, AT_FDCWD, path) }
    fn symlinkat(target: CStrArg, base: c_int, path: CStrArg) -> c_int { changes(NAME, base, path) }
    fn linkat(old_base: c_int, old: CStrArg, base: c_int, new: CStrArg, flags: c_int) -> c_int {
        changes(NAME, base, new)
    }
    fn rename(old: CStrArg, new: CStrArg) -> c_int {
        changes(NAME, AT_FDCWD, old).or_else(|| changes(NAME, AT_FDCWD, new))
    }
    fn renameat(old_base: c_int, old: CStrArg, base: c_int, new: CStrArg) -> c_int {
        changes(NAME, old_base, old).or_else(|| changes(NAME, base, new))
    }
    fn renameat2(old_base: c_int, old: CStrArg, base: c_int, new: CStrArg, flags: c_uint) -> c_int {
        changes(NAME, old_base, old).or_else(|| changes(NAME, base, new))
    }

    fn access(path: CStrArg, mode: c_int) -> c_int { looks_up(NAME, AT_FDCWD, path) }
    fn faccessat(base: c_int, path: CStrArg, mode: c_int, flags: c_int) -> c_int { looks_up(NAME, base, path) }
    fn opendir(path: CStrArg) -> *mut libc::DIR { looks_up(NAME, AT_FDCWD, path).map(|_| ptr::null_mut()) }
    fn fsync | fdatasync | syncfs(file: c_int) -> c_int {
        path_of(file).and_then(|path| refusal(NAME, SimulationEscape::Sync(&path)))
    }

    // Intercept writes as well as `open`, because a file may have been opened before the node started, or through a
    // direct system call that bypassed libc.
    fn ftruncate(file: c_int, length: off_t) -> c_int { writes(NAME, file).map(|_| -1) }
    fn ftruncate64(file: c_int, length: off64_t) -> c_int { writes(NAME, file).map(|_| -1) }
    fn pwrite(file: c_int, bytes: *const c_void, length: usize, at: off_t) -> isize { writes(NAME, file) }
    fn pwrite64(file: c_int, bytes: *const c_void, length: usize, at: off64_t) -> isize { writes(NAME, file) }
    fn write(file: c_int, bytes: *const c_void, length: usize) -> isize {
        let buffer = iovec { iov_base: bytes.cast_mut(), iov_len: length };
        // SAFETY: write(2) requires `bytes` to be valid for reads of `length` bytes.
        if matches!(file, 1 | 2) { unsafe { prints(&[buffer]) } } else { writes(NAME, file) }
    }
    fn writev(file: c_int, buffers: *const iovec, count: c_int) -> isize {
        match (file, usize::try_from(count)) {
            (_, Ok(0) | Err(_)) => None,
            (1 | 2, Ok(count)) => {
                // SAFETY: writev(2) requires `buffers` to point to an array of `count` `iovec` structures.
                let buffers = unsafe { slice::from_raw_parts(buffers, count) };
                // SAFETY: writev(2) requires each buffer to be readable.
                unsafe { prints(buffers) }
            }
            _ => writes(NAME, file),
        }
    }
}

fn opens(function: &'static str, path: &Path, flags: c_int) -> Option<c_int> {
    // Pretend that `/proc/self/cgroup` does not exist. Otherwise the standard library and `num_cpus` would limit the
    // reported number of processors to the host's CPU quota.
    if path == Path::new("/proc/self/cgroup") {
        return Some(failure(libc::ENOENT));
    }
    let access = flags & libc::O_ACCMODE;
    if (access != libc::O_RDONLY || flags & (libc::O_CREAT | libc::O_TRUNC) != 0)
        && let Some(refused) = refusal(function, SimulationEscape::Write(path))
    {
        return Some(refused);
    }
    if access == libc::O_WRONLY { None } else { refusal(function, SimulationEscape::Read(path)) }
}

pub(super) fn looks_up(function: &'static str, base: c_int, path: CStrArg) -> Option<c_int> {
    // An empty path refers to a descriptor, which was checked when it was opened.
    if path.bytes().is_empty() {
        return None;
    }
    refusal(function, SimulationEscape::Lookup(&resolve(base, path)))
}

fn changes(function: &'static str, base: c_int, path: CStrArg) -> Option<c_int> {
    refusal(function, SimulationEscape::Write(&resolve(base, path)))
}

fn writes(function: &'static str, file: c_int) -> Option<isize> {
    refusal(function, SimulationEscape::Write(&path_of(file)?)).map(|_| -1)
}

/// Resolves a path relative to an open directory.
fn resolve(base: c_int, path: CStrArg) -> PathBuf {
    let base = if base == AT_FDCWD { None } else { path_of(base) };
    base.unwrap_or_default().join(path.path())
}

/// Returns the path of an open file, or `None` if the descriptor refers to a pipe, a socket or anonymous memory. See
/// proc_pid_fd(5).
fn path_of(file: c_int) -> Option<PathBuf> {
    let path = std::fs::read_link(format!("/proc/self/fd/{file}")).ok()?;
    (path.is_absolute() && !path.to_string_lossy().starts_with("/memfd:")).then_some(path)
}

/// Passes the output in `buffers` to the simulator. Returns the number of bytes if the simulator captured the output,
/// or `None` if it did not.
///
/// # Safety
/// Each buffer must be valid for reads.
unsafe fn prints(buffers: &[iovec]) -> Option<isize> {
    let mut bytes = Vec::new();
    for buffer in buffers.iter().filter(|buffer| buffer.iov_len > 0) {
        // SAFETY: the caller guarantees that each buffer is valid for reads.
        bytes.extend_from_slice(unsafe {
            slice::from_raw_parts(buffer.iov_base.cast(), buffer.iov_len)
        });
    }
    with_system(|system| system.takes_output(&bytes).then_some(bytes.len().cast_signed()))
}
