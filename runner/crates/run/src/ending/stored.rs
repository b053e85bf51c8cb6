//! Works out from a history what each object must contain, and whether a read has shown that.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use sim_core::Time;
use sim_core::history::{HistoryTimestamp, Outcome, Value};
use sim_core::internal::engine::{Continuation, OperationView};
use sim_core::report::{Evidence, FailureKind};
use sim_core::subject::{DataAccess, DataEffect};
use sim_text::durations::length;

use super::rule::EndingRule;

/// The writes and the last read of each object.
#[derive(Default)]
pub(super) struct StoredData {
    objects: BTreeMap<Value, Object>,
    /// The last time at which a scripted request without accesses, such as an operator's action, was in progress.
    last_action: Time,
    /// Whether the workload has requests whose effects the protocol does not describe.
    pub(super) has_unknown_effects: bool,
}

#[derive(Default)]
struct Object {
    /// The writes that took effect or may have, newest first.
    writes: Vec<Write>,
    /// When the last successful read was invoked, and what it returned.
    last_read: Option<(HistoryTimestamp, Value)>,
    /// Each successful read that returned a single value or nothing, newest first.
    reads: Vec<(usize, Value)>,
    /// A generated operation that reads the object, and writes nothing.
    reader: Option<usize>,
}

struct Write {
    operation: usize,
    effect: DataEffect,
    invoked: HistoryTimestamp,
    acknowledged: Option<HistoryTimestamp>,
}

/// An object that has to be read back.
#[derive(Clone)]
pub(crate) struct Unread {
    pub(super) object: Value,
    pub(super) reader: Option<usize>,
    pub(super) contents: Contents,
}

/// What a read has yet to return.
#[derive(Clone)]
pub(super) enum Contents {
    /// The value of the operation `write`, or of one that could have replaced it.
    Register {
        write: usize,
        /// The values that are not older than it in real time.
        current: Vec<Value>,
        /// The values that are older, but that can win if nodes order writes by their own timestamps.
        older: Vec<Value>,
    },
    /// These elements, each with the operation that added it.
    Elements(BTreeMap<Value, usize>),
    /// The sum of a counter, whose last acknowledged increment is the operation `write`.
    Sum { write: usize, allowed: RangeInclusive<i128> },
    /// Anything. The workload's checker assesses the result.
    Unknown,
}

impl Contents {
    /// Takes the result of a read into account, and returns an operation whose write is still missing.
    pub(super) fn missing_after(&mut self, found: &Value) -> Option<usize> {
        let returned = match found {
            Value::List(elements) => elements.as_slice(),
            _ => &[],
        };
        match self {
            Self::Register { write, current, older } => {
                // A store that keeps concurrent values returns a list of them.
                let is_allowed = |value: &Value| current.contains(value) || older.contains(value);
                (!is_allowed(found) && !returned.iter().any(is_allowed)).then_some(*write)
            }
            Self::Elements(missing) => {
                returned.iter().for_each(|element| _ = missing.remove(element));
                missing.values().min().copied()
            }
            Self::Sum { write, allowed } => {
                let sum = if *found == Value::Nil { 0 } else { found.to_string().parse().ok()? };
                (!allowed.contains(&sum)).then_some(*write)
            }
            Self::Unknown => None,
        }
    }

    /// Returns the last operation whose write a read must show, if one is known.
    pub(super) fn last_write(&self) -> Option<usize> {
        match self {
            Self::Register { write, .. } | Self::Sum { write, .. } => Some(*write),
            Self::Elements(missing) => missing.values().max().copied(),
            Self::Unknown => None,
        }
    }

    /// Whether a read that returns `found` leaves nothing for the history's checkers to add.
    pub(super) fn is_plainly(&self, found: &Value) -> bool {
        matches!(self, Self::Register { current, .. } if current.contains(found))
    }
}

impl StoredData {
    /// Collects the accesses of a whole history.
    pub(super) fn of(run: &dyn Continuation) -> Self {
        Self::since(0, run)
    }

