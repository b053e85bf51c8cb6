//! Tests the verdicts and explanations for small histories of each model.

mod incomplete;
mod random;
mod registers;

use super::*;

/// Builds a history of sequential operations and checks it. Each operation is written as
/// `PROCESS FUNCTION ARGUMENT > RESULT`. A result of `!` means that the operation failed, and `?` means that its
/// outcome is unknown.
fn checked(operations: &str, model: Option<Model>) -> Verdict {
    checked_against(operations, model, None)
}

/// Like `checked`, but with a choice of consistency model.
fn checked_against(
    operations: &str,
    model: Option<Model>,
    consistency: Option<Consistency>,
) -> Verdict {
    let mut text = String::new();
    for operation in operations.split(", ") {
        let (invocation, reply) = operation.split_once(" > ").unwrap_or((operation, ""));
        let mut words = invocation.splitn(3, ' ');
        let mut next = || words.next().unwrap_or("nil");
        let (process, function, argument) = (next(), next(), next());
        let (kind, found) = match reply {
            "!" => ("fail", argument),
            "?" => ("info", ":timeout"),
            "" => ("ok", argument),
            found => ("ok", found),
        };
        for (kind, value) in [("invoke", argument), (kind, found)] {
            text +=
                &format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n");
        }
    }
    let mut history = read(text.as_bytes(), None).expect("the history parses");
    let mut request = CheckRequest::about(&history).expect("the model is detected");
    request.model = model.unwrap_or(request.model);
    request.consistency = consistency.unwrap_or(request.consistency);
    history.verdict(&request).expect("the check applies")
}

#[test]
fn an_unknown_cas_takes_effect_only_if_it_found_its_expected_value() {
    for consistency in [Consistency::Sequential, Consistency::Causal] {
        let verdict = |cas: &str| {
            let operations = format!("0 write 1, {cas}, 2 read nil > 1, 2 read nil > 5");
            checked_against(&operations, None, Some(consistency))
        };
        assert_eq!(verdict("1 cas [7 5] > ?, 3 cas [1 7] > ?"), Verdict::Holds);
        let Verdict::Violated(found) = verdict("1 cas [7 5] > ?") else {
            panic!("nothing wrote 7")
        };
        assert_eq!(found.because[0], "line 7 read what line 3 wrote to the register");
        assert_eq!(found.operations.len(), 2);
    }
}

#[test]
fn each_model_accepts_and_rejects_the_right_histories() {
    for (holds, operations) in [
        (true, "0 write 1, 1 read nil > 1, 1 cas [1 2], 0 read nil > 2"),
        (false, "0 write 1, 1 cas [2 3], 0 read nil > 1"),
        (true, "0 write 1, 1 write 2 > ?, 0 read nil > 1, 0 read nil > 2"),
        (false, "0 write 1, 1 write 2 > !, 0 read nil > 2"),
        (true, "0 read nil > 7, 0 write 1, 0 read nil > 1"),
        (false, "0 read nil > 7, 0 read nil > 8, 0 write 1"),
        // In these histories, each value is a `[key value]` tuple, as used by `jepsen.independent`.
        (true, "0 write [:x 1], 0 write [:y 2], 1 read [:x nil] > [:x 1]"),
        (false, "0 write [:x 1], 0 write [:y 2], 1 read [:x nil] > [:x 2]"),
        (true, "0 add 1, 0 add 2, 1 read nil > #{1 2}"),
        (false, "0 add 1, 0 add 2, 1 read nil > #{2}"),
        (true, "0 add 1, 0 remove 1, 0 add 3, 1 read nil > [3]"),
        (true, "0 enqueue 1, 0 enqueue 2, 1 dequeue nil > 2, 1 drain nil > [1]"),
        (false, "0 enqueue 1, 1 dequeue nil > 1, 2 dequeue nil > 1"),
        (true, "0 acquire, 0 release, 1 acquire"),
        (false, "0 acquire, 1 acquire"),
        (true, "0 acquire > ?, 1 acquire"),
        (true, "0 put [:x \"a\"], 0 append [:x \"b\"], 1 get [:x nil] > [:x \"ab\"]"),
        (false, "0 put [:x \"a\"], 0 append [:x \"b\"], 1 get [:x nil] > [:x \"a\"]"),
    ] {
        assert_eq!(checked(operations, None) == Verdict::Holds, holds, "{operations}");
    }
    let queue = "0 enqueue 1, 0 enqueue 2, 1 dequeue nil > 2";
    assert_eq!(checked(queue, Some(Model::UnorderedQueue)), Verdict::Holds);
    assert!(matches!(checked(queue, Some(Model::FifoQueue)), Verdict::Violated(_)));
}

