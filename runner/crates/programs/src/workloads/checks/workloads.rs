//! The properties that Maelstrom's workloads must satisfy. They are implemented with the same checkers that `sim check`
//! uses.

use serde_json::Value;
use sim_core::check::CheckLimits;
use sim_core::history::Outcome;
use sim_core::internal::check::workload::Anomaly;
use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind};
use sim_histories::recorder::{Datum, Step};
use sim_histories::{CheckRequest, CheckSettings, Consistency, HistoryError, Model, Verdict};

use super::events::{self, NOTHING};
use super::finals::{self, FinalReadFilter, LastFaultEnd};
use super::{HistoryEntry, evidence, missed_write, result};
use crate::workloads::answer::OperationResult;
use crate::workloads::operation::{Access, Operation, ServerOperation};

/// The money that account 0 of the bank starts with, as in Jepsen.
const BANK_TOTAL: i64 = 100;

pub(super) fn bank(history: &[HistoryEntry]) -> PropertyResult {
    use ServerOperation::{Balances, Transfer};
    let is_relevant =
        |operation: &Operation| matches!(operation, Operation::Server(Transfer(..) | Balances));
    let spec = CheckOptions { total: Some(BANK_TOTAL), ..workload("bank") };
    check_relevant(history, is_relevant, |operations| check_safety(operations, spec))
}

pub(crate) fn echoes(history: &[HistoryEntry]) -> PropertyResult {
    let is_relevant =
        |operation: &Operation| matches!(operation, Operation::Echo(_) | Operation::EchoText(_));
    check_relevant(history, is_relevant, |operations| check_safety(operations, workload("echo")))
}

pub(crate) fn unique_ids(history: &[HistoryEntry]) -> PropertyResult {
    let is_relevant = |operation: &Operation| matches!(operation, Operation::Generate);
    check_relevant(history, is_relevant, |operations| {
        check_safety(operations, workload("unique-ids"))
    })
}

pub(crate) fn all_delivered(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
) -> PropertyResult {
    let is_relevant = |operation: &Operation| {
        matches!(operation, Operation::Broadcast(_) | Operation::Messages(_))
    };
    check_relevant(history, is_relevant, |operations| {
        check_final_state(operations, faults_ended, "broadcast", "messages finally")
    })
}

pub(crate) fn no_lost_elements(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
) -> PropertyResult {
    let is_relevant =
        |operation: &Operation| matches!(operation, Operation::Insert(_) | Operation::Elements(_));
    check_relevant(history, is_relevant, |operations| {
        check_final_state(operations, faults_ended, "g-set", "elements finally")
    })
}

pub(crate) fn right_sum(history: &[HistoryEntry], faults_ended: LastFaultEnd) -> PropertyResult {
    let is_relevant =
        |operation: &Operation| matches!(operation, Operation::Add(_) | Operation::Count(_));
    check_relevant(history, is_relevant, |operations| {
        check_final_state(operations, faults_ended, "pn-counter", "count finally")
    })
}

pub(crate) fn logs_keep_order(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
) -> PropertyResult {
    let is_relevant = |operation: &Operation| {
        matches!(
            operation,
            Operation::Send(..)
                | Operation::Poll(_)
                | Operation::Drain(_)
                | Operation::Assign(_)
                | Operation::Commit
        )
    };
    check_relevant(history, is_relevant, |operations| {
        // Leave commits out of the checked history, because their effect is only visible in later polls.
        let others: Vec<&HistoryEntry> =
            operations.iter().copied().filter(|entry| entry.request != Operation::Commit).collect();
        let keys = others.iter().filter_map(|entry| match entry.request {
            Operation::Send(key, _) => Some(u64::from(key) + 1),
            _ => None,
        });
        check_final_state(
            &others,
            faults_ended,
            "kafka",
            &format!("drain {}", keys.max().unwrap_or(1)),
        )
    })
}

