//! Selects a mutant at run time. This file is copied into each instrumented protocol as the module `mutant`.
//!
//! Set the environment variable `MUTANT=raft:17` to enable mutant 17 of Raft. Alternatively, set `REACHED=FILE` to find
//! out which mutants would have affected the execution. They are written to `FILE`, one per line, in the same `raft:17`
//! format.

use std::cmp::Ordering;
use std::io::Write as _;
use std::sync::atomic::{AtomicU8, Ordering::Relaxed};

use super::{MUTANTS, MUTATED};

const UNKNOWN: u8 = 0;
const OFF: u8 = 1;
const ON: u8 = 2;

static STATES: [AtomicU8; MUTANTS] = [const { AtomicU8::new(UNKNOWN) }; MUTANTS];

/// Whether the given mutant is enabled.
#[inline(never)]
pub(crate) fn on(number: usize) -> bool {
    match STATES[number].load(Relaxed) {
        UNKNOWN => look_up(number),
        state => state == ON,
    }
}

#[cold]
fn look_up(number: usize) -> bool {
    let name = format!("{MUTATED}:{number}");
    if let Some(path) = std::env::var_os("REACHED") {
        let file = std::fs::OpenOptions::new().append(true).create(true).open(path);
        file.and_then(|mut file| file.write_all(format!("{name}\n").as_bytes()))
            .expect("the file in REACHED can be written");
    }
    let is_on = std::env::var("MUTANT").is_ok_and(|chosen| chosen == name);
    STATES[number].store(if is_on { ON } else { OFF }, Relaxed);
    is_on
}

/// Evaluates `<`, `<=`, `>` or `>=`, as selected by `side` and `or_equal`. If mutant `number` is enabled, the result is
/// inverted when the operands are equal.
#[inline]
pub(crate) fn compare<A, B>(number: usize, side: Ordering, or_equal: bool, a: &A, b: &B) -> bool
where
    A: PartialOrd<B> + ?Sized,
    B: ?Sized,
{
    match a.partial_cmp(b) {
        Some(Ordering::Equal) => or_equal != on(number),
        order => order == Some(side),
    }
}

/// Returns the maximum of two values if `greater` is set, and the minimum otherwise. If mutant `number` is enabled, the
/// choice is reversed.
#[inline]
pub(crate) fn extreme<T: PartialOrd>(number: usize, greater: bool, a: T, b: T) -> T {
    match a.partial_cmp(&b) {
        Some(Ordering::Equal) | None => {
            if greater {
                b
            } else {
                a
            }
        }
        Some(order) => {
            if (order == Ordering::Less) == (greater != on(number)) {
                b
            } else {
                a
            }
        }
    }
}

/// Like `extreme`, but over an iterator.
pub(crate) fn extreme_of<I>(number: usize, greater: bool, items: I) -> Option<I::Item>
where
    I: Iterator<Item: Ord>,
{
    items.reduce(|a, b| extreme(number, greater, a, b))
}