#[test]
fn a_violation_is_shown_by_the_operations_that_prove_it() {
    let Verdict::Violated(found) =
        checked("0 add 1, 0 add 2, 1 read nil > #{1 2}, 1 read nil > #{1}", Some(Model::Set))
    else {
        panic!("2 is gone")
    };
    let words: Vec<&str> = found.operations.iter().map(|operation| &*operation.words).collect();
    assert_eq!(words.last(), Some(&"read #{1}"));
    assert_eq!(found.because, ["`read #{1}` (line 8) is missing 2, which line 3 had added"]);
}

/// Checks the history in `text` again, keeping only the lines that the explanation `found` refers to.
fn alone(text: &str, found: &ViolationExplanation) -> Verdict {
    let is_shown = |number: u64| {
        found.operations.iter().any(|it| it.line == number || it.returned == Some(number))
    };
    let lines = (1..).zip(text.lines()).filter(|(number, _)| is_shown(*number));
    let part: String = lines.map(|(_, line)| format!("{line}\n")).collect();
    let mut history = read(part.as_bytes(), None).expect("the history parses");
    let request = CheckRequest::about(&history).expect("the model is detected");
    history.verdict(&request).expect("the check applies")
}

fn event(process: u32, kind: &str, function: &str, value: &str) -> String {
    format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n")
}

#[test]
fn a_lock_that_was_held_often_is_explained_by_a_few_operations() {
    // Two processes pass the lock back and forth 100 times. Then a third acquires it while it is held.
    let mut text = event(0, "invoke", "acquire", "nil") + &event(0, "ok", "acquire", "nil");
    for round in 0..100 {
        let (holder, next) = (round % 2, 1 - round % 2);
        for (process, kind, function) in [
            (next, "invoke", "acquire"),
            (holder, "invoke", "release"),
            (next, "ok", "acquire"),
            (holder, "ok", "release"),
        ] {
            text += &event(process, kind, function, "nil");
        }
    }
    text += &(event(2, "invoke", "acquire", "nil") + &event(2, "ok", "acquire", "nil"));
    let mut history = read(text.as_bytes(), None).expect("the history parses");
    let request = CheckRequest::about(&history).expect("locks are known");
    let Verdict::Violated(found) = history.verdict(&request).expect("the check applies") else {
        panic!("two hold the lock")
    };
    assert!(found.operations.len() <= 4, "{found:#?}");
    assert!(matches!(alone(&text, &found), Verdict::Violated(_)), "{found:#?}");
    assert!(found.because[0].ends_with("the lock must have been held at that point"), "{found:#?}");
}

#[test]
fn the_read_that_shows_an_order_is_among_the_operations() {
    let transactions = [
        (0, "[[:append :x 1]]"),
        (0, "[[:append :x 2]]"),
        (1, "[[:r :x [2 1]]]"),
        (1, "[[:append :y 1]]"),
    ];
    let text: String = transactions
        .iter()
        .map(|(process, value)| {
            event(*process, "invoke", "txn", value) + &event(*process, "ok", "txn", value)
        })
        .collect();
    let mut history = read(text.as_bytes(), None).expect("the history parses");
    let request = CheckRequest::about(&history).expect("transactions are known");
    let Verdict::Violated(found) = history.verdict(&request).expect("the check applies") else {
        panic!("1 was there before 2")
    };
    assert_eq!(found.operations.len(), 3, "{found:#?}");
    assert!(matches!(alone(&text, &found), Verdict::Violated(_)), "{found:#?}");
    assert!(
        found.because.iter().any(|why| why.ends_with("as the read by line 5 shows")),
        "{found:#?}"
    );
}

