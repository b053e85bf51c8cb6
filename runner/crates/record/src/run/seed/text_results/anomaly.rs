//! Recovers the name of an anomaly, such as `stale read`, from a checker's message.
//!
//! This is needed if a user's checker passes on only the text of a built-in one, or writes `NAME: DETAILS` itself. The
//! wordings of all releases are recognised.

use std::cmp::Ordering;
use std::collections::BTreeSet;

pub(super) fn named(message: &str) -> Option<&str> {
    let first = message.lines().next()?;
    if first.contains(" is not linearizable: ") {
        return not_linearizable(message);
    }
    if first.contains(" the isolation level") || first.contains(" cannot be isolated") {
        return Some(not_isolated(message.split_once("\nbecause\n")?.1));
    }
    // Other checkers start their message with the anomaly: `lost element: c1#1 added 1, and …`.
    let (name, _) = first.split_once(": ")?;
    // Remove the anomaly's code in Adya's classification, such as the `(G1b)` in `intermediate read (G1b)`.
    let name = name.split_once(" (G").map_or(name, |(name, _)| name);
    name.chars().all(|letter| letter.is_ascii_lowercase() || " -".contains(letter)).then_some(name)
}

/// One of the conflicting operations in a linearizability report, such as
/// `c2#1  323.000..325.000  get z  returned absent`.
struct ReportedOperation<'a> {
    id: &'a str,
    /// The invocation time, in microseconds.
    invoked: u64,
    ended: u64,
    verb: &'a str,
    result: &'a str,
}

impl<'a> ReportedOperation<'a> {
    fn read(line: &'a str) -> Option<Self> {
        let (operation, result) =
            line.rsplit_once("  returned ").or_else(|| line.rsplit_once("  told "))?;
        let mut words = operation.split_whitespace();
        let (id, (invoked, ended)) = (words.next()?, words.next()?.split_once("..")?);
        let micros = |millis: &str| millis.replace('.', "").parse().ok();
        let verb = words.next()?.split(|letter: char| !letter.is_alphabetic()).next()?;
        let (invoked, ended) = (micros(invoked)?, micros(ended).unwrap_or(u64::MAX));
        Some(Self { id, invoked, ended, verb, result })
    }

    /// Returns whether `other` is a separate, concurrent operation with the same kind and result as this operation.
    fn is_concurrent_duplicate_of(&self, other: &Self) -> bool {
        let overlap = self.invoked < other.ended && other.invoked < self.ended;
        self.id != other.id && overlap && (self.verb, self.result) == (other.verb, other.result)
    }
}

/// Classifies a linearizability violation by comparing the actual and expected results of the offending operation.
fn not_linearizable(message: &str) -> Option<&'static str> {
    let window = message.lines().skip(1).take_while(|line| line.starts_with(' '));
    let window: Vec<ReportedOperation<'_>> = window.filter_map(ReportedOperation::read).collect();
    let (_, end) = message
        .split_once("\nno valid order lets ")
        .or_else(|| message.split_once("\nno order lets "))?;
    let stuck = window.iter().find(|row| end.split(' ').next() == Some(row.id))?;
    let (state, due) = state_and_result(end.lines().nth(1)?)?;
    let is_read = ["get", "read"].iter().any(|verb| stuck.verb.eq_ignore_ascii_case(verb));
    if is_read || state == due {
        // The report lists only the operations involved in the conflict. If it lists nothing but the read, the read
        // returned a value that no write could have produced.
        return Some(if window.len() == 1 { "garbage read" } else { "stale read" });
    }
    if window.iter().any(|one| window.iter().any(|other| one.is_concurrent_duplicate_of(other))) {
        return Some("one reply twice");
    }
    // Treat the object as a counter. If the result overshoots the expected value, an update was applied twice. If it
    // falls short, an update was lost.
    let number = |text: &str| text.parse::<i128>().ok();
    let (state, due, result) = (number(state)?, number(due)?, number(stuck.result)?);
    Some(match result.cmp(&due) {
        Ordering::Equal => return None,
        side if side == due.cmp(&state) => "duplicate write",
        _ => "lost write",
    })
}

/// Parses the state and the expected result from a line such as ``with 1 stored, the result would be `2` ``.
fn state_and_result(line: &str) -> Option<(&str, &str)> {
    if let Some(line) = line.strip_prefix("  in state ") {
        return line
            .split_once(" it would return ")
            .or_else(|| line.split_once(" it would be told "));
    }
    line.strip_prefix("  with ")?.strip_suffix('`')?.split_once(" stored, the result would be `")
}

