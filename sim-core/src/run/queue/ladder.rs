//! A ladder queue (Tang, Goh & Thng 2005), which is a priority queue designed for simulation events. All keys must be
//! distinct.
//!
//! Only the few earliest keys are kept sorted. Later keys are stored in unsorted buckets, each covering an interval of
//! time, and keys beyond the last bucket go in an unsorted list. When a bucket reaches the front of the queue, it is
//! sorted, or split into narrower buckets if it is too large. Each key is therefore moved only a few times, no matter
//! how many keys are in the queue.

/// A bucket with more keys than this is split instead of sorted, unless all its keys have the same time.
const SORTED: usize = 64;
/// The maximum number of keys for [`sort_by_rank`], whose cost is quadratic.
const RANKED: usize = 8;
/// The average number of keys per bucket to aim for when dividing keys into buckets.
const SHARE: usize = 2;
/// The maximum number of buckets in one level (rung) of the ladder.
const BUCKETS: usize = 1024;

/// Marks the end of a bucket's linked list.
const NONE: u32 = u32::MAX;

/// A ladder queue: a priority queue that buckets keys by time and sorts only the earliest.
pub(super) struct LadderQueue {
    /// The earliest keys in the queue. They are sorted in descending order, so the smallest key can be popped from the
    /// end.
    near: Vec<u128>,
    /// Keys whose time is earlier than this are stored in `near`.
    horizon: u64,
    /// Normally 0. When `near` is filled with many keys that all have the same time, this is set to the largest of
    /// them. Any smaller key that is pushed later must also go into `near`.
    crowded: u128,
    /// The levels of the ladder. Each rung subdivides one bucket of the previous rung. Only the first `used` are
    /// active, and the rest are kept for reuse.
    rungs: Vec<Rung>,
    used: usize,
    cells: ListArena,
    /// The unsorted keys whose times are later than any bucket.
    far: Vec<u128>,
}

/// An interval of time, divided into buckets of equal width.
#[derive(Default)]
struct Rung {
    start: u64,
    /// The last instant of the last bucket.
    last: u64,
    /// The base-2 logarithm of the bucket width.
    width: u32,
    /// The index of the next bucket to take keys from.
    next: usize,
    /// The head of each bucket's linked list.
    buckets: Vec<u32>,
}

/// Storage for the linked lists of all buckets. The buckets share one free list, so memory use is bounded by the peak
/// number of keys.
struct ListArena {
    cells: Vec<ListNode>,
    free: u32,
}

#[derive(Clone, Copy)]
struct ListNode {
    key: u128,
    next: u32,
}

/// Extracts the time from a key.
const fn time(key: u128) -> u64 {
    (key >> 64) as u64
}

/// Sorts a few distinct keys in descending order, by counting how many keys are larger than each. Unlike insertion sort,
/// this has no branch that depends on the keys, whose order the processor cannot predict.
#[inline(always)]
fn sort_by_rank(keys: &mut [u128]) {
    let unsorted = &mut [0; RANKED][..keys.len()];
    unsorted.copy_from_slice(keys);
    for key in &*unsorted {
        let larger = unsorted.iter().map(|other| usize::from(other > key));
        keys[larger.fold(0, usize::wrapping_add)] = *key;
    }
}

impl LadderQueue {
    pub(super) const fn new() -> Self {
        Self {
            near: Vec::new(),
            horizon: 0,
            crowded: 0,
            rungs: Vec::new(),
            used: 0,
            cells: ListArena { cells: Vec::new(), free: NONE },
            far: Vec::new(),
        }
    }

    /// Removes all keys, keeping the allocations.
    pub(super) fn clear(&mut self) {
        self.near.clear();
        self.far.clear();
        self.cells.cells.clear();
        self.cells.free = NONE;
        self.used = 0;
        self.horizon = 0;
        self.crowded = 0;
    }

    /// Moves all keys to the unsorted list, as if none had been looked at yet.
    pub(super) fn unsort(&mut self) {
        let mut keys = std::mem::take(&mut self.far);
        while self.first().is_some() {
            keys.append(&mut self.near);
        }
        self.clear();
        self.far = keys;
    }

    #[inline(never)]
    pub(super) fn push(&mut self, key: u128) {
        if time(key) >= self.horizon {
            self.defer(key);
        } else if self.near.len() >= SORTED {
            self.insert_crowded(key);
        } else {
            self.insert(key);
        }
    }

    /// Inserts a key into `near` by insertion sort, which is fast because the list is short.
    ///
    /// A new or cleared ladder can be used as a sorted list by calling this method instead of `push`. Call
    /// [`unsort`](Self::unsort) before the first `push`.
    #[inline(always)]
    pub(super) fn insert(&mut self, key: u128) {
        self.near.push(key);
        let Some((mut place, others)) = self.near.split_last_mut() else { return };
        for earlier in others.iter_mut().rev() {
            if *earlier >= key {
                break;
            }
            *place = *earlier;
            place = earlier;
        }
        *place = key;
    }

