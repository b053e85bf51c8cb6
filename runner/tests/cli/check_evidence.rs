//! Tests that `sim check` does not pass the history of a broken system, and does pass that of a working one.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::checks_in_depth::{check, check_text};
use super::sandbox::Sandbox;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Sabotage {
    Intact,
    DeadNode,
    DeadKey,
    HangsAfterRestart,
    SeesOnlyItself,
    DropsCommit,
}

/// Records a test of a store with three nodes and four lists, which is killed and restarted twenty times. Every seventh
/// request times out even if the store is intact.
fn history(sabotage: Sabotage, ends_during_fault: bool) -> String {
    let (mut text, mut lists) = (String::new(), BTreeMap::<u32, Vec<u32>>::new());
    for step in 0..if ends_during_fault { 815 } else { 800 } {
        let (round, phase, node, key) = (step / 40, step % 40, step % 3, step % 4);
        if phase == 0 || phase == 15 {
            let function = if phase == 0 { "kill" } else { "start" };
            text += &format!("{{:process :nemesis :type :info :f :{function}}}\n").repeat(2);
        }
        let list = lists.entry(key).or_default();
        let mut times_out = phase < 15 || step % 7 == 0;
        match sabotage {
            Sabotage::DeadNode => times_out |= node == 2 && round >= 10,
            Sabotage::DeadKey => times_out |= key == 3,
            Sabotage::HangsAfterRestart => times_out |= round >= 19,
            Sabotage::SeesOnlyItself => list.clear(),
            Sabotage::DropsCommit if (round, phase) == (10, 15) => list.truncate(list.len() - 1),
            Sabotage::DropsCommit | Sabotage::Intact => {}
        }
        let event = |kind: &str, found: &str| {
            let value = format!("[[:append {key} {step}] [:r {key} {found}]]");
            format!("{{:process {step} :node :n{node} :f :txn :value {value} :type :{kind}}}\n")
        };
        text += &event("invoke", "nil");
        if times_out {
            text += &event("info :error :timeout", "nil");
        } else {
            list.push(step);
            text += &event("ok", &format!("{list:?}"));
        }
    }
    text
}

#[track_caller]
fn assert_verdict(report: &Value, verdict: &str, reason: &str) {
    assert_eq!(report["verdict"], verdict, "{report}");
    assert!(report["why"].to_string().contains(reason), "{report}");
}

#[test]
fn only_the_intact_store_holds_whether_or_not_the_test_ends_during_a_fault() {
    for (sabotage, verdict, reason) in [
        (Sabotage::Intact, "holds", ""),
        (Sabotage::DeadNode, "unknown", "no request to node :n2 succeeded"),
        (Sabotage::DeadKey, "unknown", "no request for key 3 succeeded"),
        (Sabotage::HangsAfterRestart, "unknown", "no request succeeded"),
        (Sabotage::SeesOnlyItself, "violated", ""),
        (Sabotage::DropsCommit, "violated", ""),
    ] {
        for ends_during_fault in [false, true] {
            assert_verdict(
                &check_text(&history(sabotage, ends_during_fault), &[]),
                verdict,
                reason,
            );
        }
    }
}

#[test]
fn an_outage_like_earlier_ones_needs_no_nemesis_to_explain_it() {
    let text = history(Sabotage::Intact, true);
    let clients: String =
        text.split_inclusive('\n').filter(|line| !line.contains("nemesis")).collect();
    assert_verdict(&check_text(&clients, &[]), "holds", "");
}

#[test]
fn a_text_log_shows_whether_its_last_fault_ended() {
    let start = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read 1\n:nemesis :info :start nil\n";
    let failures = "0 :invoke :read nil\n0 :fail :read nil :timeout\n".repeat(10);
    for (stop, verdict) in [("", "holds"), (":nemesis :info :stop nil\n", "unknown")] {
        assert_verdict(&check_text(&format!("{start}{stop}{failures}"), &[]), verdict, "");
    }
}

