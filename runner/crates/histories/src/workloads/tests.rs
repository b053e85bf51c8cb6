//! Tests that each Jepsen and Maelstrom workload is detected and checked correctly.

use crate::*;

/// Builds a history of sequential operations from `text` and checks it. Each operation is written as
/// `FUNCTION ARGUMENT > RESULT`. A trailing `!` marks a final read.
fn checked(text: &str) -> (&'static str, Verdict) {
    let mut file = String::new();
    for (process, operation) in (0..).zip(text.split("; ")) {
        let (operation, mark) =
            operation.strip_suffix('!').map_or((operation, ""), |it| (it, ":final? true"));
        let (invocation, reply) = operation.split_once(" > ").unwrap_or((operation, ""));
        let (function, argument) = invocation.split_once(' ').unwrap_or((invocation, "nil"));
        let (kind, found) = match reply {
            "failed" => ("fail", argument),
            "?" => ("info", argument),
            "" => ("ok", argument),
            found => ("ok", found),
        };
        for (kind, value) in [("invoke", argument), (kind, found)] {
            file += &format!(
                "{{:process {process}, :type :{kind}, :f :{function}, :value {value} {mark}}}\n"
            );
        }
    }
    let mut history = read(file.as_bytes(), None).expect("the history parses");
    let request = CheckRequest::about(&history).expect("the model is detected");
    let verdict = history.verdict(&request).unwrap_or_else(|wrong| panic!("{text}: {wrong:?}"));
    (request.model.name(), verdict)
}

#[test]
fn each_workload_is_detected_and_checked() {
    for (model, right, wrong, anomaly) in [
        ("grow-only-set", "add 1; read > [1]", "add 1; read > [1]; read > []", "lost element"),
        ("grow-only-set", "broadcast 1; read > #{1}!", "broadcast 1; read > #{}!", "lost element"),
        ("total-queue", "enqueue 1; drain > [1]", "enqueue 1; drain > []", "lost element"),
        ("counter", "add 2; add 1 > ?; read > 3", "add 2; read > 3", "counter out of bounds"),
        ("counter", "add 2; add 2", "add 2; read > 1", "counter out of bounds"),
        (
            "pn-counter",
            "add 2; add -5; read > -3!",
            "add 2; add 3 > ?; read > 4!",
            "counter out of bounds",
        ),
        (
            "bank",
            "read > {0 10 1 0}; transfer {:from 0 :to 1 :amount 3}; read > {0 7 1 3}",
            "read > {0 10 1 0}; read > {0 10 1 0}; read > {0 10 1 3}",
            "wrong total",
        ),
        ("bank", "read > {0 10 1 0}", "read > {0 10 1 0}; read > {0 11 1 -1}", "negative balance"),
        (
            "long-fork",
            "write [[:w 1 1]]; read [[:r 1 nil] [:r 2 nil]] > [[:r 1 1] [:r 2 nil]]",
            "read > [[:r 1 1] [:r 2 nil]]; read > [[:r 1 nil] [:r 2 1]]",
            "long fork",
        ),
        (
            "comments",
            "write 1; write 2; read > #{1 2}",
            "write 1; write 2; read > #{2}",
            "write seen without an earlier one",
        ),
        ("unique-ids", "generate > 1; generate > 2", "generate > 1; generate > 1", "duplicate"),
        ("echo", "echo \"a\" > {:echo \"a\"}", "echo \"a\" > {:echo \"b\"}", "wrong echo"),
        (
            "kafka",
            "send [[:send 1 7]] > [[:send 1 [0 7]]]; poll [[:poll]] > [[:poll {1 [[0 7]]}]]",
            "send [[:send 1 7]] > [[:send 1 [0 7]]]; poll [[:poll]] > [[:poll {}]]",
            "unseen message",
        ),
    ] {
        assert_eq!(checked(right), (model, Verdict::Holds), "{right}");
        let (name, Verdict::Violated(found)) = checked(wrong) else { panic!("{wrong}") };
        assert_eq!((name, &*found.anomaly), (model, anomaly), "{wrong}");
        assert!(!found.operations.is_empty() && found.because[0].contains("line"), "{found:?}");
    }
}

#[test]
fn a_repeated_value_is_not_a_violation() {
    let send = |key, offset| format!("send [[:send {key} 7]] > [[:send {key} [{offset} 7]]]");
    let log = |first: &str, second: &str, polled: &str| {
        format!("{first}; {second}; poll [[:poll]] > [[:poll {{{polled}}}]]")
    };
    let failed = "send [[:send 1 7]] > failed";
    for text in [
        "add 1; add 1; read > [1]!",
        "enqueue 1; enqueue 1; drain > [1 1]",
        "add 1; add 1; read > 2",
        "add 1; add 1; read > 2!",
        "transfer {:from 0 :to 1 :amount 3}; transfer {:from 0 :to 1 :amount 3}; read > {0 4 1 6}",
        "write [[:w 1 1]]; write [[:w 1 1]]; read > [[:r 1 1] [:r 2 nil]]",
        "echo 1; echo 1",
        &log(&send(1, 0), &send(2, 0), "1 [[0 7]] 2 [[0 7]]"),
        &log(failed, &send(1, 0), "1 [[0 7]]"),
    ] {
        assert_eq!(checked(text).1, Verdict::Holds, "{text}");
    }
    for text in [
        "write 1; read > #{1}; write 2; write 1",
        "txn [[:append 1 7]]; txn [[:append 1 7]]; txn [[:r 1 [7 7]]]",
        &log(&send(1, 0), &send(1, 1), "1 [[0 7] [1 7]]"),
        &log(&send(1, 0), failed, "1 [[0 7]]"),
    ] {
        assert!(matches!(checked(text).1, Verdict::Unknown(_)), "{text}");
    }
    let garbage = log(&send(1, 0), &send(1, 1), "1 [[2 8]]");
    assert!(matches!(checked(&garbage).1, Verdict::Violated(_)));
}

#[test]
fn data_types_are_not_mistaken_for_workloads() {
    for (model, text) in [
        ("set", "add 1; remove 1; read > []"),
        ("cas-register", "write 1; read > 1"),
        ("cas-register", "write [1 2]; read > [1 2]"),
        ("unordered-queue", "enqueue 1; dequeue > 1"),
    ] {
        assert_eq!(checked(text), (model, Verdict::Holds), "{text}");
    }
}

#[test]
fn objects_are_checked_independently_against_the_requested_guarantee() {
    let keys = "add [:x 1]; add [:y 2]; read [:x nil] > [:x [1]]; read [:y nil] > [:y [2]]";
    assert_eq!(checked(keys), ("grow-only-set", Verdict::Holds));
    let lost = keys.replace("[:y [2]]", "[:y []]");
    let (_, Verdict::Violated(found)) = checked(&lost) else { panic!("2 is lost") };
    assert_eq!(found.object.as_deref(), Some(":y"));
    let models = ["grow-only-set", "counter", "total-queue"].map(Model::workload);
    let strict = models.map(|model| model.and_then(Model::in_order).map(Model::name));
    assert_eq!(strict, [Some("set"), Some("counter"), Some("unordered-queue")]);
    assert_eq!(Model::Set.in_the_end().map(Model::name), Some("grow-only-set"));
    assert_eq!(Model::CasRegister.in_the_end(), None);
}
