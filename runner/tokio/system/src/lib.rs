//! Lets a simulation answer what a program asks the operating system for: the time, random bytes and the addresses of
//! hosts.
//!
//! The standard library and nearly every crate ask `libc` for these. This crate defines the functions themselves, and a
//! linker prefers a definition of the program to that of a shared library. Each function asks the [`System`] that
//! [`answer_with`] names, and passes on to `libc` what that leaves to it. So one thread can live in simulated time while
//! another shows a progress bar in real time.
//!
//! | asked | by | on |
//! |---|---|---|
//! | `getrandom`, `syscall(SYS_getrandom)` | keys of hash maps, `rand`, `uuid`, `getrandom` | Linux |
//! | `getentropy`, `CCRandomGenerateBytes` | the same | macOS |
//! | `clock_gettime` | `Instant`, `SystemTime`, `chrono`, `jiff`, `time` | both |
//! | `getaddrinfo` | `ToSocketAddrs`, HTTP clients | both |
//!
//! On Linux it also shows the [`System`] each [`Escape`] before it happens, passes on standard output and
//! `std::process::exit`, and answers `time`, `gettimeofday` and the number of processors.
//!
//! Elsewhere, and where `libc` is a part of the program, as with musl, [`answer_with`] changes nothing. Nothing can
//! answer the instructions of a processor that ask no system: `rdtsc`, `rdrand`, `syscall` itself.

use std::cell::Cell;
use std::net::Ipv4Addr;
use std::panic::resume_unwind;
use std::sync::OnceLock;
use std::thread;
use std::time::Duration;

mod escape;
#[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
mod libc_functions;

pub use self::escape::{Address, Escape, Fatal};
#[cfg(all(target_os = "linux", target_env = "gnu"))]
pub use self::libc_functions::linux::metadata;

/// Whether an [`Escape`] is detected on this platform.
pub const DETECTS_ESCAPES: bool = cfg!(all(target_os = "linux", target_env = "gnu"));

/// An operating system for the threads that it chooses. Each method returns `None` to leave the answer to the real one.
///
/// The methods are called in place of functions of C, so a panic in them ends the process. Whatever they call
/// themselves goes to the real system.
pub trait System: Sync {
    /// The reading of a clock.
    fn clock(&self, clock: Clock) -> Option<Duration>;
    /// The next eight random bytes.
    fn random(&self) -> Option<[u8; 8]>;
    /// The addresses of a host; an empty list if there is no host of this name.
    fn addresses(&self, host: &str) -> Option<Vec<Ipv4Addr>>;

    /// Whether this thread is running simulated code. The methods below are only called if it is.
    fn is_simulating(&self) -> bool {
        false
    }
    /// Whether a call to this function of C may act on the real machine. Otherwise it fails.
    fn allows(&self, _function: &'static str, _escape: Escape<'_>) -> bool {
        true
    }
    /// Advances the clocks to the end of a wait that was refused.
    fn skip(&self, _time: Duration) {}
    /// Offers bytes for the standard output or error, and returns whether they were taken.
    fn takes_output(&self, _bytes: &[u8]) -> bool {
        false
    }
    /// Handles `std::process::exit`. Unlike the other methods, it may unwind. If it returns, the call is [`Fatal`].
    fn exit(&self, _code: i32) {}
    /// Reports a fatal call. If it returns, the call goes ahead.
    fn fail(&self, _call: Fatal) {}
}

/// A clock of the operating system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Clock {
    /// The time since 1970, which can jump.
    Wall,
    /// The time since an arbitrary moment, which only grows.
    Monotonic,
}

static SYSTEM: OnceLock<&dyn System> = OnceLock::new();

