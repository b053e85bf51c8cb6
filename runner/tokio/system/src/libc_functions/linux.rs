//! The functions that are only replaced on Linux.
//!
//! Stable Rust cannot define a variadic function such as `open`. On Linux, variadic and fixed arguments use the same
//! registers, so the overrides declare all optional arguments. Those that a caller omitted are only forwarded.

/// Defines overrides of `libc` functions, and a `link` function that keeps them in the binary. Each body returns
/// `Some(result)`, or `None` to call the original. Bodies may assume that the arguments are valid.
macro_rules! replace {
    ($(fn $($name:ident)|+ ($($arguments:tt)*) -> $returns:ty $body:block)+) => {
        $(replace!(@each [$($name)+] ($($arguments)*) $returns $body);)+

        pub(super) fn link() {
            std::hint::black_box([$($($name as *const ()),+),+]);
        }
    };
    (@each [$($name:ident)+] $arguments:tt $returns:ty $body:block) => {
        $(replace!(@one $name $arguments $returns $body);)+
    };
    (@one $name:ident ($($argument:ident: $type:ty),*) $returns:ty $body:block) => {
        #[unsafe(no_mangle)]
        unsafe extern "C" fn $name($($argument: $type),*) -> $returns {
            #[allow(dead_code, reason = "not every body reports its function")]
            const NAME: &str = stringify!($name);
            let answer = if super::is_simulating() { $body } else { None };
            answer.unwrap_or_else(|| {
                $crate::libc_functions::original::original!($name($($argument: $type),*) -> $returns)
            })
        }
    };
}

mod exit;
mod files;
mod machine;
mod sockets;
mod status;
mod threads;

use std::ffi::{CStr, OsStr, c_char, c_int};
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;

pub use self::status::metadata;
use crate::{Escape, with_system};

pub(super) fn link() {
    exit::link();
    files::link();
    machine::link();
    sockets::link();
    status::link();
    threads::link();
    std::hint::black_box(threads::syscall as *const ());
}

fn is_simulating() -> bool {
    with_system(|system| Some(system.is_simulating())) == Some(true)
}

/// The result of a call that the system refuses, or `None` if it may go ahead.
fn refusal(function: &'static str, escape: Escape<'_>) -> Option<c_int> {
    let is_allowed = with_system(|system| Some(system.allows(function, escape)))?;
    (!is_allowed).then(|| failure(libc::EPERM))
}

/// Sets `errno`, and returns the result of a call that failed.
fn failure(errno: c_int) -> c_int {
    // SAFETY: the function has no preconditions.
    let place = unsafe { libc::__errno_location() };
    // SAFETY: the pointer refers to this thread's `errno`.
    unsafe { place.write(errno) };
    -1
}

/// A C string argument. Values only come from callers of overridden functions, so the pointer is null or valid during
/// the call.
#[derive(Clone, Copy)]
#[repr(transparent)]
struct CStrArg(*const c_char);

impl CStrArg {
    fn bytes(&self) -> &[u8] {
        // SAFETY: a non-null pointer is valid, by the invariant of this type.
        if self.0.is_null() { &[] } else { unsafe { CStr::from_ptr(self.0) }.to_bytes() }
    }

    fn path(&self) -> &Path {
        Path::new(OsStr::from_bytes(self.bytes()))
    }
}
