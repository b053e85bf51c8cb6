//! The correctness properties that are checked for each workload. The properties of Maelstrom's workloads use the same
//! checkers as `sim check`.

mod events;
mod finals;
pub(crate) mod leases;
mod missed_write;
mod queue;
pub(crate) mod siblings;
pub(crate) mod slots;
pub(crate) mod verified;
pub(crate) mod workloads;

use serde_json::Value;
use sim_core::check::{CheckLimits, HistoryChecker, Verified};
use sim_core::history::{History, Outcome};
use sim_core::report::{Evidence, PropertyResult};
use sim_histories::Consistency;

use self::verified::VerifiedCounter;
use crate::workloads::answer::OperationResult;
use crate::workloads::operation::Operation;

/// Expands to the properties of all workloads, followed by the given extra properties.
macro_rules! with_workloads {
    ($($own:expr),* $(,)?) => {{
        use sim_core::subject::Property;
        use sim_histories::Consistency;
        use $crate::workloads::checks::{
            check, final_state, from_rule, leases, searching, siblings, slots, transactions,
            verified, well_formed, workloads,
        };
        &[
            Property::of_the_history(
                "well_formed",
                "every reply has the format that its request requires",
                || from_rule(well_formed, verified::all_replies),
            ),
            Property::of_the_history(
                "echoes",
                "every reply echoes its request (`echo` workload)",
                || check(workloads::echoes, verified::echoes),
            ),
            Property::of_the_history(
                "unique_ids",
                "no identifier is generated twice (`unique-ids` workload)",
                || check(workloads::unique_ids, verified::identifiers),
            ),
            Property::of_the_history(
                "all_delivered",
                "every message eventually reaches every node (`broadcast` workload)",
                || final_state(workloads::all_delivered, verified::messages),
            ),
            Property::of_the_history(
                "no_lost_elements",
                "every element eventually reaches every node (`g-set` workload)",
                || final_state(workloads::no_lost_elements, verified::elements),
            ),
            Property::of_the_history(
                "right_sum",
                "the counter eventually equals the sum of all additions (`g-counter` and `pn-counter` workloads)",
                || final_state(workloads::right_sum, verified::counter),
            ),
            Property::of_the_history(
                "logs_keep_order",
                "logs never lose, duplicate or reorder messages (`kafka` workload)",
                || final_state(workloads::logs_keep_order, verified::logs),
            ),
            Property::of_the_history(
                "linearizable",
                "every operation takes effect atomically between its request and its reply (`lin-kv` workload)",
                || searching(workloads::linearizable, verified::registers),
            ),
            Property::of_the_history(
                "strict_serializable",
                "transactions appear to run one at a time, in real-time order",
                || transactions(Consistency::StrictSerializable),
            ),
            Property::of_the_history("serializable", "transactions appear to run one at a time", || {
                transactions(Consistency::Serializable)
            }),
            Property::of_the_history(
                "snapshot_isolation",
                "transactions read from a snapshot, and concurrent ones never write the same key",
                || transactions(Consistency::SnapshotIsolation),
            ),
            Property::of_the_history("read_committed", "transactions read only committed data", || {
                transactions(Consistency::ReadCommitted)
            }),
            Property::of_the_history(
                "one_holder",
                "no two clients hold the lock at the same time (for `acquire` requests)",
                || from_rule(leases::one_holder, verified::grants),
            ),
            Property::of_the_history(
                "tokens_rise",
                "every grant has a higher token than all earlier grants (for `acquire` requests)",
                || from_rule(leases::tokens_rise, verified::grants),
            ),
            Property::of_the_history(
                "refused_only_if_held",
                "the lock is refused only while another client holds it (for `acquire` requests)",
                || from_rule(leases::refused_only_if_held, verified::grants),
            ),
            Property::of_the_history(
                "no_lost_write",
                "a value is kept until a client that has read it overwrites it (for `put` requests)",
                || final_state(siblings::no_lost_write, verified::siblings),
            ),
            Property::of_the_history(
                "no_stale_sibling",
                "no value is returned together with one that supersedes it (for `get` requests)",
                || check(siblings::no_stale_sibling, verified::siblings),
            ),
            Property::of_the_history(
                "same_siblings",
                "all nodes eventually have the same values (for `get` requests)",
                || final_state(siblings::same_siblings, verified::siblings),
            ),
            Property::of_the_history(
                "one_value_chosen",
                "all replies for a slot return the same proposed value (for `propose` requests)",
                || from_rule(slots::one_value_chosen, verified::proposals),
            ),
            $($own),*
        ]
    }};
}
pub(crate) use with_workloads;

/// Creates the checker of the bank, a workload that only real servers have.
pub(crate) fn balanced() -> BoxedChecker {
    check(workloads::bank, verified::bank)
}

/// Creates the checker of the queue, a workload that only real servers have.
pub(crate) fn no_lost_messages() -> BoxedChecker {
    checker(verified::queue, |it, _| {
        queue::no_lost_messages(it.operations(), it.faults_ended(), &|id| it.delivery(id))
    })
}

/// An operation recorded in a history.
type HistoryEntry = sim_core::history::Operation<Operation, OperationResult>;

/// Adapts a function to the checker trait.
struct FnChecker<F> {
    check: F,
    count: VerifiedCounter,
}