/// Lets this system answer from now on. The first call decides.
///
/// ```
/// # #[cfg(not(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos")))]
/// # fn main() {}
/// # #[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
/// # fn main() {
/// use std::cell::Cell;
/// use std::net::{Ipv4Addr, ToSocketAddrs};
/// use std::time::{Duration, SystemTime};
///
/// use sim_tokio_system::{Clock, System, answer_with};
///
/// /// A second after the beginning of 1970, for the threads that want it.
/// struct Early;
/// thread_local!(static IS_EARLY: Cell<bool> = const { Cell::new(false) });
///
/// impl System for Early {
///     fn clock(&self, _: Clock) -> Option<Duration> {
///         IS_EARLY.get().then_some(Duration::from_secs(1))
///     }
///     fn random(&self) -> Option<[u8; 8]> {
///         IS_EARLY.get().then_some([7; 8])
///     }
///     fn addresses(&self, host: &str) -> Option<Vec<Ipv4Addr>> {
///         let known = if host == "shop" { vec![Ipv4Addr::new(10, 0, 0, 1)] } else { Vec::new() };
///         IS_EARLY.get().then_some(known)
///     }
/// }
///
/// let now = || SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("it is later");
/// answer_with(&Early);
/// assert!(now().as_secs() > 1_700_000_000);
/// IS_EARLY.set(true);
/// assert_eq!(now().as_secs(), 1);
/// let found = ("shop", 80).to_socket_addrs().expect("there is a shop").next();
/// assert_eq!(found, Some(([10, 0, 0, 1], 80).into()));
/// assert!(("shed", 80).to_socket_addrs().is_err());
/// # }
/// ```
pub fn answer_with(system: &'static dyn System) {
    #[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
    libc_functions::link();
    SYSTEM.get_or_init(|| system);
}

/// Ends the process with a message, without taking any lock that a blocked thread could hold.
pub fn terminate(message: &str, code: i32) -> ! {
    print_error(message);
    #[cfg(unix)]
    // SAFETY: _exit(2) has no preconditions.
    unsafe {
        libc::_exit(code)
    }
    #[cfg(not(unix))]
    std::process::exit(code)
}

/// Writes to the real standard error, even in a test whose output is captured.
pub fn print_error(message: &str) {
    #[cfg(unix)]
    // SAFETY: the pointer and the length are those of one string.
    unobserved(|| unsafe { libc::write(2, message.as_ptr().cast(), message.len()) });
    #[cfg(not(unix))]
    eprint!("{message}");
}

thread_local! {
    static IS_UNOBSERVED: Cell<bool> = const { Cell::new(false) };
}

/// Calls a closure whose calls go to the real system.
pub fn unobserved<T>(work: impl FnOnce() -> T) -> T {
    struct Restore(bool);
    impl Drop for Restore {
        fn drop(&mut self) {
            IS_UNOBSERVED.set(self.0);
        }
    }
    let _outer = Restore(IS_UNOBSERVED.replace(true));
    work()
}

#[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
fn ask<T>(question: impl FnOnce(&dyn System) -> Option<T>) -> Option<T> {
    let system = *SYSTEM.get().filter(|_| !IS_UNOBSERVED.get())?;
    unobserved(|| question(system))
}

/// Calls a closure on a new thread, and returns when the closure has returned: for a run of a simulation.
///
/// The closure need not be `Send`. That trait keeps two threads from using a value at once, and here the one waits for the
/// other. It also keeps the guard of a lock on its thread: so the closure must not give back a lock that this thread holds.
///
/// ```
/// use std::cell::Cell;
/// use std::rc::Rc;
/// use std::thread;
///
/// let here = thread::current().id();
/// let there = Rc::new(Cell::new(here));
/// sim_tokio_system::on_new_thread(&mut || there.set(thread::current().id()));
/// assert_ne!(there.get(), here);
/// ```
///
/// # Panics
/// If the closure does, or the system has no thread left.
pub fn on_new_thread(run: &mut dyn FnMut()) {
    struct Lent<'a>(&'a mut dyn FnMut());
    // SAFETY: the thread that lends it waits until the other has ended, with all variables of that thread.
    unsafe impl Send for Lent<'_> {}

    let lent = Lent(run);
    let run = move || {
        // All of it, and not only the field, which is not `Send`.
        let Lent(run) = { lent };
        run();
    };
    thread::scope(|threads| {
        let thread = thread::Builder::new().name("run".into()).stack_size(STACK);
        let thread =
            thread.spawn_scoped(threads, run).expect("the operating system can spawn a thread");
        if let Err(panic) = thread.join() {
            resume_unwind(panic);
        }
    });
}

/// As much as a first thread has.
const STACK: usize = 8 << 20;
