//! Tests the names that the checker gives to the anomalies that it finds.

use sim_core::check::CheckLimits;
use sim_core::check::linearizable::{Model, judge};
use sim_core::history::{History, Outcome};
use sim_core::report::{FailureKind, PropertyResult};
use sim_core::{ClientId, RequestId, Time};

#[derive(PartialEq, Debug)]
enum Operation {
    Add(i64),
    Total,
}

/// A counter whose operations return the updated total.
struct CounterModel;

impl Model for CounterModel {
    type Operation = Operation;
    type Result = i64;
    type Key = ();
    type State = i64;

    fn key(_: &Operation) {}

    fn initial((): &()) -> i64 {
        0
    }

    fn apply(total: &i64, operation: &Operation) -> (i64, i64) {
        let total = if let Operation::Add(more) = operation { total + more } else { *total };
        (total, total)
    }
}

/// Builds a history in which two clients each perform one operation, and returns the name of the anomaly found in
/// it.
fn of_two(operations: [(Operation, i64); 2], are_concurrent: bool) -> String {
    let mut history = History::default();
    let (results, mut asked) = (operations.each_ref().map(|pair| pair.1), operations.into_iter());
    let order = if are_concurrent { [0, 1, 0, 1] } else { [0, 0, 1, 1] };
    for (millis, client) in (1..).zip(order) {
        let (time, client) = (Time::from_nanos(millis * 1_000_000), ClientId(client));
        if history.open(client).is_some() {
            history.complete(client, Outcome::Ok(results[client.index()]), time);
        } else {
            history.invoke(
                RequestId { client, number: 1 },
                asked.next().expect("there are two operations").0,
                time,
            );
        }
    }
    let PropertyResult::Violated(evidence) =
        judge::<CounterModel>().check(&history, CheckLimits::default())
    else {
        panic!("the history should not be linearizable")
    };
    let FailureKind::Anomaly(name) = &evidence.kind else { panic!("{evidence}") };
    name.to_string()
}

#[test]
fn counter_anomalies_are_distinguished() {
    use Operation::{Add, Total};
    assert_eq!(of_two([(Add(1), 1), (Add(1), 1)], true), "one reply twice");
    assert_eq!(of_two([(Add(1), 1), (Add(1), 1)], false), "lost write");
    assert_eq!(of_two([(Add(-1), -1), (Add(-1), -1)], false), "lost write");
    assert_eq!(of_two([(Add(1), 1), (Add(1), 3)], false), "duplicate write");
    assert_eq!(of_two([(Add(1), 1), (Total, 0)], false), "stale read");
}