#[test]
fn a_long_list_shows_the_elements_that_matter() {
    let elements = |but: u32| {
        let all: Vec<String> = (0..500).filter(|it| *it != but).map(|it| it.to_string()).collect();
        format!("#{{{}}}", all.join(" "))
    };
    let text = event(0, "invoke", "read", "nil")
        + &event(0, "ok", "read", &elements(300))
        + &event(0, "invoke", "add", "300")
        + &event(0, "ok", "add", "300")
        + &event(0, "invoke", "read", "nil")
        + &event(0, "ok", "read", &elements(300));
    let adds: String = (0..500)
        .filter(|it| *it != 300)
        .map(|it| {
            event(1, "invoke", "add", &it.to_string()) + &event(1, "ok", "add", &it.to_string())
        })
        .collect();
    let text = adds + &text;
    let mut history = read(text.as_bytes(), None).expect("the history parses");
    let request = CheckRequest { model: Model::Set, ..CheckRequest::of(&history, Model::Set) };
    let Verdict::Violated(found) = history.verdict(&request).expect("the check applies") else {
        panic!("300 is missing")
    };
    assert!(found.operations.iter().all(|it| it.words.len() < 100), "{found:#?}");
    assert!(found.because[0].ends_with("is missing 300, which line 1001 had added"), "{found:#?}");
}

#[test]
fn operations_in_one_line_are_named_by_their_index() {
    let text = "[{:process 0, :type :invoke, :f :write, :value 1, :index 10}, \
                {:process 0, :type :ok, :f :write, :value 1, :index 11}, \
                {:process 0, :type :invoke, :f :read, :value nil, :index 12}, \
                {:process 0, :type :ok, :f :read, :value 7, :index 13}]";
    let mut history = read(text.as_bytes(), None).expect("the history parses");
    let request = CheckRequest::about(&history).expect("reads and writes are known");
    let Verdict::Violated(found) = history.verdict(&request).expect("the check applies") else {
        panic!("nothing wrote 7")
    };
    assert_eq!(history.counted_by(), "index");
    assert!(found.because[0].contains("(index 13)"), "{found:#?}");
}

#[test]
fn all_anomalies_are_listed_on_request() {
    let skew = |key: &str, first: u32| {
        let [one, other] =
            [(format!("{key}1"), format!("{key}2")), (format!("{key}2"), format!("{key}1"))]
                .map(|(read, written)| format!("[[:r :{read} nil] [:w :{written} 7]]"));
        event(first, "invoke", "txn", &one)
            + &event(first + 1, "invoke", "txn", &other)
            + &event(first, "ok", "txn", &one)
            + &event(first + 1, "ok", "txn", &other)
    };
    let wrong = "[[:r :z 9] [:r :z 8]]";
    let text = skew("x", 0)
        + &skew("y", 2)
        + &event(4, "invoke", "txn", wrong)
        + &event(4, "ok", "txn", wrong);
    let mut history = read(text.as_bytes(), None).expect("the history parses");
    let request = CheckRequest::about(&history).expect("transactions are known");
    let all = history.anomalies(&request, &|| true).expect("the check applies");
    let names: Vec<&str> = all.iter().map(|found| &*found.anomaly).collect();
    let skew = "write skew (G2-item)";
    assert_eq!(names, ["non-repeatable read", "garbage read", skew, skew]);
    // A violation on one register must not prevent violations on other registers from being reported.
    let text: String = (0..3)
        .map(|key| {
            let [wrote, found] = [format!("[{key} 1]"), format!("[{key} {}]", 1 + key % 2 * 8)];
            event(0, "invoke", "write", &wrote)
                + &event(0, "ok", "write", &wrote)
                + &event(0, "invoke", "read", &format!("[{key} nil]"))
                + &event(0, "ok", "read", &found)
                + &event(0, "invoke", "write", &format!("[{key} 2]"))
                + &event(0, "ok", "write", &format!("[{key} 2]"))
                + &event(0, "invoke", "read", &format!("[{key} nil]"))
                + &event(0, "ok", "read", &wrote)
        })
        .collect();
    let mut history = read(text.as_bytes(), None).expect("the history parses");
    let request = CheckRequest::about(&history).expect("reads and writes are known");
    let all = history.anomalies(&request, &|| true).expect("the check applies");
    let objects: Vec<Option<&str>> = all.iter().map(|found| found.object.as_deref()).collect();
    assert_eq!(objects, [Some("0"), Some("1"), Some("2")], "{all:#?}");
}

