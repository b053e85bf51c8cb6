//! Splits a history into one sequence of events for each key, in order of occurrence.
//!
//! This takes linear time. Invocations and returns are numbered consecutively, so they can be sorted by storing them in
//! a table indexed by [`HistoryTimestamp::order`](crate::history::HistoryTimestamp::order).

use super::Model;
use crate::observe::history::{Operation, Outcome};

/// The invocation or return of an operation, identified by its index in the history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Event {
    Invoked(u32),
    /// The client received a result. Operations that timed out have no such event.
    Returned(u32),
}

/// The events of each key.
pub(super) struct EventsByKey<K> {
    /// The keys in sorted order, each paired with the index of its event list in `events`.
    keys: Vec<(K, usize)>,
    /// A list of events for each key. Lists left over from earlier histories are kept so that their allocations can be
    /// reused.
    events: Vec<Vec<Event>>,
    /// All events in the order in which they occurred. Each is paired with the index of its key's list in `events`.
    moments: Vec<Option<(Event, usize)>>,
}

impl<K> Default for EventsByKey<K> {
    fn default() -> Self {
        Self { keys: Vec::new(), events: Vec::new(), moments: Vec::new() }
    }
}

impl<K: Ord> EventsByKey<K> {
    /// Splits a history by key, replacing the previous contents of `self`. Refused operations and reads without a
    /// result are omitted, because they cannot affect the verdict. So are the keys that are missing from the sorted list
    /// `only`, if there is one.
    pub(super) fn split<M: Model<Key = K>>(
        &mut self,
        operations: &[Operation<M::Operation, M::Result>],
        only: Option<&[K]>,
    ) {
        self.keys.clear();
        self.moments.clear();
        // Each operation has at most two events, its invocation and its return, and events are numbered from one.
        self.moments.resize(2 * operations.len() + 1, None);
        for (position, operation) in (0..).zip(operations) {
            let returned = match operation.outcome {
                Outcome::Refused => continue,
                Outcome::Unknown if M::is_read(&operation.request) => continue,
                Outcome::Unknown => None,
                Outcome::Ok(_) => operation.ended,
            };
            let key = M::key(&operation.request);
            if only.is_some_and(|only| only.binary_search(&key).is_err()) {
                continue;
            }
            let row = self.row(key);
            self.put(operation.invoked.order, Event::Invoked(position), row);
            if let Some(returned) = returned {
                self.put(returned.order, Event::Returned(position), row);
            }
        }
        for &(event, row) in self.moments.iter().flatten() {
            self.events[row].push(event);
        }
    }

    /// The number of keys.
    pub(super) fn len(&self) -> usize {
        self.keys.len()
    }

    /// Returns the key at the given index in sorted order, and its events.
    pub(super) fn get(&self, index: usize) -> (&K, &[Event]) {
        let (key, row) = &self.keys[index];
        (key, &self.events[*row])
    }

    fn put(&mut self, order: u64, event: Event, row: usize) {
        let order = usize::try_from(order).expect("an event number fits in a usize");
        self.moments[order] = Some((event, row));
    }

    fn row(&mut self, key: K) -> usize {
        match self.keys.binary_search_by(|(other, _)| other.cmp(&key)) {
            Ok(found) => self.keys[found].1,
            Err(index) => {
                let row = self.keys.len();
                self.keys.insert(index, (key, row));
                match self.events.get_mut(row) {
                    Some(events) => events.clear(),
                    None => self.events.push(Vec::new()),
                }
                row
            }
        }
    }
}