impl<F: Fn(&History<Operation, OperationResult>, CheckLimits<'_>) -> PropertyResult>
    HistoryChecker<Operation, OperationResult> for FnChecker<F>
{
    fn check(
        &mut self,
        history: &History<Operation, OperationResult>,
        limits: CheckLimits<'_>,
    ) -> PropertyResult {
        (self.check)(history, limits)
    }

    fn verified(&self, history: &History<Operation, OperationResult>) -> Option<Verified> {
        Some((self.count)(history.operations()))
    }
}

type BoxedChecker = Box<dyn HistoryChecker<Operation, OperationResult>>;

fn checker(
    count: VerifiedCounter,
    check: impl Fn(&History<Operation, OperationResult>, CheckLimits<'_>) -> PropertyResult + 'static,
) -> BoxedChecker {
    Box::new(FnChecker { check, count })
}

/// Creates a checker from a function whose search can be limited.
pub(crate) fn searching(
    property: fn(&[HistoryEntry], CheckLimits<'_>) -> PropertyResult,
    count: VerifiedCounter,
) -> BoxedChecker {
    checker(count, move |history, limits| property(history.operations(), limits))
}

/// Creates a history checker from `rule`, which returns `Err` with the evidence if it finds a violation.
pub(crate) fn from_rule(
    rule: fn(&[HistoryEntry]) -> Result<(), Evidence>,
    count: VerifiedCounter,
) -> BoxedChecker {
    checker(count, move |history, _| to_check_result(rule(history.operations())))
}

/// Creates a checker from a function whose result may be inconclusive.
pub(crate) fn check(
    property: fn(&[HistoryEntry]) -> PropertyResult,
    count: VerifiedCounter,
) -> BoxedChecker {
    checker(count, move |history, _| property(history.operations()))
}

/// Creates a checker for a property of the final state. The `property` function receives the history and the time at
/// which the last fault ended.
pub(crate) fn final_state(
    property: fn(&[HistoryEntry], finals::LastFaultEnd) -> PropertyResult,
    count: VerifiedCounter,
) -> BoxedChecker {
    checker(count, move |history, _| property(history.operations(), history.faults_ended()))
}

pub(crate) fn transactions(consistency: Consistency) -> BoxedChecker {
    checker(verified::transactions, move |history, _| {
        workloads::isolated(history.operations(), consistency)
    })
}

fn to_check_result(result: Result<(), Evidence>) -> PropertyResult {
    result.err().map_or(PropertyResult::Held, PropertyResult::Violated)
}

/// Returns the operation's result, if it got a well-formed reply.
const fn result(entry: &HistoryEntry) -> Option<&Value> {
    match &entry.outcome {
        Outcome::Ok(OperationResult::Value(value)) => Some(value),
        _ => None,
    }
}

/// Formats an operation with its outcome, such as `c1#3 acquire: 7`.
fn describe(entry: &HistoryEntry) -> String {
    match (&entry.request, result(entry)) {
        (Operation::Read(_), Some(Value::Null)) => {
            format!("{} {:?}: the key does not exist", entry.id, entry.request)
        }
        _ => format!("{} {:?}: {}", entry.id, entry.request, entry.outcome),
    }
}

/// Builds the evidence of an anomaly. Its text ends with one operation per line.
fn evidence(anomaly: &'static str, details: &str, operations: &[&HistoryEntry]) -> Evidence {
    let lines: String = operations.iter().map(|entry| format!("\n  {}", describe(entry))).collect();
    Evidence::anomaly(anomaly, format!("{anomaly}: {details}{lines}"))
        .with_requests(operations.iter().map(|entry| entry.id))
}

/// Checks that every reply matches its workload's schema.
pub(crate) fn well_formed(history: &[HistoryEntry]) -> Result<(), Evidence> {
    history.iter().try_for_each(|entry| match &entry.outcome {
        Outcome::Ok(OperationResult::Malformed(why)) => {
            Err(Evidence::wrong_reply(entry.id, format!("{} {:?}: {why}", entry.id, entry.request)))
        }
        _ => Ok(()),
    })
}

#[cfg(test)]
mod tests {
    use sim_core::history::HistoryTimestamp;
    use sim_core::report::FailureKind;
    use sim_core::{ClientId, Duration, RequestId, Time};

    use super::*;

    pub(super) const NO_FAULTS: finals::LastFaultEnd = Some(Time::ZERO);

    /// Parses operations of the form `CLIENT FROM UNTIL REQUEST => RESULT`, in invocation order. Times are in
    /// milliseconds.
    pub(super) fn history(lines: &str) -> Vec<HistoryEntry> {
        let operation = |(number, line): (u32, &str)| {
            let (request, result) = line.trim().split_once(" => ").unwrap();
            let words: Vec<&str> = request.splitn(4, ' ').collect();
            let moment = |word: &str| {
                let order = word.parse().unwrap();
                HistoryTimestamp { time: Time::ZERO + Duration::from_millis(order), order }
            };
            HistoryEntry {
                id: RequestId { client: ClientId(words[0].parse().unwrap()), number },
                request: Operation::from_script(words[3]),
                invoked: moment(words[1]),
                ended: Some(moment(words[2])),
                outcome: match result {
                    "refused" => Outcome::Refused,
                    "unknown" => Outcome::Unknown,
                    value => {
                        Outcome::Ok(OperationResult::Value(serde_json::from_str(value).unwrap()))
                    }
                },
            }
        };
        (1..).zip(lines.split(';')).map(operation).collect()
    }

    /// Returns the name of the anomaly that a check reported, or the string `holds` if the check passed.
    pub(super) fn verdict(verdict_of: Result<(), Evidence>) -> String {
        let Err(evidence) = verdict_of else { return "holds".into() };
        let FailureKind::Anomaly(name) = evidence.kind else { panic!("{evidence}") };
        name.into()
    }
}