    /// Collects the accesses from the operation `first` on.
    pub(super) fn since(first: usize, run: &dyn Continuation) -> Self {
        let mut stored = Self::default();
        for index in (first..run.operation_count()).rev() {
            stored.add_earlier(index, &run.operation(index), run.data_accesses(index), false);
        }
        stored
    }

    /// Returns the number of objects, if each is a register with an acknowledged write.
    pub(super) fn written_registers(&self) -> Option<usize> {
        let replaces =
            |it: &Write| it.acknowledged.is_some() && matches!(it.effect, DataEffect::Sets(_));
        self.objects.values().all(|it| it.writes.iter().any(replaces)).then_some(self.objects.len())
    }

    /// Removes an object, and returns what it must contain.
    pub(super) fn take_contents(&mut self, object: &Value, rule: &EndingRule) -> Contents {
        contents(self.objects.remove(object).unwrap_or_default().writes, rule.orders_by_real_time)
    }

    /// Adds an operation that was invoked before all those added so far.
    pub(super) fn add_earlier(
        &mut self,
        index: usize,
        operation: &OperationView<'_>,
        accesses: Vec<DataAccess>,
        is_ordinary: bool,
    ) {
        if accesses.is_empty() {
            self.has_unknown_effects |= is_ordinary && operation.is_success();
            if operation.kind.is_none() {
                self.last_action =
                    self.last_action.max(operation.ended.map_or(Time::MAX, |it| it.time));
            }
        }
        let has_succeeded = matches!(operation.outcome, Outcome::Ok(_)) && operation.is_success();
        let only_reads = is_ordinary && accesses.iter().all(DataAccess::is_read);
        for DataAccess { object, effect, .. } in accesses.into_iter().rev() {
            let (object, invoked) = (self.objects.entry(object).or_default(), operation.invoked);
            match effect {
                DataEffect::Reads(Some(found)) if has_succeeded => {
                    object.reader = object.reader.or_else(|| only_reads.then_some(index));
                    if !matches!(found, Value::List(_)) {
                        object.reads.push((index, found.clone()));
                    }
                    object.last_read.get_or_insert((invoked, found));
                }
                DataEffect::Reads(_) => {}
                _ if matches!(operation.outcome, Outcome::Refused) => {}
                effect => {
                    let acknowledged = operation.ended.filter(|_| has_succeeded);
                    object.writes.push(Write { operation: index, effect, invoked, acknowledged });
                }
            }
        }
    }

    /// Whether a write was acknowledged whose loss a read would show, if need be with the help of a checker.
    pub(super) fn has_writes(&self, has_checker: bool) -> bool {
        let mut writes = self.objects.values().flat_map(|object| &object.writes);
        writes.any(|it| {
            it.acknowledged.is_some() && (has_checker || it.effect != DataEffect::Changes)
        })
    }

    /// Finds a register's write that was acknowledged before a crash, and a read after that crash that returned an older
    /// value. A later write would hide this from the final reads.
    pub(super) fn missed_after_crash(&self, run: &dyn Continuation) -> Option<(usize, usize)> {
        let crashes = crash_times(run);
        self.objects.values().find_map(|Object { writes, reads, .. }| {
            // For each value, the moment by which all its writes had taken effect.
            let mut settled = BTreeMap::from([(&Value::Nil, 0)]);
            let mut by_acknowledgement = BTreeMap::new();
            for write in writes {
                let DataEffect::Sets(value) = &write.effect else { return None };
                let moment = settled.entry(value).or_default();
                *moment = write.acknowledged.map_or(u64::MAX, |at| at.order).max(*moment);
                by_acknowledgement.extend(write.acknowledged.map(|at| (at.time, write)));
            }
            reads.iter().rev().find_map(|(read, found)| {
                let crash = crashes.range(..run.operation(*read).invoked.time).next_back()?;
                let (_, write) = by_acknowledgement.range(..*crash).next_back()?;
                (*settled.get(found)? < write.invoked.order).then_some((write.operation, *read))
            })
        })
    }

