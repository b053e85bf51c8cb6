//! The functions of `libc` that this program defines itself.
//!
//! Their callers are written against the manual pages, so the pointers that they pass are as these demand: that is the
//! reason of every `unsafe` block that cites the page of its function.

mod hosts;
#[cfg(target_os = "linux")]
pub(crate) mod linux;
mod original;
mod random;
mod time;

/// Makes the linker take these functions from here: it takes an object of a library only if something in it is used.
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
