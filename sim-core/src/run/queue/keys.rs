//! Sorts the keys of the event queue, with the data structure that suits their number.
//!
//! A few keys are kept in the sorted list of a [`LadderQueue`]. When there are more, a [`TimingWheel`] takes all that it can,
//! and the ladder takes the rest. Very many keys all go to the ladder. The choice never affects the order in which keys leave.

use super::ladder::LadderQueue;
use super::time_of;
use super::wheel::{self, TimingWheel};
use crate::values::time::Time;

/// The wheel is used once more than this many events have been pending at the same time.
const FEW: usize = 16;

/// A priority queue of distinct keys.
pub(super) struct KeyQueue {
    /// Whether no more than `FEW` events have ever been pending.
    has_few: bool,
    ladder: LadderQueue,
    wheel: Option<Box<TimingWheel>>,
    /// While the wheel is in use, the smallest key in the ladder, or `u128::MAX` if the ladder is empty.
    first_in_ladder: u128,
    /// Keeps the wheel's allocation while it is not in use.
    spare_wheel: Option<Box<TimingWheel>>,
}

impl KeyQueue {
    pub(super) const fn new() -> Self {
        Self {
            has_few: true,
            ladder: LadderQueue::new(),
            wheel: None,
            first_in_ladder: u128::MAX,
            spare_wheel: None,
        }
    }

    /// Removes all keys, keeping the allocations.
    pub(super) fn clear(&mut self) {
        self.has_few = true;
        self.ladder.clear();
        if let Some(mut wheel) = self.wheel.take() {
            wheel.drain(drop);
            self.spare_wheel = Some(wheel);
        }
    }

    /// Prepares for keys that refer to a new slot. Slots must be added in order, starting from zero.
    #[inline(always)]
    pub(super) fn add_slot(&mut self, slot: usize) {
        if slot == FEW || slot == wheel::SLOTS {
            self.rearrange(slot);
        }
    }

    /// Starts or stops using the wheel. This is not inlined, so that other slots do not pay for its stack frame.
    #[inline(never)]
    fn rearrange(&mut self, slot: usize) {
        if slot == FEW {
            self.has_few = false;
            self.ladder.unsort();
            self.wheel = Some(self.spare_wheel.take().unwrap_or_default());
            self.first_in_ladder = self.ladder.first().unwrap_or(u128::MAX);
        } else if let Some(mut wheel) = self.wheel.take() {
            // Looking ahead for `first_in_ladder` may have sorted the ladder up to a distant time, and inserting many
            // keys before that time would be slow.
            self.ladder.unsort();
            wheel.drain(|key| self.ladder.push(key));
            self.spare_wheel = Some(wheel);
        }
    }

    #[inline(always)]
    pub(super) fn push(&mut self, key: u128) {
        if self.has_few {
            self.ladder.insert(key);
        } else if let Some(wheel) = &mut self.wheel {
            if !wheel.try_push(key) {
                self.push_beside_wheel(key);
            }
        } else {
            self.ladder.push(key);
        }
    }

    #[inline(never)]
    fn push_beside_wheel(&mut self, key: u128) {
        self.first_in_ladder = self.first_in_ladder.min(key);
        self.ladder.push(key);
    }

    /// Removes the smallest key, if its time is no later than `end`.
    #[inline(always)]
    pub(super) fn pop_until(&mut self, end: Time) -> Option<u128> {
        let Some(wheel) = &mut self.wheel else { return self.pop_ladder(end) };
        let key = wheel.first();
        if key < self.first_in_ladder && time_of(key) <= end {
            wheel.remove_first();
            return Some(key);
        }
        let key = self.first_in_ladder;
        self.remove_first_in_ladder(end).then_some(key)
    }

    #[inline(always)]
    fn pop_ladder(&mut self, end: Time) -> Option<u128> {
        let key = self.ladder.first().filter(|key| time_of(*key) <= end)?;
        self.ladder.remove_first();
        Some(key)
    }

    /// Removes `first_in_ladder` if its time is no later than `end`, and returns whether it did.
    #[inline(never)]
    fn remove_first_in_ladder(&mut self, end: Time) -> bool {
        let Some(key) = self.pop_ladder(end) else { return false };
        self.first_in_ladder = self.ladder.first().unwrap_or(u128::MAX);
        self.wheel.iter_mut().for_each(|wheel| wheel.advance_to(key));
        true
    }
}
