//! The `libc` overrides that exist only on Linux.
//!
//! Stable Rust cannot define a variadic function such as `open`, so our overrides declare the optional arguments as
//! ordinary parameters. This works because Linux passes variadic and fixed arguments in the same registers. If the
//! caller omitted an argument, the override does nothing with its value except forward it.

/// Defines overrides of `libc` functions, along with a `link` function that stops the linker from discarding them. The
/// body of each override returns `Some(result)` to handle the call, or `None` to fall back to the original function. It
/// may assume that its arguments are valid.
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

pub(crate) use self::exit::patch_std_exit;
pub use self::status::metadata;
use crate::{SimulationEscape, with_system};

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

/// Asks the installed `LibcCallHandler` whether a call may affect the real machine. Returns `None` if it may.
/// Otherwise, sets `errno` to `EPERM` and returns the value that the failed call should return.
fn refusal(function: &'static str, escape: SimulationEscape<'_>) -> Option<c_int> {
    let is_allowed = with_system(|system| Some(system.allows(function, escape)))?;
    (!is_allowed).then(|| failure(libc::EPERM))
}

/// Sets `errno` and returns -1, as a failing `libc` call does.
fn failure(errno: c_int) -> c_int {
    // SAFETY: the function has no preconditions.
    let place = unsafe { libc::__errno_location() };
    // SAFETY: the pointer refers to this thread's `errno`.
    unsafe { place.write(errno) };
    -1
}

/// A C string that was passed to an overridden `libc` function. This type is never constructed in any other way, so the
/// pointer is either null or valid for the duration of the call.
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
