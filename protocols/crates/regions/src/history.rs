//! Consistency checks on the history of client operations.

use sim_core::history::{Operation, Outcome};
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::{Command, Kv, Output};
use sim_protocol_parts::prelude::*;

use super::{ClientOperation, Reply, Request, Version};

type ClientHistory = History<Request, Reply>;

/// `linearizable`: each operation served by a leaseholder takes effect at a single instant between request and reply.
#[derive(Clone, Copy, Default, Debug)]
pub struct LinearizabilityChecker;

impl HistoryChecker<Request, Reply> for LinearizabilityChecker {
    fn check(&mut self, history: &ClientHistory, limits: CheckLimits<'_>) -> PropertyResult {
        Kv::linearizable().check(&by_row(history), limits)
    }
}

/// Converts the history to single-key operations.
///
/// A two-key transaction is split into two writes, and the second write is attributed to an extra client. An
/// asynchronous write may be lost, so it is given an unknown outcome. Bounded-staleness reads are omitted.
fn by_row(history: &ClientHistory) -> History<Command, Output> {
    let operations = history.operations();
    let clients = operations.iter().map(|operation| operation.id.client.0 + 1).max().unwrap_or(0);
    let mut moments = Vec::new();
    for operation in operations {
        let put = |key, value| Command::Put { key, value };
        let (first, second) = match operation.request.ask {
            ClientOperation::Put(key, value) | ClientOperation::PutAsync(key, value) => {
                (put(key, value), None)
            }
            ClientOperation::PutBoth(one, other, value) => {
                (put(one, value), Some(put(other, value)))
            }
            ClientOperation::Get(key) => (Command::Get { key }, None),
            ClientOperation::GetWithin(..)
            | ClientOperation::Move(..)
            | ClientOperation::Split(_) => continue,
        };
        let is_async = matches!(operation.request.ask, ClientOperation::PutAsync(..));
        let outcome = match &operation.outcome {
            Outcome::Ok(reply) if !is_async => Outcome::Ok(reply.output),
            Outcome::Refused => Outcome::Refused,
            _ => Outcome::Unknown,
        };
        for (command, offset) in [(Some(first), 0), (second, clients)] {
            let Some(command) = command else { continue };
            let mut id = operation.id;
            id.client = ClientId(id.client.0 + offset);
            moments.push((operation.invoked, id, Ok(command)));
            moments.extend(operation.ended.map(|ended| (ended, id, Err(outcome.clone()))));
        }
    }
    moments.sort_by_key(|(moment, ..)| *moment);
    let mut converted = History::default();
    for (moment, id, event) in moments {
        match event {
            Ok(command) => converted.invoke(id, command, moment.time),
            Err(outcome) => drop(converted.complete(id.client, outcome, moment.time).id),
        }
    }
    converted
}

/// Maps each acknowledged write to its version. Asynchronous writes are omitted because they may have no unique
/// version: such a write can be lost, and then applied again with a later version by a delayed retry.
fn versions(history: &ClientHistory) -> BTreeMap<(Key, u64), Version> {
    let acknowledged = history.operations().iter().filter_map(|operation| {
        let Outcome::Ok(reply) = &operation.outcome else { return None };
        match operation.request.ask {
            ClientOperation::Put(key, value) | ClientOperation::PutBoth(key, _, value) => {
                Some(((key, value), reply.version))
            }
            _ => None,
        }
    });
    acknowledged.collect()
}

/// Returns the version of the value that `operation` read, or `None` if it is not a successful read.
fn read(
    versions: &BTreeMap<(Key, u64), Version>,
    operation: &Operation<Request, Reply>,
) -> Option<Version> {
    let Outcome::Ok(reply) = &operation.outcome else { return None };
    let key = operation.request.ask.key();
    match reply.output {
        Output::Value(value) => Some(*versions.get(&(key, value)).unwrap_or(&reply.version)),
        Output::Absent => Some(Version::default()),
        _ => None,
    }
}

/// `bounded_staleness`: a bounded-staleness read sees every acknowledged write that is older than the bound.
#[derive(Clone, Copy, Default, Debug)]
pub struct BoundedStaleness;

impl HistoryChecker<Request, Reply> for BoundedStaleness {
    fn check(&mut self, history: &ClientHistory, _: CheckLimits<'_>) -> PropertyResult {
        let versions = versions(history);
        // For each row, the time of each acknowledgement and the highest version acknowledged by then.
        let mut writes: BTreeMap<Key, Vec<(Time, Version)>> = BTreeMap::new();
        let mut ended: Vec<_> = history.operations().iter().collect();
        ended.sort_by_key(|operation| operation.ended);
        for operation in ended {
            if let (
                ClientOperation::Put(key, _) | ClientOperation::PutBoth(key, ..),
                Outcome::Ok(reply),
                Some(ended),
            ) = (operation.request.ask, &operation.outcome, operation.ended)
            {
                let row = writes.entry(key).or_default();
                let latest = row.last().map_or(reply.version, |(_, last)| reply.version.max(*last));
                row.push((ended.time, latest));
            }
        }
        for operation in history.operations() {
            let ClientOperation::GetWithin(key, bound) = operation.request.ask else { continue };
            let (Some(found), Some(row)) = (read(&versions, operation), writes.get(&key)) else {
                continue;
            };
            // Allow for clock drift of up to 0.1 %.
            let bound = Duration::from_nanos(bound.as_nanos() / 1_000 * 1_001);
            let invoked = operation.invoked.time;
            let older = row.partition_point(|(ended, _)| ended.saturating_add(bound) < invoked);
            if let Some((ended, version)) = older.checked_sub(1).map(|last| row[last])
                && found < version
            {
                return Evidence::wrong_reply(
                    operation.id,
                    format!(
                        "{} read version {found:?} of {key:?}, although version {version:?} \
                     had been acknowledged {} earlier",
                        operation.id,
                        invoked.since(ended)
                    ),
                )
                .into();
            }
        }
        PropertyResult::Held
    }
}