    /// Returns the smallest key.
    #[inline(always)]
    pub(super) fn first(&mut self) -> Option<u128> {
        if self.near.is_empty() {
            self.refill();
        }
        self.near.last().copied()
    }

    /// Removes the key that [`first`](Self::first) has just returned.
    #[inline]
    pub(super) fn remove_first(&mut self) {
        self.near.pop();
    }

    #[inline(always)]
    fn defer(&mut self, key: u128) {
        if key < self.crowded {
            return self.insert_late(key);
        }
        for rung in self.rungs[..self.used].iter_mut().rev() {
            if time(key) <= rung.last {
                return rung.push(key, &mut self.cells);
            }
        }
        self.far.push(key);
    }

    /// Moves the earliest remaining keys into `near`. Only call this when `near` is empty.
    #[inline(never)]
    fn refill(&mut self) {
        self.crowded = 0;
        loop {
            let Some(rung) = self.rungs[..self.used].last_mut() else {
                // Append instead of swapping the vectors, so that each keeps its capacity and does not have to
                // reallocate.
                self.near.append(&mut self.far);
                if self.near.len() <= SORTED {
                    self.sort_near();
                    if let Some(&last) = self.near.first() {
                        self.horizon = time(last).saturating_add(1);
                    }
                    return;
                }
                let times = self.near.iter().map(|&key| time(key));
                let (first, last) =
                    times.fold((u64::MAX, 0), |(first, last), at| (first.min(at), last.max(at)));
                if first == last {
                    return self.crowd();
                }
                self.spread_near(first, last);
                continue;
            };
            let Some(bucket) = rung.next_bucket() else {
                self.horizon = rung.last.saturating_add(1);
                self.used -= 1;
                continue;
            };
            let (first, last) = rung.stretch_of(bucket);
            let mut list = std::mem::replace(&mut rung.buckets[bucket], NONE);
            while list != NONE {
                let cell = self.cells.take(list);
                self.near.push(cell.key);
                list = cell.next;
            }
            if self.near.len() <= SORTED {
                self.sort_near();
                self.horizon = last.saturating_add(1);
                return;
            }
            if first == last {
                return self.crowd();
            }
            self.spread_near(first, last);
        }
    }

    /// Sorts `near` in descending order. Most buckets have only a few keys, so those cases bypass the general sort.
    #[inline(always)]
    fn sort_near(&mut self) {
        match &mut self.near[..] {
            [] | [_] => {}
            [first, second] => (*first, *second) = ((*first).max(*second), (*first).min(*second)),
            keys if keys.len() <= RANKED => sort_by_rank(keys),
            keys => keys.sort_unstable_by(|one, other| other.cmp(one)),
        }
    }

    /// Handles the case where `near` holds many keys that all have the same time. Sorts these keys, and sets up a
    /// separate rung for any further keys with that time, because inserting them into `near` would take linear time.
    fn crowd(&mut self) {
        self.sort_near();
        self.crowded = self.near[0];
        self.horizon = time(self.crowded);
        let instant = self.horizon;
        self.next_rung().stretch(instant, instant, 1);
    }

    /// Inserts a key when `near` has reached its size limit. `near` may only grow beyond that limit if all of its keys
    /// have the same time.
    #[cold]
    fn insert_crowded(&mut self, key: u128) {
        if self.crowded > 0 {
            return self.insert_late(key);
        }
        let first = time(key).min(time(*self.near.last().expect("the sorted part is full")));
        let last = self.horizon - 1;
        self.near.push(key);
        if first == last {
            return self.crowd();
        }
        self.spread_near(first, last);
        self.refill();
    }

    /// Inserts a key into the middle of `near` when that list holds many keys with the same time. This only happens if
    /// simultaneous events are ordered randomly.
    #[cold]
    fn insert_late(&mut self, key: u128) {
        let place = self.near.partition_point(|&other| other > key);
        self.near.insert(place, key);
    }

    /// Moves the keys in `near`, whose times range from `first` to `last`, into a new rung.
    fn spread_near(&mut self, first: u64, last: u64) {
        let buckets = (self.near.len() / SHARE).clamp(2, BUCKETS);
        self.next_rung().stretch(first, last, buckets);
        let rung = &mut self.rungs[self.used - 1];
        self.near.drain(..).for_each(|key| rung.push(key, &mut self.cells));
    }

    fn next_rung(&mut self) -> &mut Rung {
        if self.used == self.rungs.len() {
            self.rungs.push(Rung::default());
        }
        self.used += 1;
        &mut self.rungs[self.used - 1]
    }
}

