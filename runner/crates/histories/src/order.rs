//! Determines the order in which all invocations and returns happened. This can differ from their order in the history
//! file, because the file may be a concatenation of several clients' logs.

use super::Call;

/// The `:index` and `:time` of each event, in file order.
#[derive(Default)]
pub(super) struct EventOrderingKeys {
    events: usize,
    indexes: Vec<u64>,
    times: Vec<u64>,
    /// Whether the indexes are strictly increasing.
    is_indexed: bool,
    /// How many times the timestamp decreases from one event to the next.
    steps_back: usize,
}

impl EventOrderingKeys {
    /// Adds the next event, and returns its one-based position in the file.
    pub(super) fn add(&mut self, index: Option<u64>, time: Option<u64>) -> u64 {
        if let (Some(index), true) = (index, self.indexes.len() == self.events) {
            self.is_indexed = self.indexes.last().is_none_or(|last| *last < index)
                && (self.is_indexed || self.events == 0);
            self.indexes.push(index);
        }
        if let (Some(time), true) = (time, self.times.len() == self.events) {
            self.steps_back += usize::from(self.times.last().is_some_and(|last| *last > time));
            self.times.push(time);
        }
        self.events += 1;
        self.events as u64
    }

    /// Returns the latest timestamp, if every event has one.
    pub(super) fn last_time(&self) -> Option<u64> {
        self.times.iter().copied().max().filter(|_| self.times.len() == self.events)
    }

    /// Replaces the line numbers in `calls` with event indexes if the whole history is on a single line, where line
    /// numbers would be useless. Returns whether they were replaced.
    pub(super) fn name_events(&self, calls: &mut [Call]) -> bool {
        let mut lines = calls.iter().flat_map(|call| call.lines).filter(|line| *line > 0);
        let first = lines.next();
        if self.events < 2 || lines.any(|line| Some(line) != first) {
            return false;
        }
        let has_indexes = self.indexes.len() == self.events;
        let index =
            |moment: u64| if has_indexes { lookup(&self.indexes)(moment) } else { moment - 1 };
        for call in calls {
            call.lines = [index(call.invoked), call.ended.map_or(0, index)];
        }
        true
    }

    /// Converts the calls' positions from file order to the order in which the events happened.
    ///
    /// If every event has a unique index, the events are sorted by index. Otherwise, they are sorted by timestamp if
    /// the file looks like a concatenation of logs, meaning that the timestamp only decreases where a new log starts.
    /// More frequent decreases indicate skewed clocks. In that case the file order is kept, because it is more
    /// reliable.
    pub(super) fn sort(&self, calls: &mut [Call], processes: usize) {
        let is_whole = |values: &Vec<u64>| !values.is_empty() && values.len() == self.events;
        if is_whole(&self.indexes) {
            if self.is_indexed {
                return;
            }
            let mut indexes = self.indexes.clone();
            indexes.sort_unstable();
            if indexes.windows(2).all(|pair| pair[0] != pair[1]) {
                return rearrange(calls, lookup(&self.indexes));
            }
        }
        if is_whole(&self.times) && (1..=processes).contains(&self.steps_back) {
            rearrange(calls, lookup(&self.times));
        }
    }
}

/// Sorts all events by `key` and renumbers them. When keys are equal, invocations are sorted before returns, so that
/// the operations involved are treated as concurrent.
fn rearrange(calls: &mut [Call], key: impl Fn(u64) -> u64) {
    let mut events: Vec<(u64, bool, u64, usize)> = Vec::with_capacity(2 * calls.len());
    for (index, call) in calls.iter().enumerate() {
        events.push((key(call.invoked), false, call.invoked, index));
        events.extend(call.ended.map(|ended| (key(ended), true, ended, index)));
    }
    events.sort_unstable();
    for (moment, (_, is_return, _, index)) in (1..).zip(events) {
        let call = &mut calls[index];
        if is_return { call.ended = Some(moment) } else { call.invoked = moment }
    }
    calls.sort_by_key(|call| call.invoked);
}

/// Returns a function that maps an event's one-based position in the file to its entry in `events`, which holds either
/// the `:index` or the `:time` of every event.
fn lookup(events: &[u64]) -> impl Fn(u64) -> u64 {
    |moment| usize::try_from(moment).map_or(u64::MAX, |moment| events[moment - 1])
}
