//! Measures how stale the results of reads are.

use std::collections::BTreeMap;

use sim_core::history::{HistoryTimestamp, Outcome, Value};
use sim_core::internal::engine::Simulator;
use sim_core::{Duration, Time};

/// A sentinel that is used as the completion time of a write that was never acknowledged.
const NEVER: HistoryTimestamp = HistoryTimestamp { time: Time::MAX, order: u64::MAX };
/// The completion time of the implicit initial write, which leaves every object empty.
const BEFORE_ALL: HistoryTimestamp = HistoryTimestamp { time: Time::ZERO, order: 0 };

/// The writes and reads of an object, in order of invocation.
#[derive(Default)]
struct RegisterHistory {
    writes: Vec<WriteOperation>,
    reads: Vec<ReadOperation>,
}

struct WriteOperation {
    value: Value,
    invoked: HistoryTimestamp,
    ended: HistoryTimestamp,
}

struct ReadOperation {
    /// The returned values. There may be several if the store exposes concurrent writes.
    found: Vec<Value>,
    invoked: HistoryTimestamp,
}

/// Returns the staleness of each read that received a reply. Staleness is the time from when the returned value was
/// overwritten to when the read was invoked, or zero if the value was still current.
pub(crate) fn staleness(run: &dyn Simulator) -> Vec<Duration> {
    let mut registers: BTreeMap<Value, RegisterHistory> = BTreeMap::new();
    let mut place = 0;
    run.operations(&mut |operation| {
        let reading = run.reading(place);
        place += 1;
        let Some(reading) = reading else { return };
        let Some(object) = reading.object else { return };
        let (register, invoked) = (registers.entry(object).or_default(), operation.invoked);
        let is_ok = matches!(operation.outcome, Outcome::Ok(_));
        let value = match (reading.function, reading.given) {
            ("read", _) => {
                let found = match reading.found {
                    Some(Value::List(values)) => values,
                    found => found.into_iter().collect(),
                };
                register.reads.push(ReadOperation { found, invoked });
                return;
            }
            ("write", value) => value,
            ("delete", _) => Value::Nil,
            ("cas", Value::List(mut values)) if !reading.declined => match values.pop() {
                Some(value) => value,
                None => return,
            },
            _ => return,
        };
        let ended = operation.ended.filter(|_| is_ok).unwrap_or(NEVER);
        register.writes.push(WriteOperation { value, invoked, ended });
    });
    registers.values().flat_map(RegisterHistory::staleness).collect()
}

impl RegisterHistory {
    /// Returns the staleness of the reads of this object.
    ///
    /// A value counts as overwritten as soon as a later write completes. A write is only considered later if it was
    /// invoked after the write of that value had completed, so reads of a linearizable object are never stale.
    fn staleness(&self) -> Vec<Duration> {
        // `first_ends[i]` is the earliest completion time among `writes[i..]`.
        let mut first_ends = vec![NEVER; self.writes.len() + 1];
        for (at, write) in self.writes.iter().enumerate().rev() {
            first_ends[at] = first_ends[at + 1].min(write.ended);
        }
        let overwritten = |ended: HistoryTimestamp| {
            first_ends[self.writes.partition_point(|write| write.invoked < ended)]
        };
        let mut values = BTreeMap::from([(&Value::Nil, overwritten(BEFORE_ALL))]);
        for write in &self.writes {
            let last = values.entry(&write.value).or_insert(BEFORE_ALL);
            *last = overwritten(write.ended).max(*last);
        }
        let reads = self.reads.iter().filter_map(|read| {
            // If the read returned several values, measure the staleness of the value that was overwritten last.
            let last = read.found.iter().filter_map(|value| values.get(value)).max()?;
            Some(read.invoked.time.since(last.time))
        });
        reads.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_ages_from_the_end_of_the_first_later_write() {
        let at = |order| HistoryTimestamp { time: Time::from_nanos(order * 10), order };
        let write = |value, invoked, ended| WriteOperation {
            value: Value::Number(value),
            invoked: at(invoked),
            ended: if ended == 0 { NEVER } else { at(ended) },
        };
        // The second and third writes are concurrent, and the fourth is never acknowledged.
        let writes = vec![write(1, 1, 2), write(2, 3, 6), write(3, 4, 5), write(4, 7, 0)];
        let found = [vec![], vec![1], vec![2], vec![3], vec![1, 3], vec![4], vec![9]];
        let read = |values: Vec<u64>| ReadOperation {
            found: values.into_iter().map(Value::Number).collect(),
            invoked: at(20),
        };
        let mut reads: Vec<ReadOperation> = found.into_iter().map(read).collect();
        reads[0].found.push(Value::Nil);
        let ages: Vec<u64> = RegisterHistory { writes, reads }
            .staleness()
            .into_iter()
            .map(Duration::as_nanos)
            .collect();
        // The initial value is overwritten at time 20, and value 1 at time 50. Value 9 is never written.
        assert_eq!(ages, [180, 150, 0, 0, 0, 0]);
    }
}
