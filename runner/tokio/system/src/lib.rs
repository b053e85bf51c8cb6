//! Lets a simulation intercept a program's requests for the time, random bytes and host addresses.
//!
//! The standard library and nearly every crate get these from `libc`. This crate defines functions of the same names,
//! which the linker prefers to those in a shared library. Each function consults the [`LibcCallHandler`] installed by
//! [`answer_with`], and falls back to `libc`. One thread can therefore run in simulated time while another shows a
//! progress bar in real time.
//!
//! | function | used by | platform |
//! |---|---|---|
//! | `getrandom`, `syscall(SYS_getrandom)` | keys of hash maps, `rand`, `uuid`, `getrandom` | Linux |
//! | `getentropy`, `CCRandomGenerateBytes` | the same | macOS |
//! | `clock_gettime` | `Instant`, `SystemTime`, `chrono`, `jiff`, `time` | both |
//! | `getaddrinfo` | `ToSocketAddrs`, HTTP clients | both |
//!
//! On Linux, the crate also reports each [`SimulationEscape`] to the [`LibcCallHandler`] before it happens, and
//! intercepts standard output, `std::process::exit`, `time`, `gettimeofday` and the processor count. To intercept
//! `exit`, it overwrites that function's first instruction, unless the environment variable `SIM_NO_EXIT_PATCH` is set.
//!
//! On other platforms, and where `libc` is statically linked as with musl, [`answer_with`] has no effect. Processor
//! instructions such as `rdtsc`, `rdrand` and a direct `syscall` cannot be intercepted.

use std::cell::Cell;
use std::net::Ipv4Addr;
use std::panic::resume_unwind;
use std::sync::OnceLock;
use std::thread;
use std::time::Duration;

mod clocks;
mod escape;
#[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
mod libc_functions;
mod seeded;

pub use self::clocks::with_clocks;
pub use self::escape::{FatalCall, RealSocketAddress, SimulationEscape};
#[cfg(all(target_os = "linux", target_env = "gnu"))]
pub use self::libc_functions::linux::metadata;
pub use self::seeded::with_random_words;

/// Whether a [`SimulationEscape`] is detected on this platform.
pub const DETECTS_ESCAPES: bool = cfg!(all(target_os = "linux", target_env = "gnu"));

/// Handles intercepted calls. A method returns `None` to pass the call on to the real operating system.
///
/// The methods are called from C functions, so a panic in one aborts the process. Calls that the methods themselves
/// make are not intercepted.
pub trait LibcCallHandler: Sync {
    /// Reads a clock.
    fn clock(&self, clock: ClockKind) -> Option<Duration>;
    /// Returns the next eight random bytes.
    fn random(&self) -> Option<[u8; 8]>;
    /// Resolves a host name. An empty list means that the host is unknown.
    fn addresses(&self, host: &str) -> Option<Vec<Ipv4Addr>>;

    /// Whether this thread is running simulated code. The methods below are only called if it is.
    fn is_simulating(&self) -> bool {
        false
    }
    /// Returns whether a call to this libc function may affect the real machine. If not, the call fails.
    fn allows(&self, _function: &'static str, _escape: SimulationEscape<'_>) -> bool {
        true
    }
    /// Called when a real sleep or timed wait was not allowed. Advances the simulated clocks as if the wait had taken
    /// place.
    fn skip(&self, _time: Duration) {}
    /// Called with the bytes that the program writes to standard output or standard error. Returns `true` if the
    /// handler has captured them.
    fn takes_output(&self, _bytes: &[u8]) -> bool {
        false
    }
    /// Handles a call to `std::process::exit`. Unlike the other methods, this method may unwind. If it returns
    /// normally, the exit is treated as a [`FatalCall`].
    fn exit(&self, _code: i32) {}
    /// Reports a call that the simulation cannot recover from. If this method returns, the original call proceeds.
    fn fail(&self, _call: FatalCall) {}
}

/// A clock of the operating system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClockKind {
    /// The wall clock, which measures the time since 1970 and can jump.
    Wall,
    /// The monotonic clock, which measures the time since an arbitrary starting point and never goes backwards.
    Monotonic,
}