#[test]
fn a_history_in_which_nothing_was_verified_does_not_hold() {
    let twelve = |call: &str| -> String {
        (1..=12).map(|number| call.replace('N', &number.to_string()) + "; ").collect()
    };
    let unobserved = "no read returned a written value";
    for (calls, reason) in [
        (twelve("0 txn [[:w 0 N] [:r 0 N]]"), unobserved),
        (twelve("0 transfer {:from 0 :to 1 :amount N}; 1 read {0 60 1 40}"), unobserved),
        (twelve("0 write [[:w N 1]]; 1 read [[:r N nil] [:r 0 nil]]"), unobserved),
        (
            format!("0 add 0; 1 read [0]; {}", twelve("0 add N")),
            "no read covered 12 acknowledged elements",
        ),
        (twelve("0 write N; 1 read N; 2 cas [N 0] > fail"), "expected the right value"),
        (
            format!("0 enqueue 0; 1 dequeue 0; {}", twelve("0 enqueue N; 1 dequeue nil > fail")),
            "could have succeeded",
        ),
    ] {
        assert_verdict(&check(&calls, &[]), "unknown", reason);
        assert_verdict(&check(&calls, &["--evidence=optional"]), "holds", "");
    }
}

#[test]
fn an_unknown_error_is_a_fact_but_decides_nothing() {
    let round =
        |number| format!("0 write {number}; 1 read {number}; 2 cas [0 1] > fail :error :nope; ");
    let report = check(&String::from_iter((1..=12).map(round)), &[]);
    assert_verdict(&report, "holds", "");
    assert_eq!([&report["facts"]["succeeded"], &report["facts"]["failed"]], [24, 12]);
}

#[test]
fn a_store_that_was_dead_during_a_fault_shows_its_outage() {
    let report = check_text(&history(Sabotage::Intact, false), &[]);
    // At most 16 requests in a row time out, and each has two events.
    assert_eq!(report["facts"]["longest_outage"]["events"], 31, "{report}");
}

#[test]
fn without_times_a_success_is_never_called_an_outage() {
    let report = |outcomes: &[&str]| {
        let write = |(process, outcome)| {
            ["invoke", outcome]
                .map(|kind| format!("{{:process {process} :type :{kind} :f :write :value 1}}\n"))
                .concat()
        };
        let sandbox = Sandbox::new();
        sandbox
            .write("h.edn", &outcomes.iter().copied().enumerate().map(write).collect::<String>());
        sandbox.sim(&["check", "h.edn"]).out
    };
    let out = report(&["ok", "info", "ok"]);
    assert!(out.contains("longest wait 1 event\n"), "{out}");
    let out = report(&["ok", "info", "info", "ok"]);
    assert!(out.contains("longest outage 3 events at event 3\n"), "{out}");
}

#[test]
fn the_report_counts_what_was_verified() {
    for (calls, counts) in [
        ("0 write 1; 0 write 2; 1 read 2; 1 read 2; 1 cas [2 3]; 1 read 3", [2, 0, 1]),
        ("0 add 1; 0 add 2; 1 read [1 2]", [2, 2, 0]),
        (&("0 add 1; 0 add -1; ".repeat(6) + "1 read 0 > ok :final? true"), [12, 0, 0]),
    ] {
        let report = check(calls, &[]);
        assert_verdict(&report, "holds", "");
        let names = ["observed_writes", "covered_elements", "successful_conditionals"];
        assert_eq!(json!(names.map(|name| &report["verified"][name])), json!(counts), "{calls}");
    }
}

#[test]
fn a_stale_read_is_shown_with_its_write_and_every_possible_value() {
    let report = check("0 write 1; 0 write 2; 2 write 3 > info; 1 read 1", &[]);
    assert_eq!(report["anomaly"], "stale read");
    assert_eq!(report["violating"][0]["operation"], "write 1");
    assert!(report["because"].to_string().contains("must have held 2 or 3 at"), "{report}");
    let timeouts: String = (3..20).map(|value| format!("{value} write {value} > info; ")).collect();
    let report = check(&format!("0 write 1; 0 write 2; {timeouts}1 read 1"), &[]);
    assert!(report["because"].to_string().contains("in one such order"), "{report}");
}
