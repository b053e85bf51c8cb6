//! Recognises the most common violation of linearizability: a read that misses a write that has taken effect.
//!
//! If a later read returns the write, the first read was stale. Otherwise the write is lost as far as any client can
//! tell. A history cannot rule out that a replica still had it, so the name of that anomaly admits both.

use serde_json::Value;
use sim_core::history::Outcome;
use sim_core::report::Evidence;

use super::{HistoryEntry, evidence, result};
use crate::workloads::operation::Operation;

/// Returns more specific evidence if one of the violation's reads missed one of its writes.
pub(super) fn recognise(history: &[&HistoryEntry], violation: &Evidence) -> Option<Evidence> {
    let offending: Vec<_> =
        history.iter().filter(|entry| violation.requests.contains(&entry.id)).collect();
    let read = offending
        .iter()
        .filter(|entry| value_read(entry).is_some())
        .max_by_key(|entry| entry.ended)?;
    let (key, returned) = value_read(read)?;
    let writers = |value: &Value| -> Vec<_> {
        let writes_it = |(written, number): (u32, u64)| written == key && *value == number;
        history.iter().filter(|entry| value_written(entry).is_some_and(writes_it)).collect()
    };
    // A write has taken effect once it is acknowledged, or once another read has returned its value.
    let earlier = || offending.iter().rev().filter(|entry| precedes(entry, read));
    let acknowledged = earlier().find(|entry| {
        value_written(entry).is_some_and(|(written, value)| written == key && *returned != value)
    });
    let (write, witness) = acknowledged.map(|write| (*write, *write)).or_else(|| {
        earlier().find_map(|entry| {
            let (_, value) = value_read(entry).filter(|(other, _)| *other == key)?;
            let [write] = writers(value)[..] else { return None };
            Some((write, *entry))
        })
    })?;
    let (_, missed) = value_written(write)?;

    let mut sources = writers(returned);
    sources.retain(|source| !precedes(read, source));
    let is_older = match sources[..] {
        [] => returned.is_null(),
        _ => sources.iter().all(|source| precedes(source, write)),
    };
    if !is_older {
        return None;
    }
    let (known, invoked) = (witness.ended?.time, read.invoked.time);
    let (how, mut shown) = match acknowledged {
        Some(_) => (String::from("acknowledged"), vec![*write, **read]),
        None => (format!("seen by {}", witness.id), vec![*write, *witness, **read]),
    };
    if let Some(source) = sources.last() {
        shown.insert(0, source);
    }
    let facts = format!(
        "{} was {how} at {known}, but {}, sent at {invoked}, did not see it",
        write.id, read.id
    );
    let missed = Value::from(missed);
    let later = history
        .iter()
        .find(|entry| precedes(read, entry) && value_read(entry) == Some((key, &missed)));
    let (anomaly, details) = match later {
        Some(later) if writers(&missed).len() == 1 => {
            ("stale read", format!("{facts}, although {} later did", later.id))
        }
        Some(_) => (LOST_WRITE, facts),
        None => (LOST_WRITE, format!("{facts}, and neither did any later read")),
    };
    Some(evidence(anomaly, &details, &shown))
}

const LOST_WRITE: &str = "lost write or stale read";

/// Whether `first` succeeded before `second` was invoked.
fn precedes(first: &HistoryEntry, second: &HistoryEntry) -> bool {
    result(first).is_some() && first.ended.is_some_and(|ended| ended.order < second.invoked.order)
}

/// Returns the key and the result of a successful read.
fn value_read(entry: &HistoryEntry) -> Option<(u32, &Value)> {
    match entry.request {
        Operation::Read(key) | Operation::ReadExisting(key) => Some((key, result(entry)?)),
        _ => None,
    }
}

/// Returns the key and the value of a write that may have taken effect.
const fn value_written(entry: &HistoryEntry) -> Option<(u32, u64)> {
    match (&entry.request, &entry.outcome) {
        (_, Outcome::Refused) => None,
        (Operation::Write(key, value) | Operation::Cas(key, _, value), _) => Some((*key, *value)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use sim_core::check::CheckLimits;
    use sim_core::report::PropertyResult;

    use crate::workloads::checks::tests::{history, verdict};
    use crate::workloads::checks::workloads::linearizable;

    fn anomaly(reads: &str) -> String {
        let history =
            history(&format!("1 1 2 write 0 1 => null; 1 3 4 write 0 2 => null; {reads}"));
        match linearizable(&history, CheckLimits::default()) {
            PropertyResult::Violated(evidence) => verdict(Err(evidence)),
            other => format!("{other:?}"),
        }
    }

    #[test]
    fn a_missed_write_is_named_by_what_later_reads_return() {
        assert_eq!(anomaly("2 5 6 read 0 => 2"), "Held");
        assert_eq!(anomaly("2 5 6 read 0 => 1"), "lost write or stale read");
        assert_eq!(anomaly("2 5 6 read 0 => null"), "lost write or stale read");
        assert_eq!(anomaly("2 5 6 read 0 => 1; 2 7 8 read 0 => 2"), "stale read");
        let overlapping = "1 5 20 write 0 3 => null; 2 6 7 read 0 => 3; 2 8 9 read 0 => 2";
        assert_eq!(anomaly(overlapping), "lost write or stale read");
        assert_eq!(anomaly(&format!("{overlapping}; 2 21 22 read 0 => 3")), "stale read");
        assert_eq!(anomaly("2 5 6 read 0 => 9"), "garbage read");
    }
}
