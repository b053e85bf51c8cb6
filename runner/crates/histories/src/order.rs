//! The order of all invocations and returns, which is not always that of their lines: a history may be put together from
//! the logs of several clients.

use super::Call;

/// The indexes and times of all events, in the order of the lines.
#[derive(Default)]
pub(super) struct Order {
    events: usize,
    indexes: Vec<u64>,
    times: Vec<u64>,
    /// Whether each index is higher than the one before.
    is_indexed: bool,
    /// How often the time goes back from one event to the next.
    steps_back: usize,
}

impl Order {
    /// Adds the next event of the file, and returns its place among the lines, counted from one.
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

    /// Names events by their indexes if the whole history is in one line. Tells whether it is.
    pub(super) fn name_events(&self, calls: &mut [Call]) -> bool {
        let mut lines = calls.iter().flat_map(|call| call.lines).filter(|line| *line > 0);
        let first = lines.next();
        if self.events < 2 || lines.any(|line| Some(line) != first) {
            return false;
        }
        let is_told = self.indexes.len() == self.events;
        let index = |moment: u64| if is_told { told(&self.indexes)(moment) } else { moment - 1 };
        for call in calls {
            call.lines = [index(call.invoked), call.ended.map_or(0, index)];
        }
        true
    }

    /// Puts calls into their order, whose moments are places among the lines.
    ///
    /// An index says where an event belongs, if each has one of its own. Without it, logs that were written one behind the
    /// other show in the times: these go back where the next log begins, and nowhere else. Times that go back more
    /// often come from clocks that differ, and then the lines tell the order better.
    pub(super) fn sort(&self, calls: &mut [Call], processes: usize) {
        let is_whole = |told: &Vec<u64>| !told.is_empty() && told.len() == self.events;
        if is_whole(&self.indexes) {
            if self.is_indexed {
                return;
            }
            let mut indexes = self.indexes.clone();
            indexes.sort_unstable();
            if indexes.windows(2).all(|pair| pair[0] != pair[1]) {
                return rearrange(calls, told(&self.indexes));
            }
        }
        if is_whole(&self.times) && (1..=processes).contains(&self.steps_back) {
            rearrange(calls, told(&self.times));
        }
    }
}

/// Sorts all events by a key of their moments, and numbers them anew. Those of several logs with the same key are in no
/// order: then invocations come first.
pub(super) fn rearrange(calls: &mut [Call], key: impl Fn(u64) -> u64) {
    let mut events: Vec<(u64, bool, u64, usize)> = Vec::with_capacity(2 * calls.len());
    for (place, call) in calls.iter().enumerate() {
        events.push((key(call.invoked), false, call.invoked, place));
        events.extend(call.ended.map(|ended| (key(ended), true, ended, place)));
    }
    events.sort_unstable();
    for (moment, (_, is_return, _, place)) in (1..).zip(events) {
        let call = &mut calls[place];
        if is_return { call.ended = Some(moment) } else { call.invoked = moment }
    }
    calls.sort_by_key(|call| call.invoked);
}

/// The index or the time of the event at a moment.
fn told(events: &[u64]) -> impl Fn(u64) -> u64 {
    |moment| usize::try_from(moment).map_or(u64::MAX, |moment| events[moment - 1])
}