static SYSTEM: OnceLock<&dyn LibcCallHandler> = OnceLock::new();

/// Installs the handler for intercepted calls. Only the first call has an effect.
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
/// use sim_tokio_system::{ClockKind, LibcCallHandler, answer_with};
///
/// /// Reports one second after the Unix epoch, on threads that opt in.
/// struct Early;
/// thread_local!(static IS_EARLY: Cell<bool> = const { Cell::new(false) });
///
/// impl LibcCallHandler for Early {
///     fn clock(&self, _: ClockKind) -> Option<Duration> {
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
/// let now = || SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("the time is after 1970");
/// answer_with(&Early);
/// assert!(now().as_secs() > 1_700_000_000);
/// IS_EARLY.set(true);
/// assert_eq!(now().as_secs(), 1);
/// let found = ("shop", 80).to_socket_addrs().expect("there is a shop").next();
/// assert_eq!(found, Some(([10, 0, 0, 1], 80).into()));
/// assert!(("shed", 80).to_socket_addrs().is_err());
/// # }
/// ```
pub fn answer_with(system: &'static dyn LibcCallHandler) {
    #[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
    libc_functions::link();
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    libc_functions::linux::patch_std_exit();
    SYSTEM.get_or_init(|| system);
}

/// Prints `message` and exits the process. This avoids taking any lock that a blocked thread might be holding.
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
    // SAFETY: the pointer and the length come from the same string.
    unobserved(|| unsafe { libc::write(2, message.as_ptr().cast(), message.len()) });
    #[cfg(not(unix))]
    eprint!("{message}");
}

thread_local! {
    static IS_UNOBSERVED: Cell<bool> = const { Cell::new(false) };
}

/// Runs a closure without intercepting its `libc` calls, so that they go to the real operating system.
pub fn unobserved<T>(work: impl FnOnce() -> T) -> T {
    /// Restores the previous value of `IS_UNOBSERVED` when dropped.
    struct RestoreOnDrop(bool);
    impl Drop for RestoreOnDrop {
        fn drop(&mut self) {
            IS_UNOBSERVED.set(self.0);
        }
    }
    let _outer = RestoreOnDrop(IS_UNOBSERVED.replace(true));
    work()
}

#[cfg(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos"))]
fn with_system<T>(question: impl FnOnce(&dyn LibcCallHandler) -> Option<T>) -> Option<T> {
    let system = *SYSTEM.get().filter(|_| !IS_UNOBSERVED.get())?;
    unobserved(|| question(system))
}

/// Runs a closure on a new thread and waits for it, so that a simulation starts with fresh thread-local state.
///
/// The closure need not be `Send`, because the calling thread is blocked while it runs.
///
/// ```
/// use std::cell::Cell;
/// use std::rc::Rc;
/// use std::thread;
///
/// let here = thread::current().id();
/// let there = Rc::new(Cell::new(here));
/// // SAFETY: an `Rc` does not depend on the identity of its thread.
/// unsafe { sim_tokio_system::lend_to_new_thread(&mut || there.set(thread::current().id())) };
/// assert_ne!(there.get(), here);
/// ```
///
/// # Panics
///
/// Panics if the closure panics, or if the thread cannot be spawned.
///
/// # Safety
///
/// No value that is tied to a thread, such as the guard of a lock, may pass into or out of the closure.
pub unsafe fn lend_to_new_thread(run: &mut dyn FnMut()) {
    /// Lets a closure that is not `Send` be lent to another thread.
    struct AssertSendClosure<'a>(&'a mut dyn FnMut());
    // SAFETY: the calling thread is blocked until the new thread has finished, including its thread-local destructors.
    unsafe impl Send for AssertSendClosure<'_> {}

    let lent = AssertSendClosure(run);
    let run = move || {
        // The braces make the closure capture the whole wrapper. Otherwise it would capture only the inner field, which
        // is not `Send`.
        let AssertSendClosure(run) = { lent };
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

/// The stack size of the thread on which a simulation runs. It matches the usual stack size of a main thread.
const STACK: usize = 8 << 20;