    /// Returns the objects whose contents no read has shown since their last write and the last fault.
    pub(super) fn into_unread(
        self,
        run: &dyn Continuation,
        rule: &EndingRule,
        reads_all: bool,
    ) -> Vec<Unread> {
        let calm = run.last_fault().max(self.last_action);
        let unread = self.objects.into_iter().filter_map(|(name, object)| {
            let written = object.last_acknowledged()?;
            let mut contents = match self.has_unknown_effects && !rule.lists_durable {
                true => Contents::Unknown,
                false => contents(object.writes, rule.orders_by_real_time),
            };
            let read = object.last_read.filter(|(at, _)| *at > written && at.time >= calm);
            let is_shown = read.is_some_and(|(_, found)| contents.missing_after(&found).is_none());
            (reads_all || !is_shown).then_some(Unread {
                object: name,
                reader: object.reader,
                contents,
            })
        });
        unread.collect()
    }
}

impl Object {
    fn last_acknowledged(&self) -> Option<HistoryTimestamp> {
        self.writes.iter().filter_map(|write| write.acknowledged).max()
    }
}

fn contents(writes: Vec<Write>, is_real_time: bool) -> Contents {
    let Some(last) = writes.iter().find(|write| write.acknowledged.is_some()) else {
        return Contents::Unknown;
    };
    let (write, began) = (last.operation, last.invoked);
    if let Some(allowed) = possible_sums(&writes) {
        return Contents::Sum { write, allowed };
    }
    let (mut current, mut older) = (Vec::new(), Vec::new());
    let (mut added, mut removed) = (BTreeMap::new(), BTreeSet::new());
    let mut is_collection = false;
    for Write { operation, effect, acknowledged, .. } in writes {
        is_collection |= !matches!(effect, DataEffect::Sets(_));
        match effect {
            DataEffect::Sets(value) if acknowledged.is_none_or(|at| at > began) => {
                current.push(value)
            }
            DataEffect::Sets(value) => older.push(value),
            DataEffect::Adds(element) => added.extend(acknowledged.map(|_| (element, operation))),
            // Replicas may apply a removal after an addition that it preceded in real time.
            DataEffect::Removes(element) => _ = removed.insert(element),
            _ => return Contents::Unknown,
        }
    }
    if !is_collection {
        older.retain(|_| !is_real_time);
        return Contents::Register { write, current, older };
    }
    added.retain(|element, _| !removed.contains(element));
    if current.is_empty() && older.is_empty() {
        Contents::Elements(added)
    } else {
        Contents::Unknown
    }
}

/// Returns the times at which a crash or a kill has begun.
pub(super) fn crash_times(run: &dyn Continuation) -> BTreeSet<Time> {
    let crashes = run.plan().faults.iter().filter(|it| it.kind.category().is_crash_or_kill());
    crashes.map(|fault| fault.at).filter(|at| *at <= run.now()).collect()
}

/// If the writes are all increments, returns the sums that do not show the loss of one.
fn possible_sums(writes: &[Write]) -> Option<RangeInclusive<i128>> {
    let (mut least, mut most, mut can_shrink) = (0, 0, false);
    for Write { effect, acknowledged, .. } in writes {
        let DataEffect::Increments(amount) = *effect else { return None };
        least += i128::from(if acknowledged.is_some() { amount } else { amount.min(0) });
        most += i128::from(if acknowledged.is_some() { amount } else { amount.max(0) });
        can_shrink |= amount < 0;
    }
    Some(least..=if can_shrink { most } else { i128::MAX })
}

