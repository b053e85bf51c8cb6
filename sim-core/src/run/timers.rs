//! The named timers of one process (rule 5 in the crate docs).
//!
//! Postponing a timer only updates its deadline. When the timer's existing entry reaches the front of the event queue,
//! it is requeued with the new deadline. Requeuing does not change the order of simultaneous events, because ties are
//! broken by an arrival number that is allocated when the timer is set.
//!
//! Arrival numbers are never reused. If an entry's number is not the one that the timer expects, the entry is stale:
//! either the timer was reset or its process has ended.

use crate::run::queue::EventSequenceNumber;
use crate::values::hash::content;
use crate::values::integer_map::IntegerMap;
use crate::values::rng::RngKey;
use crate::values::time::{Duration, Time};

use std::hash::Hash;
use std::mem::discriminant;

pub(crate) type Deadline = (Time, EventSequenceNumber);

pub(crate) struct Timers<T> {
    slots: Vec<TimerSlot<T>>,
    /// Maps the hash of a timer's name to its slot, for every slot after the first `FEW`. The index is needed because a
    /// protocol that sets one timer per request soon has thousands of slots.
    by_name: TimerIndex,
    /// The kinds of timers that the machine's earlier processes set.
    earlier: TimerKinds<T>,
}

/// One timer of each variant that was set, and whether any timer of that variant fired.
pub(crate) struct TimerKinds<T>(pub(crate) Vec<(T, bool)>);

impl<T: Copy> TimerKinds<T> {
    pub(crate) fn extend(&mut self, timers: impl Iterator<Item = (T, bool)>) {
        for (timer, has_fired) in timers {
            match self.0.iter_mut().find(|(known, _)| discriminant(known) == discriminant(&timer)) {
                Some((_, any_has_fired)) => *any_has_fired |= has_fired,
                None => self.0.push((timer, has_fired)),
            }
        }
    }
}

/// Maps the hash of a timer's name to its slot. Most processes have few timers, so the map is allocated on first use.
struct TimerIndex(Option<IntegerMap>);

impl TimerIndex {
    /// The keys to try for a name. Different timers can have the same hash, so each takes the first free key.
    fn keys(name: u64) -> impl Iterator<Item = u64> {
        // The shift leaves room to count upwards without reaching `u64::MAX`.
        name >> 1..
    }

    fn insert(&mut self, name: u64, slot: u32) {
        let slots = self.0.get_or_insert_default();
        let free = Self::keys(name).find(|key| slots.get(*key).is_none());
        slots.insert(free.expect("there are more keys than timers"), slot);
    }

    fn find(&self, name: u64, is_match: &dyn Fn(usize) -> bool) -> Option<usize> {
        let slots = self.0.as_ref()?;
        let candidates = Self::keys(name).map_while(|key| slots.get(key));
        candidates.map(|slot| slot as usize).find(|slot| is_match(*slot))
    }
}

/// The number of slots that are searched linearly instead of being indexed. A linear search is faster when a protocol
/// has only a few timers.
const FEW: usize = 8;

/// One timer and its state.
pub(crate) struct TimerSlot<T> {
    timer: T,
    /// The hash of the timer's name, which is used to compute the run's fingerprint.
    pub(crate) name: u64,
    /// The key from which this timer's random durations are derived.
    key: RngKey,
    /// How many times the timer has been set.
    count: u64,
    has_fired: bool,
    pub(crate) expiry: TimerState,
}

/// The deadline of a timer, which can be moved or cancelled.
#[derive(Clone, Copy, Default)]
pub(crate) struct TimerState {
    /// When the timer fires, if it is set.
    deadline: Option<Deadline>,
    /// When the timer's current entry in the event queue is due. This is never later than `deadline`.
    queued: Option<Deadline>,
}

/// What to do with a timer's queue entry when it reaches the front of the queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum TimerEntryAction {
    /// The timer fires.
    Fires,
    /// The timer was postponed: queue it again.
    Later(Deadline),
    /// The timer was cancelled or replaced, so the entry is ignored.
    Stale,
}

impl<T: Copy + Eq + Hash> Timers<T> {
    pub(crate) const fn new() -> Self {
        Self { slots: Vec::new(), by_name: TimerIndex(None), earlier: TimerKinds(Vec::new()) }
    }

    /// Removes the timers of a process that has ended.
    pub(crate) fn clear(&mut self) {
        self.earlier.extend(self.slots.drain(..).map(|slot| (slot.timer, slot.has_fired)));
        self.by_name = TimerIndex(None);
    }

    /// Forgets the kinds of timers that earlier processes set.
    pub(crate) fn forget_kinds(&mut self) {
        self.earlier.0.clear();
    }

    /// Returns timers of every kind that this machine has set, each with whether it fired.
    pub(crate) fn all(&self) -> impl Iterator<Item = (T, bool)> {
        let current = self.slots.iter().map(|slot| (slot.timer, slot.has_fired));
        self.earlier.0.iter().copied().chain(current)
    }