/// Checks that the register operations are linearizable.
///
/// In a run without `cas` operations, registers may start at 0, as they do in the `sim learn` exercises.
pub(crate) fn linearizable(history: &[HistoryEntry], limits: CheckLimits<'_>) -> PropertyResult {
    let is_read = |operation: &Operation| {
        matches!(operation, Operation::Read(_) | Operation::ReadExisting(_))
    };
    let is_relevant = |operation: &Operation| {
        is_read(operation) || matches!(operation, Operation::Write(..) | Operation::Cas(..))
    };
    let has_cas = history.iter().any(|entry| matches!(entry.request, Operation::Cas(..)));
    let was_read = |value: Value| {
        history.iter().any(|entry| is_read(&entry.request) && result(entry) == Some(&value))
    };
    let initial = if was_read(Value::Null) {
        NOTHING
    } else if !has_cas && was_read(0.into()) {
        "0"
    } else {
        "nil"
    };
    let spec = CheckOptions {
        model: Model::CasRegister,
        consistency: None,
        initial: Some(initial),
        total: None,
        limits,
    };
    check_relevant(history, is_relevant, |operations| match check_safety(operations, spec) {
        PropertyResult::Violated(evidence) => {
            missed_write::recognise(operations, &evidence).unwrap_or(evidence).into()
        }
        verdict => verdict,
    })
}

pub(super) fn isolated(history: &[HistoryEntry], consistency: Consistency) -> PropertyResult {
    // Use the requests rather than the replies to choose the model, because a buggy program could put any kind of
    // access in a reply.
    let has = |predicate: fn(&Access) -> bool| {
        history
            .iter()
            .any(|entry| matches!(&entry.request, Operation::Txn(all) if all.iter().any(predicate)))
    };
    let was_read = |value: &dyn Fn(&Value) -> bool| {
        let replies = history.iter().filter(|entry| matches!(entry.request, Operation::Txn(_)));
        let mut accesses = replies.filter_map(|entry| result(entry)?.as_array()).flatten();
        accesses.any(|access| access[0] == "r" && value(&access[2]))
    };
    let has_registers = !has(|it| matches!(it, Access::Append(..)))
        && (has(|it| matches!(it, Access::Write(..))) || was_read(&Value::is_number));
    let spec = CheckOptions {
        model: if has_registers { Model::RwRegister } else { Model::ListAppend },
        consistency: Some(consistency),
        initial: has_registers.then_some("nil"),
        total: None,
        limits: CheckLimits::default(),
    };
    let has_only_lists = !has_registers && !has(|it| matches!(it, Access::Write(..)));
    match check_relevant(
        history,
        |operation| matches!(operation, Operation::Txn(_)),
        |operations| {
            invalid_transaction(operations, has_only_lists)
                .map_or_else(|| check_safety(operations, spec), PropertyResult::Violated)
        },
    ) {
        // Add a hint if a read returned 0 although that value was never written. This is a common mistake in Go, where
        // a map returns 0 for a missing key.
        PropertyResult::Violated(mut evidence)
            if evidence.kind == FailureKind::Anomaly("garbage read".into())
                && was_read(&|it| *it == 0) =>
        {
            evidence.text.push_str("\nA read of a key that has no value must return null, not 0.");
            evidence.into()
        }
        outcome => outcome,
    }
}

/// Finds a reply with a step that no request of the workload can result in.
fn invalid_transaction(operations: &[&HistoryEntry], has_only_lists: bool) -> Option<Evidence> {
    let is_on_list =
        |step: &Step| matches!(step, Step::Append(..) | Step::Read(_, Datum::Nil | Datum::List(_)));
    operations.iter().find_map(|entry| {
        let expected = match events::steps(result(entry)?) {
            None => "a read, a write or an append",
            Some(steps) if has_only_lists && !steps.iter().all(is_on_list) => {
                "an append or a read of a list"
            }
            Some(_) => return None,
        };
        let details = format!("{} returned a step that is not {expected}", entry.id);
        Some(evidence("the replies do not fit the workload", &details, &[entry]))
    })
}

/// The specification that a history is checked against.
#[derive(Clone, Copy)]
pub(super) struct CheckOptions<'a> {
    model: Model,
    /// The consistency model to check, or `None` to use the default for `model`.
    consistency: Option<Consistency>,
    /// The initial value of every register, in EDN. If this is `None`, the checker guesses the initial values from the
    /// history.
    initial: Option<&'static str>,
    /// The sum of a bank's balances.
    total: Option<i64>,
    limits: CheckLimits<'a>,
}

pub(super) fn workload(name: &str) -> CheckOptions<'static> {
    let model = Model::workload(name).expect("`sim check` has Maelstrom's workloads");
    CheckOptions {
        model,
        consistency: None,
        initial: None,
        total: None,
        limits: CheckLimits::default(),
    }
}