/// `read_your_writes`: a client never reads a value older than one it has already written or read.
#[derive(Clone, Copy, Default, Debug)]
pub struct ReadYourWrites;

impl HistoryChecker<Request, Reply> for ReadYourWrites {
    fn check(&mut self, history: &ClientHistory, _: CheckLimits<'_>) -> PropertyResult {
        let versions = versions(history);
        let mut seen: BTreeMap<(ClientId, Key), (Version, bool)> = BTreeMap::new();
        for operation in history.operations() {
            let Outcome::Ok(reply) = &operation.outcome else { continue };
            let (id, ask) = (operation.id, operation.request.ask);
            let last = seen.get(&(id.client, ask.key())).copied();
            let found = match ask {
                ClientOperation::Move(..) | ClientOperation::Split(_) => continue,
                _ if ask.is_read() => read(&versions, operation).unwrap_or_default(),
                _ => reply.version,
            };
            if let Some((last, is_async)) = last
                && found < last
            {
                // Allow an older version after a change of leaseholder, because an asynchronous write may be lost when
                // its leaseholder fails.
                if is_async && last.epoch < reply.version.epoch {
                    continue;
                }
                return Evidence::wrong_reply(
                    id,
                    format!(
                        "{id} read version {found:?} of {:?}, although its client had already \
                     seen version {last:?}",
                        ask.key()
                    ),
                )
                .into();
            }
            seen.insert(
                (id.client, ask.key()),
                (found, matches!(ask, ClientOperation::PutAsync(..))),
            );
        }
        PropertyResult::Held
    }
}

#[cfg(test)]
mod tests {
    use super::super::Epoch;
    use super::super::testing::X;
    use super::*;
    use sim_protocol_parts::testing::request;

    const fn version(length: u64) -> Version {
        Version { epoch: Epoch(1), length }
    }

    /// Builds a history in which a single client performs one operation per second.
    fn history(operations: &[(ClientOperation, Output, u64)]) -> ClientHistory {
        let mut history = History::default();
        for (number, (ask, output, length)) in (1..).zip(operations) {
            let time = Time::from_nanos(u64::from(number) * 1_000_000_000);
            let (id, seen) = (request(number), Version::default());
            history.invoke(id, Request { ask: *ask, seen }, time);
            let reply = Reply { output: *output, version: version(*length) };
            history.complete(id.client, Outcome::Ok(reply), time);
        }
        history
    }

    fn holds(
        mut checker: impl HistoryChecker<Request, Reply>,
        operations: &[(ClientOperation, Output, u64)],
    ) -> bool {
        matches!(checker.check(&history(operations), CheckLimits::default()), PropertyResult::Held)
    }

    #[test]
    fn a_read_within_a_bound_may_be_that_old() {
        let reads = |bound| {
            let nearby = ClientOperation::GetWithin(X, Duration::from_millis(bound));
            let writes = [
                (ClientOperation::Put(X, 7), Output::Done, 1),
                (ClientOperation::Put(X, 8), Output::Done, 2),
            ];
            holds(BoundedStaleness, &[writes[0], writes[1], (nearby, Output::Value(7), 2)])
        };
        assert!(reads(1_500));
        assert!(!reads(500));
    }

    #[test]
    fn a_client_reads_its_writes() {
        let write = (ClientOperation::Put(X, 7), Output::Done, 2);
        assert!(holds(ReadYourWrites, &[write, (ClientOperation::Get(X), Output::Value(7), 2)]));
        assert!(!holds(ReadYourWrites, &[write, (ClientOperation::Get(X), Output::Absent, 2)]));
    }

    /// Regression test for a case found by a sweep. An asynchronous write was acknowledged and then lost, and a delayed
    /// retry later applied it again.
    #[test]
    fn an_asynchronous_write_may_be_written_again() {
        let writes = [
            (ClientOperation::PutAsync(X, 7), Output::Done, 1),
            (ClientOperation::Put(X, 8), Output::Done, 2),
        ];
        assert!(holds(
            ReadYourWrites,
            &[writes[0], writes[1], (ClientOperation::Get(X), Output::Value(7), 3)]
        ));
        assert!(!holds(
            ReadYourWrites,
            &[writes[0], writes[1], (ClientOperation::Get(X), Output::Value(7), 1)]
        ));
    }

    #[test]
    fn only_leaseholder_operations_are_linearizable() {
        let write = (ClientOperation::PutBoth(X, Key(1), 7), Output::Done, 2);
        let nearby = ClientOperation::GetWithin(X, Duration::from_secs(5));
        assert!(holds(
            LinearizabilityChecker,
            &[write, (ClientOperation::Get(Key(1)), Output::Value(7), 2)]
        ));
        assert!(holds(LinearizabilityChecker, &[write, (nearby, Output::Absent, 0)]));
        assert!(!holds(
            LinearizabilityChecker,
            &[write, (ClientOperation::Get(Key(1)), Output::Absent, 2)]
        ));
        let write = (ClientOperation::PutAsync(X, 7), Output::Done, 2);
        assert!(holds(
            LinearizabilityChecker,
            &[write, (ClientOperation::Get(X), Output::Absent, 2)]
        ));
    }
}