    #[inline]
    fn find(&self, timer: T) -> Option<usize> {
        let few = &self.slots[..self.slots.len().min(FEW)];
        let first = few.iter().position(|slot| slot.timer == timer);
        if first.is_some() || self.slots.len() <= FEW { first } else { self.find_by_name(timer) }
    }

    #[inline(never)]
    fn find_by_name(&self, timer: T) -> Option<usize> {
        self.by_name.find(content(&timer), &|slot| self.slots[slot].timer == timer)
    }

    /// Finds or creates the slot for `timer`. Returns the slot's index and the slot itself.
    #[inline]
    pub(crate) fn slot(&mut self, timer: T, process: RngKey) -> (u32, &mut TimerSlot<T>) {
        let slot = self.find(timer).unwrap_or_else(|| self.add(timer, process));
        (slot as u32, &mut self.slots[slot])
    }

    #[cold]
    fn add(&mut self, timer: T, process: RngKey) -> usize {
        let name = content(&timer);
        let key = process.about(name);
        let slot = self.slots.len();
        let number = u32::try_from(slot).expect("more than 2³² timers");
        self.slots.push(TimerSlot {
            timer,
            name,
            key,
            count: 0,
            has_fired: false,
            expiry: TimerState::default(),
        });
        if slot >= FEW {
            self.by_name.insert(name, number);
        }
        slot
    }

    /// Reseeds every timer, so that its future random durations are derived from the key `process`.
    pub(crate) fn draw_from(&mut self, process: RngKey) {
        for slot in &mut self.slots {
            slot.key = process.about(slot.name);
        }
    }

    /// Postpones all deadlines later than `after` by the same amount, which preserves their order.
    pub(crate) fn postpone(&mut self, after: Time, by: Duration) {
        let deadlines = self.slots.iter_mut().filter_map(|slot| slot.expiry.deadline.as_mut());
        for (time, _) in deadlines.filter(|(time, _)| *time > after) {
            *time = time.saturating_add(by);
        }
    }

    /// Returns the timers whose deadline is `now`, and how many times each has been set.
    pub(crate) fn due_at(&self, now: Time) -> impl Iterator<Item = (&T, u64)> {
        self.slots.iter().filter_map(move |slot| {
            (slot.expiry.deadline?.0 == now).then_some((&slot.timer, slot.count))
        })
    }

    pub(crate) fn cancel(&mut self, timer: T) {
        if let Some(slot) = self.find(timer) {
            self.slots[slot].expiry.cancel();
        }
    }

    /// Decides what to do when a queue entry for the timer in `slot` becomes due.
    #[inline]
    pub(crate) fn on_due(&mut self, slot: u32, due: Deadline) -> TimerEntryAction {
        let slot = self.slots.get_mut(slot as usize);
        slot.map_or(TimerEntryAction::Stale, |slot| slot.expiry.on_due(due))
    }

    /// Fires the timer in `slot` and returns its name. Returns `None` if the timer was cancelled or reset while the
    /// node was busy.
    pub(crate) fn fire(&mut self, slot: u32, due: Deadline) -> Option<T> {
        let slot = self.slots.get_mut(slot as usize)?;
        let fires = slot.expiry.fire(due);
        slot.has_fired |= fires;
        fires.then_some(slot.timer)
    }
}

impl<T> TimerSlot<T> {
    /// Returns the key from which to derive this timer's next random duration.
    #[inline]
    pub(crate) const fn next_key(&mut self) -> RngKey {
        self.count += 1;
        self.key.about(self.count)
    }
}

impl TimerState {
    /// Sets the timer's deadline. Returns `true` if the caller must add an entry to the event queue, because no
    /// existing entry is due by that deadline.
    #[inline]
    pub(crate) fn set(&mut self, deadline: Deadline) -> bool {
        self.deadline = Some(deadline);
        let served = self.queued.is_some_and(|queued| queued <= deadline);
        if !served {
            self.queued = Some(deadline);
        }
        !served
    }

    pub(crate) const fn cancel(&mut self) {
        self.deadline = None;
    }

    /// Decides what to do with a queue entry that has become due.
    #[inline]
    pub(crate) fn on_due(&mut self, due: Deadline) -> TimerEntryAction {
        if self.queued != Some(due) {
            return TimerEntryAction::Stale;
        }
        self.queued = None;
        match self.deadline {
            None => TimerEntryAction::Stale,
            Some(deadline) if deadline == due => TimerEntryAction::Fires,
            Some(deadline) => {
                self.queued = Some(deadline);
                TimerEntryAction::Later(deadline)
            }
        }
    }

