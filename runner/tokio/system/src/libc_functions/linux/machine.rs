//! Overrides `time`, `gettimeofday`, and the functions that report the number of processors.

use std::ffi::{c_int, c_long, c_void};

use libc::{c_ulong, pid_t, time_t, timeval};

use crate::{ClockKind, with_system};

/// The number of processors that simulated code sees. It must be the same on every host, because libraries use it to
/// size their shards and pools.
const PROCESSORS: c_long = 4;

replace! {
    fn sysconf(name: c_int) -> c_long {
        matches!(name, libc::_SC_NPROCESSORS_CONF | libc::_SC_NPROCESSORS_ONLN).then_some(PROCESSORS)
    }
    fn sched_getaffinity(process: pid_t, size: usize, set: *mut c_ulong) -> c_int {
        (!set.is_null() && size >= size_of::<c_ulong>()).then(|| {
            // SAFETY: sched_getaffinity(2) requires `set` to point to `size` writable bytes.
            unsafe { set.cast::<u8>().write_bytes(0, size) };
            // SAFETY: a CPU set is an array of `c_ulong`, and we checked above that `size` covers at least one element.
            unsafe { set.write((1 << PROCESSORS) - 1) };
            0
        })
    }
    fn time(into: *mut time_t) -> time_t {
        let now = with_system(|system| system.clock(ClockKind::Wall)).map(|now| now.as_secs() as time_t);
        if let Some(now) = now.filter(|_| !into.is_null()) {
            // SAFETY: time(2) requires a non-null pointer to be writable.
            unsafe { into.write(now) };
        }
        now
    }
    fn gettimeofday(into: *mut timeval, zone: *mut c_void) -> c_int {
        with_system(|system| system.clock(ClockKind::Wall)).map(|now| {
            if !into.is_null() {
                // SAFETY: gettimeofday(2) requires a non-null pointer to be writable.
                unsafe { into.write(timeval { tv_sec: now.as_secs() as _, tv_usec: now.subsec_micros() as _ }) };
            }
            if !zone.is_null() {
                // SAFETY: a non-null `zone` points to a writable `struct timezone`, which is two `int`s. Zeros mean UTC.
                unsafe { zone.cast::<[c_int; 2]>().write([0, 0]) };
            }
            0
        })
    }
}