/// Maps phrases that can appear in a checker's explanation to the anomaly that each phrase indicates.
const REASONS: [(&str, &str); 15] = [
    (" what it appended", "own write missed"),
    (" twice and got different results", "non-repeatable read"),
    (" twice, and it had changed", "non-repeatable read"),
    (" in different orders", "incompatible order"),
    (" which no transaction appended", "garbage read"),
    (" that transaction aborted", "aborted read"),
    (" and that was undone", "aborted read"),
    (" a duplicate of what ", "duplicate write"),
    (" twice what ", "duplicate write"),
    (" interleaved or reordered", "torn appends"),
    (" not in one piece ", "torn appends"),
    (" only a part of ", "intermediate read"),
    (" its own append", "future read"),
    (" must not be concurrent", "lost update"),
    (" so they did not overlap", "lost update"),
];

/// Classifies a dependency cycle according to the anti-dependencies in it. An anti-dependency arises when a
/// transaction's read does not see another transaction's write.
fn not_isolated(reasons: &str) -> &'static str {
    if let Some((_, name)) = REASONS.iter().find(|(words, _)| reasons.contains(words)) {
        return name;
    }
    let missed = reasons.lines().filter_map(|line| {
        line.split_once(" but did not see what ").or_else(|| line.split_once(" without what "))
    });
    let missed = missed.filter(|(read, _)| !read.contains(" was read with "));
    let keys: Vec<&str> = missed.filter_map(|(read, _)| read.rsplit(' ').next()).collect();
    match (keys.len(), keys.iter().collect::<BTreeSet<_>>().len()) {
        (0, _) => "circular information flow",
        (1, _) if reasons.contains(" was answered before ") => "stale read",
        (1, _) => "read skew",
        (_, 1) => "lost update",
        _ => "write skew",
    }
}

#[cfg(test)]
mod tests {
    use sim_core::check::linearizable::{Model, judge};
    use sim_core::history::{History, Outcome};
    use sim_core::id::ClientId;
    use sim_core::report::{FailureKind, PropertyResult};
    use sim_core::{RequestId, Time};

    use super::*;
    use crate::run::scenario::catalogue::Catalogue;
    use sim_scenario::ScenarioSource;

    #[test]
    fn a_name_may_have_a_label_in_brackets() {
        assert_eq!(named("intermediate read (G1b): c1#1 read 7"), Some("intermediate read"));
        assert_eq!(named("c1#1 (G): read 7"), None);
    }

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
        let (results, mut asked) =
            (operations.each_ref().map(|pair| pair.1), operations.into_iter());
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
        let PropertyResult::Violated(evidence) = judge::<CounterModel>().evaluate(&history) else {
            panic!("the history should not be linearizable")
        };
        let FailureKind::Anomaly(name) = &evidence.kind else { panic!("{evidence}") };
        assert_eq!(named(&evidence.text), Some(&**name));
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

    #[test]
    fn messages_of_earlier_releases_have_their_anomalies() {
        let counter = "key () is not linearizable: 2 operations conflict (times in ms)\n  \
                       c1#1  1.000..2.000  Add(1)  returned 1\n  \
                       c2#1  3.000..4.000  Add(1)  returned 1\n\
                       no order lets c2#1 return 1:\n  in state 1 it would return 2\n";
        assert_eq!(named(counter), Some("lost write"));
        let lists = "these 2 transactions cannot be isolated from each other\nbecause\n  \
                     c1#1 read y without what c2#1 appended\n  \
                     c2#1 read x without what c1#1 appended\n";
        assert_eq!(named(lists), Some("write skew"));
    }

    /// The checkers name the anomalies themselves, and their messages must lead to the same names.
    #[test]
    fn known_flaws_have_their_anomalies() {
        for (flaw, anomaly) in [
            ("raft/flaws/no_read_index", Some("stale read")),
            ("erasure_code/flaws/returns_unfinished", Some("stale read")),
            ("erasure_code/flaws/mixes_versions", Some("garbage read")),
            ("multi_paxos/flaws/retry_applied_again", Some("wrong reply")),
            ("lock_manager/flaws/does_it_twice", Some("duplicate write")),
            ("lock_manager/flaws/no_fencing", Some("lost update")),
            ("percolator/flaws/reads_past_locks", Some("read skew")),
            ("table_commits/flaws/keeps_its_reads", Some("write skew")),
            ("table_commits/flaws/repeats_in_doubt", Some("future read")),
            ("raft/flaws/vote_not_durable", None),
        ] {
            let path = format!("{}/../../../scenarios/{flaw}.yaml", env!("CARGO_MANIFEST_DIR"));
            let scenario = ScenarioSource::read(path)
                .and_then(|source| Catalogue::from_iter(sim_protocols::engines()).prepare(&source));
            let report = scenario.unwrap_or_else(|errors| panic!("{errors}")).worker().run(0);
            let (_, evidence) = report.violated().unwrap_or_else(|| panic!("{flaw} passes"));
            assert_eq!(report.anomaly(), anomaly, "{flaw}: {evidence}");
        }
        assert_eq!(named("lost element: c1#1 added 1"), Some("lost element"));
        assert_eq!(named("not within 2s of the last fault: there is no leader"), None);
    }
}