impl Rung {
    /// Resets the rung to cover the times `first..=last`, using at most `buckets` buckets.
    fn stretch(&mut self, first: u64, last: u64, buckets: usize) {
        let length = last - first;
        self.width = u64::BITS - (length / buckets as u64).leading_zeros();
        self.buckets.clear();
        self.buckets.resize((length >> self.width) as usize + 1, NONE);
        (self.start, self.last, self.next) = (first, last, 0);
    }

    /// Returns the inclusive range of times that a bucket covers.
    fn stretch_of(&self, bucket: usize) -> (u64, u64) {
        let first = self.start + ((bucket as u64) << self.width);
        // Clamp the last bucket to the end of the rung, because later keys are stored elsewhere.
        (first, first.saturating_add((1 << self.width) - 1).min(self.last))
    }

    #[inline(always)]
    fn push(&mut self, key: u128, cells: &mut ListArena) {
        // The bounds check also catches a key that is earlier than the rung.
        let bucket =
            &mut self.buckets[time(key).wrapping_sub(self.start).wrapping_shr(self.width) as usize];
        *bucket = cells.put(ListNode { key, next: *bucket });
    }

    /// Advances past the next non-empty bucket, and returns its index.
    fn next_bucket(&mut self) -> Option<usize> {
        let full = self.buckets.get(self.next..)?.iter().position(|&list| list != NONE)?;
        let bucket = self.next + full;
        self.next = bucket + 1;
        Some(bucket)
    }
}

impl ListArena {
    #[inline]
    fn put(&mut self, cell: ListNode) -> u32 {
        if self.free == NONE {
            return self.put_behind(cell);
        }
        let place = self.free;
        let free = &mut self.cells[place as usize];
        self.free = free.next;
        *free = cell;
        place
    }

    #[inline(never)]
    fn put_behind(&mut self, cell: ListNode) -> u32 {
        self.cells.push(cell);
        u32::try_from(self.cells.len() - 1).expect("fewer than 2³² keys")
    }

    #[inline]
    fn take(&mut self, place: u32) -> ListNode {
        let cell = self.cells[place as usize];
        self.cells[place as usize].next = self.free;
        self.free = place;
        cell
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::rng::RngKey;
    use std::collections::BTreeSet;

    /// Applies the same mix of pushes and pops to a ladder queue and a `BTreeSet`, and asserts that they return the
    /// same keys. The keys' times increase as the test goes on.
    fn agrees(seed: u64, pending: u64, mut spread: impl FnMut(u64) -> u128) {
        let mut draw = RngKey::new(seed).draw();
        let (mut ladder, mut tree) = (LadderQueue::new(), BTreeSet::new());
        let (mut now, mut arrivals) = (0, 0);
        for number in 0..20_000 {
            while draw.below(pending + 1) >= tree.len() as u64 {
                arrivals += 1;
                let key = ((now + spread(draw.word())) & !0xFFFF_FFFF) | arrivals;
                tree.insert(key);
                ladder.push(key);
            }
            assert_eq!(ladder.first(), tree.first().copied(), "after {number}");
            now = tree.pop_first().unwrap_or(now);
            ladder.remove_first();
        }
    }

    #[test]
    fn the_least_key_comes_first_however_many_are_pending() {
        for pending in [1, 10, 100, 1_000, 10_000] {
            agrees(pending, pending, |word| u128::from(word) << 32);
        }
    }

    #[test]
    fn keys_that_crowd_are_spread_again_and_again() {
        // Half of the keys are packed into a range that is 2⁶⁰ times narrower than the range of the other half.
        agrees(1, 5_000, |word| u128::from(word) << if word % 2 == 0 { 60 } else { 0 });
        agrees(2, 5_000, |word| u128::from(word % 7) << 32);
        agrees(3, 5_000, |_| 0);
    }

    #[test]
    fn a_key_of_a_crowded_instant_does_not_pass_the_others() {
        let mut ladder = LadderQueue::new();
        for key in 0..100_000 {
            ladder.push(key);
            assert!(ladder.near.len() <= SORTED + 1);
        }
        for key in 0..100_000 {
            assert_eq!(ladder.first(), Some(key));
            ladder.remove_first();
            ladder.push(100_000 + key);
        }
        assert_eq!(ladder.first(), Some(100_000));
    }

    #[test]
    fn a_cleared_ladder_is_an_empty_one() {
        let mut ladder = LadderQueue::new();
        (0..1_000).for_each(|key| ladder.push(key << 40));
        assert_eq!(ladder.first(), Some(0));
        ladder.clear();
        assert_eq!(ladder.first(), None);
        ladder.push(5);
        assert_eq!(ladder.first(), Some(5));
    }
}