/// Calls an anomaly a lost write if it involves an element that was acknowledged before a crash, and that the last read
/// lacks. A checker of isolation would call that a cycle, and send the reader looking for the wrong kind of bug.
///
/// With several nodes, the read could also come from a replica that lags, so it must contain a later element.
pub(super) fn name_lost_write(run: &dyn Continuation, evidence: &mut Evidence) {
    let crashes = crash_times(run);
    let is_other_anomaly =
        matches!(&evidence.kind, FailureKind::Anomaly(name) if name != FailureKind::LOST_WRITE);
    if crashes.is_empty() || !is_other_anomaly {
        return;
    }
    let stored = StoredData::of(run);
    let involves = |index: usize| evidence.requests.contains(&run.operation(index).id);
    let lost = stored.objects.into_values().find_map(|Object { writes, last_read, .. }| {
        let (read, found) = last_read?;
        let Contents::Elements(mut missing) = contents(writes, true) else { return None };
        let returned = if let Value::List(elements) = found { elements } else { Vec::new() };
        let newest = returned.iter().filter_map(|element| missing.remove(element)).max();
        let until = if run.plan().nodes == 1 { read } else { run.operation(newest?).invoked };
        missing.into_values().find_map(|index| {
            let crash = *crashes.range(run.operation(index).ended?.time..).next()?;
            (crash < until.time && involves(index)).then(|| (run.operation(index).id, crash))
        })
    });
    if let Some((write, crash)) = lost {
        evidence.kind = FailureKind::Anomaly(FailureKind::LOST_WRITE.into());
        evidence.text = format!(
            "lost write: {write} was acknowledged before the crash at {}, and is missing after it\n{}",
            length(crash.since(Time::ZERO)),
            evidence.text
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use DataEffect::{Adds, Changes, Increments, Removes, Sets};
    use Value::{List, Nil, Number};

    /// Each write has the moments of its invocation and acknowledgement.
    fn after(writes: &[(DataEffect, u64, Option<u64>)], is_real_time: bool) -> Contents {
        let at = |order| HistoryTimestamp { time: Time::ZERO, order };
        let writes = writes.iter().enumerate().rev().map(|(operation, (effect, from, to))| Write {
            operation,
            effect: effect.clone(),
            invoked: at(*from),
            acknowledged: to.map(at),
        });
        contents(writes.collect(), is_real_time)
    }

    #[test]
    fn only_a_concurrent_or_unknown_write_can_replace_the_last_one() {
        let set = |value| Sets(Number(value));
        let writes =
            [(set(1), 1, None), (set(2), 2, Some(3)), (set(3), 4, Some(6)), (set(4), 5, Some(7))];
        let found = [Nil, Number(1), Number(2), Number(3), Number(4)];
        let missing = |is_real_time| {
            found.each_ref().map(|it| after(&writes, is_real_time).missing_after(it))
        };
        assert_eq!(missing(true), [Some(3), None, Some(3), None, None]);
        assert_eq!(missing(false), [Some(3), None, None, None, None]);
    }

    #[test]
    fn an_element_is_missing_until_some_read_returns_it() {
        let add = |value| Adds(Number(value));
        let writes = [
            (add(1), 1, Some(2)),
            (add(2), 3, Some(4)),
            (add(3), 5, None),
            (add(4), 6, Some(7)),
            (Removes(Number(4)), 8, None),
        ];
        let mut contents = after(&writes, true);
        assert_eq!(contents.missing_after(&Nil), Some(0));
        assert_eq!(contents.missing_after(&List(vec![Number(1)])), Some(1));
        assert_eq!(contents.missing_after(&List(vec![Number(2)])), None);
    }

    #[test]
    fn a_sum_must_include_each_acknowledged_increment() {
        let writes =
            [(Increments(2), 1, Some(2)), (Increments(-3), 3, Some(4)), (Increments(1), 5, None)];
        let found = [Value::Name("-3".into()), Value::Name("-1".into()), Number(0), Number(2)];
        let is_lost = found.map(|sum| after(&writes, true).missing_after(&sum).is_some());
        assert_eq!(is_lost, [true, false, false, true]);
    }

    #[test]
    fn an_undescribed_change_leaves_the_result_to_the_checker() {
        let writes = [(Sets(Number(1)), 1, Some(2)), (Changes, 3, None)];
        assert_eq!(after(&writes, true).missing_after(&Nil), None);
    }
}