    /// Fires the timer and returns `true`. Returns `false` without firing if the timer was cancelled or reset after its
    /// entry was taken off the queue.
    pub(crate) fn fire(&mut self, due: Deadline) -> bool {
        let fires = self.deadline == Some(due);
        if fires {
            self.deadline = None;
        }
        fires
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::queue::EventQueue;

    #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
    enum Timer {
        Election,
        Heartbeat,
    }

    const KEY: RngKey = RngKey::new(1);

    fn at(nanos: u64, queue: &mut EventQueue<()>) -> Deadline {
        (Time::from_nanos(nanos), queue.arrive())
    }

    /// Sets a timer, and returns its slot and whether a new queue entry is needed.
    fn set(timers: &mut Timers<Timer>, timer: Timer, deadline: Deadline) -> (u32, bool) {
        let (slot, named) = timers.slot(timer, KEY);
        (slot, named.expiry.set(deadline))
    }

    #[test]
    fn a_postponed_timer_keeps_one_entry_and_fires_once() {
        let mut queue = EventQueue::new();
        let mut timers = Timers::new();
        let (first, second) = (at(10, &mut queue), at(30, &mut queue));
        let (slot, queued) = set(&mut timers, Timer::Election, first);
        assert!(queued);
        assert_eq!(set(&mut timers, Timer::Election, second), (slot, false));
        assert_eq!(timers.on_due(slot, first), TimerEntryAction::Later(second));
        assert_eq!(timers.on_due(slot, second), TimerEntryAction::Fires);
        assert_eq!(timers.fire(slot, second), Some(Timer::Election));
        assert_eq!(timers.fire(slot, second), None);
    }

    #[test]
    fn a_timer_set_earlier_needs_another_entry_and_the_old_one_is_stale() {
        let mut queue = EventQueue::new();
        let mut timers = Timers::new();
        let (late, early) = (at(30, &mut queue), at(10, &mut queue));
        let (slot, _) = set(&mut timers, Timer::Heartbeat, late);
        assert_eq!(set(&mut timers, Timer::Heartbeat, early), (slot, true));
        assert_eq!(timers.on_due(slot, early), TimerEntryAction::Fires);
        assert!(timers.fire(slot, early).is_some());
        assert_eq!(timers.on_due(slot, late), TimerEntryAction::Stale);
    }

    #[test]
    fn a_cancelled_timer_never_fires_even_if_it_already_surfaced() {
        let mut queue = EventQueue::new();
        let mut timers = Timers::new();
        let deadline = at(10, &mut queue);
        let (slot, _) = set(&mut timers, Timer::Election, deadline);
        assert_eq!(timers.on_due(slot, deadline), TimerEntryAction::Fires);
        timers.cancel(Timer::Election);
        assert_eq!(timers.fire(slot, deadline), None);
    }

    #[test]
    fn entries_of_a_process_that_is_gone_are_stale() {
        let mut queue = EventQueue::new();
        let mut timers = Timers::new();
        let old = at(10, &mut queue);
        let (slot, _) = set(&mut timers, Timer::Election, old);
        timers.clear();
        assert_eq!(timers.on_due(slot, old), TimerEntryAction::Stale);
        let (slot, _) = set(&mut timers, Timer::Election, at(20, &mut queue));
        assert_eq!(timers.on_due(slot, old), TimerEntryAction::Stale);
    }

    #[test]
    fn each_of_many_timers_has_a_slot_of_its_own() {
        let mut queue = EventQueue::new();
        let mut timers = Timers::new();
        let deadlines: Vec<Deadline> = (0..100).map(|nanos| at(nanos, &mut queue)).collect();
        let set = |timers: &mut Timers<usize>, timer| {
            let (slot, named) = timers.slot(timer, KEY);
            named.expiry.set(deadlines[timer]);
            slot
        };
        let slots: Vec<u32> = (0..100).map(|timer| set(&mut timers, timer)).collect();
        assert!(slots.is_sorted_by(|one, next| one < next), "{slots:?}");
        assert_eq!((0..100).map(|timer| set(&mut timers, timer)).collect::<Vec<_>>(), slots);
        (0..100).step_by(2).for_each(|timer| timers.cancel(timer));
        let fired = (0..100).filter_map(|timer| timers.fire(slots[timer], deadlines[timer]));
        assert_eq!(fired.collect::<Vec<_>>(), (1..100).step_by(2).collect::<Vec<_>>());
    }

    #[test]
    fn timers_with_equal_or_adjacent_hashes_are_all_found() {
        let names = [u64::MAX, 4, 6, 4, 5, u64::MAX, 8];
        let mut index = TimerIndex(None);
        (0..).zip(names).for_each(|(slot, name)| index.insert(name, slot));
        for (slot, name) in names.into_iter().enumerate() {
            assert_eq!(index.find(name, &|found| found == slot), Some(slot));
        }
        assert_eq!(index.find(4, &|_| false), None);
    }

    #[test]
    fn each_timer_and_each_setting_of_it_draws_its_own() {
        let mut timers = Timers::new();
        let mut keys = Vec::new();
        for timer in [Timer::Election, Timer::Heartbeat, Timer::Election, Timer::Heartbeat] {
            keys.push(timers.slot(timer, KEY).1.next_key());
        }
        keys.dedup();
        assert_eq!(keys.len(), 4);
        assert_ne!(keys[0], keys[2]);
    }
}