/// Runs `check` on the operations in the history for which `is_relevant` returns `true`.
pub(super) fn check_relevant(
    history: &[HistoryEntry],
    is_relevant: impl Fn(&Operation) -> bool,
    check: impl Fn(&[&HistoryEntry]) -> PropertyResult,
) -> PropertyResult {
    let operations: Vec<&HistoryEntry> =
        history.iter().filter(|entry| is_relevant(&entry.request)).collect();
    if history.is_empty() {
        return PropertyResult::Held;
    }
    if operations.is_empty() {
        return PropertyResult::not_checked(
            ReasonKind::Precondition,
            "no client sent a request that belongs to this workload",
        );
    }
    let malformed = operations
        .iter()
        .find(|entry| matches!(entry.outcome, Outcome::Ok(OperationResult::Malformed(_))));
    match (check(&operations), malformed) {
        (PropertyResult::Held | PropertyResult::NotChecked(_), Some(entry)) => {
            PropertyResult::not_checked(
                ReasonKind::Precondition,
                format!(
                    "the reply to {} is malformed; add `well_formed` to `expect.always` to see why",
                    entry.id
                ),
            )
        }
        (result, _) => result,
    }
}

/// Checks a guarantee that applies throughout the run, rather than only to the final state.
fn check_safety(operations: &[&HistoryEntry], spec: CheckOptions<'_>) -> PropertyResult {
    run(operations, spec, &|_| false, &|_| true)
}

/// Checks what the workload `name` guarantees about the final state. This requires a final read. If the run has none,
/// `example` is shown to the user as a read that they could add.
fn check_final_state(
    operations: &[&HistoryEntry],
    faults_ended: LastFaultEnd,
    name: &str,
    example: &str,
) -> PropertyResult {
    finals::check(operations, faults_ended, example, |is_final| {
        let has_final = operations.iter().any(|entry| is_final(entry));
        let is_proven = |anomaly| has_final || !needs_final_read(anomaly);
        run(operations, workload(name), is_final, &is_proven)
    })
}

/// Whether a correct system can show this anomaly until its nodes have converged.
const fn needs_final_read(anomaly: Anomaly) -> bool {
    matches!(
        anomaly,
        Anomaly::Lost { .. }
            | Anomaly::MissingAtLast { .. }
            | Anomaly::OutOfBounds { .. }
            | Anomaly::Unseen { .. }
    )
}