#[test]
fn registers_support_weaker_consistency_models() {
    use Consistency::{
        Causal, Linearizable, MonotonicReads, MonotonicWrites, ReadYourWrites, Sequential,
    };
    let stale = "0 write [:x 1], 0 write [:x 2], 1 read [:x nil] > [:x 1]";
    let back = "0 write 1, 0 write 2, 1 read nil > 2, 1 read nil > 1";
    let forgotten = "0 write 1, 0 write 2, 0 read nil > 1, 1 read nil > 2";
    for (operations, consistency, holds) in [
        (stale, Linearizable, false),
        (stale, Sequential, true),
        (stale, Causal, true),
        (back, Sequential, false),
        (back, Causal, false),
        (back, MonotonicWrites, false),
        // This history satisfies the monotonic reads guarantee, because the second write may have taken effect before
        // the first.
        (back, MonotonicReads, true),
        (forgotten, ReadYourWrites, true),
        (forgotten, Sequential, false),
    ] {
        let verdict = checked_against(operations, None, Some(consistency));
        assert_eq!(verdict == Verdict::Holds, holds, "{operations}: {consistency:?} {verdict:?}");
    }
}

/// Valid sample files in each format.
const FILES: [&str; 8] = [
    "{:process 0, :type :invoke, :f :write, :value [:x 1], :time 1}
{:process 0, :type :ok, :f :write, :value [:x 1], :time 2}
{:process 1, :type :invoke, :f :read, :value [:x nil], :time 3}
{:process 1, :type :ok, :f :read, :value [:x 1], :time 4}",
    "[{:process 0, :type :invoke, :f :cas, :value [1 2]} {:process 0, :type :info, :f :cas, :value nil}]",
    "{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :x 1]]}
{:process 0, :type :ok, :f :txn, :value [[:r :x [2]] [:append :x 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:append :x 2]]}
{:process 1, :type :ok, :f :txn, :value [[:append :x 2]]}",
    r#"[{"process":0,"type":"invoke","f":"txn","value":[["w","x",1],["r","y",null]]},
{"process":0,"type":"ok","f":"txn","value":[["w","x",1],["r","y",null]]}]"#,
    "INFO  jepsen.util - 0\t:invoke\t:enqueue\t1\nINFO  jepsen.util - 0\t:ok\t:enqueue\t1\n\
     INFO  jepsen.util - 1\t:invoke\t:drain\tnil\nINFO  jepsen.util - 1\t:ok\t:drain\t#{1}\n",
    r#"{"client":"c1","outcome":"ok","invoked_ns":1,"ended_ns":"2","reading":{"function":"write","object":"x","given":1}}
{"client":"c2","outcome":"unknown","invoked_ns":1,"ended_ns":null,"reading":{"function":"read","object":"x","found":null}}"#,
    "w(1,7,0,0)\nr(2,0,0,0)\nr(1,7,3,1)\nw(2,8,3,-1)\nw(2,9,0,2)\n",
    "w 0 1\n-----\nr 1 2\n=====\nr 0 1\nw 1 2\n",
];

#[test]
fn damaged_files_do_not_cause_a_panic() {
    let mut state = 9_u64;
    let mut below = |bound: usize| {
        state =
            state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(state >> 33).expect("31 bits") % bound
    };
    let parts = [
        "nil",
        "[",
        "]",
        "{",
        "}",
        "\"",
        " ",
        "7",
        "-1",
        ":x",
        "#{",
        "99999999999999999999",
        ":ok",
        ":invoke",
        "\n",
        "é",
        "\\",
        "read",
        "0",
    ];
    let mut checked = 0;
    for round in 0..6_000 {
        let mut text = FILES[round % FILES.len()].as_bytes().to_vec();
        for _ in 0..below(4) {
            let from = below(text.len() + 1);
            let to = (from + below(6)).min(text.len());
            let part = parts[below(parts.len())];
            text.splice(from..to, part.bytes());
        }
        let Ok(mut history) = read(&*text, None) else { continue };
        let Ok(request) = CheckRequest::about(&history) else { continue };
        for consistency in <Consistency as clap::ValueEnum>::value_variants() {
            let request =
                CheckRequest { consistency: *consistency, budget: 1_000, ..request.clone() };
            checked += usize::from(history.verdict(&request).is_ok());
        }
    }
    assert!(checked > 10_000, "{checked} verdicts");
}
