//! Replacements for the libc functions that create threads or processes, or that block.

use std::ffi::{c_int, c_long, c_uint, c_void};
use std::time::Duration;
use std::{io, ptr};

use libc::timespec;

use super::{CStrArg, failure, is_simulating, refusal};
use crate::libc_functions::original::original;
use crate::libc_functions::random::fill;
use crate::{ClockKind, FatalCall, SimulationEscape, unobserved, with_system};

/// A pointer argument that is forwarded to the real function without being inspected.
type OpaquePointer = *mut c_void;

/// How long a wait without a timeout may last before it is treated as a deadlock. Shorter waits are allowed, because
/// the thread may be waiting for a lock held by another simulation running in parallel.
const DEADLOCK_TIMEOUT: Duration = Duration::from_secs(10);

replace! {
    fn pthread_create(thread: OpaquePointer, options: OpaquePointer, start: OpaquePointer, argument: OpaquePointer) -> c_int {
        refusal(NAME, SimulationEscape::Thread).map(|_| libc::EPERM)
    }
    fn fork() -> libc::pid_t { refusal(NAME, SimulationEscape::Process(None)) }
    fn posix_spawn | posix_spawnp(
        id: OpaquePointer, program: CStrArg, actions: OpaquePointer, options: OpaquePointer, arguments: OpaquePointer, variables: OpaquePointer
    ) -> c_int {
        starts(NAME, program).map(|_| libc::EPERM)
    }
    fn execv | execvp(program: CStrArg, arguments: OpaquePointer) -> c_int { starts(NAME, program) }
    fn system(command: CStrArg) -> c_int { starts(NAME, command) }
    fn popen(command: CStrArg, mode: CStrArg) -> OpaquePointer { starts(NAME, command).map(|_| ptr::null_mut()) }

    fn sleep(seconds: c_uint) -> c_uint { refusal(NAME, SimulationEscape::Sleep).map(|_| 0) }
    fn usleep(microseconds: c_uint) -> c_int { refusal(NAME, SimulationEscape::Sleep).map(|_| 0) }
    fn nanosleep(time: OpaquePointer, left: OpaquePointer) -> c_int { refusal(NAME, SimulationEscape::Sleep).map(|_| 0) }
    fn clock_nanosleep(clock: c_int, flags: c_int, time: OpaquePointer, left: OpaquePointer) -> c_int {
        refusal(NAME, SimulationEscape::Sleep).map(|_| 0)
    }
}

fn starts(function: &'static str, program: CStrArg) -> Option<c_int> {
    refusal(function, SimulationEscape::Process(Some(program.path())))
}

/// Replaces syscall(2). `getrandom` 0.2 calls this function to get random bytes, and locks and channels call it for
/// `futex` operations.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn syscall(
    number: c_long,
    a: c_long,
    b: c_long,
    c: c_long,
    d: c_long,
    e: c_long,
    f: c_long,
) -> c_long {
    let call = |d| {
        original!(syscall(
            number: c_long, a: c_long, b: c_long, c: c_long, d: c_long, e: c_long, f: c_long
        ) -> c_long)
    };
    // SAFETY: the system call is getrandom(2), so `a` and `b` are the address and length of the caller's buffer.
    if number == libc::SYS_getrandom && unsafe { fill(a as *mut c_void, b as usize) } {
        return b;
    }
    let waits =
        matches!(b as c_int & libc::FUTEX_CMD_MASK, libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET);
    if number == libc::SYS_futex && waits && is_simulating() {
        // SAFETY: futex(2) requires this argument to be either null or a valid pointer to a timeout.
        let timeout = unsafe { (d as *const timespec).as_ref() };
        return wait(b as c_int, timeout, |timeout| call(ptr::from_ref(timeout) as c_long));
    }
    call(d)
}

/// Waits on a futex. A timeout is always applied, so the call cannot block forever.
fn wait(
    operation: c_int,
    timeout: Option<&timespec>,
    call: impl FnOnce(&timespec) -> c_long,
) -> c_long {
    // futex(2): the timeout is relative for `FUTEX_WAIT`, and absolute for `FUTEX_WAIT_BITSET`.
    let (simulated_start, real_start) = match operation & libc::FUTEX_CMD_MASK {
        libc::FUTEX_WAIT => Default::default(),
        _ if operation & libc::FUTEX_CLOCK_REALTIME != 0 => {
            readings(ClockKind::Wall, libc::CLOCK_REALTIME)
        }
        _ => readings(ClockKind::Monotonic, libc::CLOCK_MONOTONIC),
    };
    let limit = timeout.map(|timeout| duration(timeout).saturating_sub(simulated_start));
    if limit.is_none() || refusal("futex", SimulationEscape::Sleep).is_none() {
        let end = real_start + limit.map_or(DEADLOCK_TIMEOUT, |limit| limit.min(DEADLOCK_TIMEOUT));
        let result =
            call(&timespec { tv_sec: end.as_secs() as _, tv_nsec: end.subsec_nanos() as _ });
        if result != -1 || io::Error::last_os_error().raw_os_error() != Some(libc::ETIMEDOUT) {
            return result;
        }
    }
    with_system(|system| {
        match limit {
            Some(limit) => system.skip(limit),
            None => system.fail(FatalCall::Blocked(DEADLOCK_TIMEOUT)),
        }
        Some(())
    });
    failure(if limit.is_some() { libc::ETIMEDOUT } else { libc::EINTR }).into()
}

/// Returns the simulated time and the real time of a clock.
fn readings(clock: ClockKind, id: libc::clockid_t) -> (Duration, Duration) {
    let mut real = timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the pointer refers to a local variable.
    unobserved(|| unsafe { libc::clock_gettime(id, &raw mut real) });
    let real = duration(&real);
    (with_system(|system| system.clock(clock)).unwrap_or(real), real)
}

fn duration(time: &timespec) -> Duration {
    Duration::new(time.tv_sec.try_into().unwrap_or(0), time.tv_nsec.try_into().unwrap_or(0))
}
