//! The `libc` functions that this crate overrides.
//!
//! Callers must pass pointers that are valid as described in each function's manual page. The `unsafe` blocks that cite
//! a manual page rely on this.

mod hosts;
#[cfg(target_os = "linux")]
pub(crate) mod linux;
mod original;
mod random;
mod time;

/// Forces the overrides to be linked. The linker only includes an object file from a library if something in it is
/// referenced.
pub(crate) fn link() {
    let functions = [
        time::clock_gettime as *const (),
        hosts::getaddrinfo as *const (),
        hosts::freeaddrinfo as *const (),
        random::getentropy as *const (),
        #[cfg(target_os = "linux")]
        {
            random::linux::getrandom as *const ()
        },
        #[cfg(target_os = "macos")]
        {
            random::macos::CCRandomGenerateBytes as *const ()
        },
    ];
    std::hint::black_box(functions);
    #[cfg(target_os = "linux")]
    linux::link();
}