/// Checks `operations` against `spec`, and reports the first anomaly for which `is_proven` returns `true`.
pub(super) fn run(
    operations: &[&HistoryEntry],
    spec: CheckOptions<'_>,
    is_final: FinalReadFilter<'_>,
    is_proven: &dyn Fn(Anomaly) -> bool,
) -> PropertyResult {
    if operations.is_empty() {
        return PropertyResult::not_checked(ReasonKind::NoProgress, "no request could be checked");
    }
    let check = || -> Result<_, HistoryError> {
        let mut history = events::record(operations, is_final)?;
        let mut request = CheckRequest::of(&history, spec.model);
        request.consistency = spec.consistency.unwrap_or(request.consistency);
        request.initial = spec.initial.map(String::from);
        let mut settings = CheckSettings::from(request);
        settings.total = spec.total;
        settings.lists_anomalies = spec.model.is_eventual();
        settings.budget = spec.limits.configurations.unwrap_or(settings.budget);
        Ok((history.check(&settings, spec.limits.should_continue)?, history))
    };
    let (checked, history) = match check() {
        Ok(checked) => checked,
        Err(HistoryError::Text { what, .. } | HistoryError::Whole { what, .. }) => {
            let why = format!("the history does not fit the workload: {what}");
            return PropertyResult::not_checked(ReasonKind::Precondition, why);
        }
        Err(HistoryError::File(error)) => unreachable!("the history is in memory: {error}"),
    };
    match checked.verdict {
        Verdict::Holds => PropertyResult::Held,
        Verdict::Violated(_) => match checked.first_violation(is_proven) {
            Some(why) => PropertyResult::Violated(events::evidence(operations, &history, why)),
            None => PropertyResult::not_checked(ReasonKind::NoProgress, "no final read succeeded"),
        },
        Verdict::Exhausted if spec.model == Model::CasRegister => PropertyResult::not_checked(
            ReasonKind::CheckerBudget,
            "the search for a valid order of operations took too long; raise `limits.search`",
        ),
        Verdict::Exhausted => PropertyResult::not_checked(
            ReasonKind::CheckerBudget,
            "the search for a valid order of operations took too long",
        ),
        Verdict::Unknown(why) => PropertyResult::not_checked(ReasonKind::Precondition, why),
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{NO_FAULTS, history};
    use super::*;

    /// Asserts that the verdict for each history starts with the expected text.
    fn assert_all(property: fn(&[HistoryEntry]) -> PropertyResult, cases: &[(&str, &str)]) {
        for (lines, expected) in cases {
            let found = match property(&history(lines)) {
                PropertyResult::Held => "holds".to_owned(),
                PropertyResult::Violated(why) => format!("violated: {why}"),
                PropertyResult::NotChecked(why) => format!("unknown: {why}"),
                other => panic!("{other:?}"),
            };
            assert!(found.starts_with(expected), "{lines}\n{found}");
        }
    }

    #[test]
    fn a_read_is_final_only_after_the_faults_and_a_pause() {
        let stale = history("1 0 1 add 2 => null; 2 5000 5001 count finally => 0");
        let ended = |millis| Some(sim_core::Time::ZERO + sim_core::Duration::from_millis(millis));
        assert!(matches!(right_sum(&stale, ended(4_000)), PropertyResult::Violated(_)));
        for faults_ended in [ended(4_001), None] {
            assert!(matches!(right_sum(&stale, faults_ended), PropertyResult::NotChecked(_)));
        }
        let current = history("1 0 1 add 2 => null; 2 5000 5001 count finally => 2");
        assert!(matches!(right_sum(&current, None), PropertyResult::Held));
    }

    #[test]
    fn a_missing_key_is_a_read_of_nothing() {
        assert_all(
            |history| linearizable(history, CheckLimits::default()),
            &[
                ("1 0 1 read 0 => null; 1 2 3 write 0 7 => null; 1 4 5 read 0 => 7", "holds"),
                ("1 0 5 write 0 7 => null; 2 1 2 read 0 => null", "holds"),
                ("1 0 1 write 0 7 => null; 1 2 3 read 0 => null", "violated"),
                ("1 0 1 write 0 0 => null; 1 2 3 read 0 => null", "violated"),
            ],
        );
    }

    #[test]
    fn registers_start_empty_or_without_cas_at_zero() {
        assert_all(
            |history| linearizable(history, CheckLimits::default()),
            &[
                ("1 0 1 read 0 => 0; 1 2 3 write 0 7 => null", "holds"),
                ("1 0 1 read 0 => 0; 1 2 3 cas 0 0 7 => null", "violated"),
                ("1 0 1 read 0 => 0; 1 2 3 read 1 => null", "violated"),
                ("1 0 1 read 0 => 3", "violated"),
                ("1 0 1 write 0 7 => null", "unknown"),
            ],
        );
    }

    #[test]
    fn a_transaction_is_compared_with_its_request() {
        let reply =
            |txn: &str| format!(r#"1 0 1 txn [["w",0,7],["r",0,null],["r",1,null]] => {txn}"#);
        let mismatch = "violated: reply does not match request";
        assert_all(
            |history| isolated(history, Consistency::ReadCommitted),
            &[
                (&reply(r#"[["w",0,7],["r",0,7],["r",1,null]]"#), "holds"),
                (&reply("[]"), mismatch),
                (&reply(r#"[["r",0,null],["r",1,null],["w",0,7]]"#), mismatch),
                (&reply(r#"[["w",0,8],["r",0,8],["r",1,null]]"#), mismatch),
                (&reply(r#"[["w",0,7],["r",0,7],["r",1,0]]"#), "violated: garbage read"),
            ],
        );
    }

    #[test]
    fn a_node_is_blamed_for_its_replies_but_not_for_the_requests() {
        let reply =
            |step| format!(r#"1 0 1 txn [["append",0,7],["r",0,null]] => [["append",0,7],{step}]"#);
        let mixed = r#"[["append",0,7],["w",1,8]]"#;
        assert_all(
            |history| isolated(history, Consistency::Serializable),
            &[
                (&reply(r#"["r",0,[7]]"#), "holds"),
                (&reply(r#"["r",0,7]"#), "violated: the replies do not fit"),
                (&reply(r#"["r ]",0,[7]]"#), "violated: the replies do not fit"),
                (
                    &format!("1 0 1 txn {mixed} => {mixed}"),
                    "unknown: the history does not fit the workload: c2#1: ",
                ),
            ],
        );
    }

    #[test]
    fn a_bank_keeps_its_total_and_has_no_debts() {
        let read = |balances| format!("1 0 1 transfer 0 1 5 => null; 1 2 3 balances => {balances}");
        assert_all(
            bank,
            &[
                (&read(r#"{"0":95,"1":5}"#), "holds"),
                (&read(r#"{"0":100,"1":5}"#), "violated"),
                (&read(r#"{"0":105,"1":-5}"#), "violated"),
                (&read("{}"), "violated"),
            ],
        );
    }

    #[test]
    fn an_echo_is_compared_as_a_whole() {
        assert_all(
            echoes,
            &[
                (r#"1 0 1 echo "a b" => "a b"; 1 2 3 echo 7 => 7"#, "holds"),
                (
                    r#"1 0 1 echo "a" => "line 1""#,
                    r#"violated: wrong echo: c2#1 returned "line 1""#,
                ),
                (r#"1 0 1 echo "7" => 7"#, "violated: wrong echo"),
                (r#"1 0 1 echo "a" => {"echo":"a"}"#, "violated: wrong echo"),
            ],
        );
    }

    #[test]
    fn a_read_is_final_only_after_all_writes_and_a_pause() {
        let (early, hasty) = ("unknown: the final read", "unknown: the last reads are out of date");
        assert_all(
            |history| right_sum(history, NO_FAULTS),
            &[
                ("1 0 1 add 2 => null; 2 1001 1002 count finally => 2", "holds"),
                ("1 0 1 add 2 => null; 2 1001 1002 count finally => 0", "violated"),
                ("1 0 1 add 2 => null; 2 1000 1002 count finally => 0", hasty),
                ("1 0 1 add 2 => null; 2 5 6 count finally => 2", "holds"),
                ("1 0 1 count finally => 0; 1 2 3 add 2 => null", early),
                (
                    "1 0 9 add 2 => null; 2 5 6 count finally => 0; 1 2000 2001 count finally => 2",
                    early,
                ),
                (
                    "1 0 1 add 2 => null; 2 5 6 count finally => 0; 1 2000 2001 count finally => 2",
                    hasty,
                ),
                ("1 0 1 add 2 => null; 2 5000 5001 count => 0", hasty),
                (
                    "1 0 1 add 2 => null; 2 5000 5001 count finally => refused",
                    "unknown: no final read",
                ),
            ],
        );
        assert_all(
            |history| all_delivered(history, NO_FAULTS),
            &[
                ("1 0 1 broadcast 7 => null; 2 2000 2001 messages finally => []", "violated: lost"),
                ("1 0 1 broadcast 7 => null; 2 100 101 messages finally => []", hasty),
                ("1 0 1 broadcast 7 => null; 2 2000 2001 messages => []", hasty),
                ("1 0 1 broadcast 7 => null; 2 2 3 messages => [7]", "holds"),
                (
                    "1 0 1 messages finally => [8]; 1 2 3 broadcast 7 => null",
                    "violated: unexpected",
                ),
            ],
        );
        assert_all(
            |history| logs_keep_order(history, NO_FAULTS),
            &[
                ("1 0 1 send 1 7 => 0; 2 2000 2001 drain 2 => {}", "violated: unseen message"),
                ("1 0 1 send 1 7 => 0; 2 2000 2001 drain 1 => {}", hasty),
                ("1 0 1 drain 2 => {}; 2 2 3 send 1 7 => 0", "unknown: no final read"),
            ],
        );
    }

    #[test]
    fn a_log_needs_unique_values() {
        let lines = r#"1 0 1 send 0 7 => 0; 1 2 3 send 0 7 => 1; 1 2000 2001 drain 1 => {"0":[[0,7],[1,7]]}"#;
        assert_all(
            |history| logs_keep_order(history, NO_FAULTS),
            &[(lines, "unknown: c2#2 repeats a value of c2#1")],
        );
        let result = logs_keep_order(&history(lines), NO_FAULTS);
        assert!(
            matches!(result, PropertyResult::NotChecked(it) if it.kind == ReasonKind::Precondition)
        );
    }

    #[test]
    fn a_malformed_reply_is_neither_a_result_nor_a_pass() {
        let mut history = history("1 0 1 generate => 1; 1 2 3 generate => 2; 1 4 5 generate => 3");
        assert_eq!(unique_ids(&history), PropertyResult::Held);
        for entry in &mut history[1..] {
            entry.outcome = Outcome::Ok(OperationResult::Malformed(String::new()));
        }
        assert!(
            matches!(unique_ids(&history), PropertyResult::NotChecked(why) if why.text.contains("c2#2"))
        );
    }
}
