//! Recognises a thread that waits for a lock of `parking_lot` or `dashmap`.
//!
//! Each thread has one futex for all its waits, in the struct `ThreadData` of `parking_lot_core`. The field `key` of that
//! struct points to the object that the thread waits for.

use crate::debug::innermost_symbols;
use crate::thread::Thread;
use crate::tracee::Tracee;

/// The distance from `key` to the futex, without and with the feature `deadlock_detection`. Rust does not guarantee a layout, so
/// the tests check both with the current compiler. Any other layout needs [`LOCK_MODULES`].
const KEY_DISTANCES: [u64; 2] = [32, 88];

/// The paths of the functions that wait for a lock.
const LOCK_MODULES: [&str; 2] = ["parking_lot::raw_", "dashmap::lock::"];

/// The values of `park_token`: the default, and those of writers, readers and upgradable readers.
const PARK_TOKENS: [u64; 4] = [0, 8, 16, 20];

/// The state of a `Mutex` that is locked and has waiters.
const CONTENDED_MUTEX: u8 = 3;

/// The bits of a read-write lock that show waiters, in both crates.
const PARKED: u64 = 3;

/// The state of a read-write lock is a small number, which `dashmap` makes negative for a writer. That of a `Condvar` is an
/// address.
const MAX_STATE: u64 = 1 << 16;

/// Whether a thread that is in the call `futex` is parked on a mutex or a read-write lock.
pub(super) fn awaits_lock(tracee: &Tracee, thread: &Thread) -> bool {
    let is_lock_function = |symbol: &String| LOCK_MODULES.iter().any(|it| symbol.contains(it));
    has_key_of_lock(tracee, thread.registers.rdi)
        || innermost_symbols(tracee, thread).iter().any(is_lock_function)
}

fn has_key_of_lock(tracee: &Tracee, futex: u64) -> bool {
    KEY_DISTANCES.iter().any(|distance| {
        let fields = tracee.read_words(futex.wrapping_sub(*distance));
        fields.is_ok_and(|[key, next_in_queue, unpark_token, park_token]| {
            next_in_queue.is_multiple_of(8)
                && unpark_token <= 1
                && PARK_TOKENS.contains(&park_token)
                && is_contended_lock(tracee, key)
        })
    })
}

fn is_contended_lock(tracee: &Tracee, key: u64) -> bool {
    let Ok([state]) = tracee.read_words(key & !7) else { return false };
    let position = key as usize % 8;
    // A read-write lock has a second queue, whose key is its address plus 1.
    state.to_le_bytes()[position] == CONTENDED_MUTEX
        || position <= 1 && state & PARKED != 0 && state.cast_signed().unsigned_abs() < MAX_STATE
}
