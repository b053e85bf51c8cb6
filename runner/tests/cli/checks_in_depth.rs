//! Tests the limits of checking a history, and what `sim check` reports besides its verdict.

use serde_json::{Value, json};

use super::sandbox::Sandbox;

/// Checks calls that run one after another. Each is written as `PROCESS FUNCTION VALUE > TYPE`, where more fields may
/// follow the type.
pub(crate) fn check(calls: &str, arguments: &[&str]) -> Value {
    let mut text = String::new();
    for call in calls.split_terminator("; ") {
        let (call, end) = call.split_once(" > ").unwrap_or((call, "ok"));
        let (process, call) = call.split_once(' ').expect("a call has a process");
        let (function, value) = call.split_once(' ').expect("a call has a value");
        let argument = if function == "read" { "nil" } else { value };
        for (kind, value) in [("invoke", argument), (end, value)] {
            text +=
                &format!("{{:process {process} :f :{function} :value {value} :type :{kind}}}\n");
        }
    }
    check_text(&text, arguments)
}

/// Returns the JSON report on a file that contains `text`.
pub(crate) fn check_text(text: &str, arguments: &[&str]) -> Value {
    let sandbox = Sandbox::new();
    sandbox.write("history.edn", text);
    let output = sandbox.sim(&[&["check", "history.edn", "--json"], arguments].concat());
    serde_json::from_str(&output.out).expect("the output is JSON")
}

#[test]
fn a_lost_key_is_found_if_nil_means_empty() {
    let lost = "0 write 1; 0 read 1; 0 read nil";
    assert_eq!(check(lost, &[])["verdict"], "holds");
    assert_eq!(check(lost, &["--nil-is-empty"])["verdict"], "violated");
    assert_eq!(check("0 read nil; 0 write 1; 0 read 1", &["--nil-is-empty"])["verdict"], "holds");
}

#[test]
fn the_order_of_a_linearizable_history_can_be_listed() {
    let report = check("0 write 1 > info; 1 write 2; 1 write 3 > fail; 1 read 1", &["--order"]);
    let lines = report["order"].as_array().unwrap().iter().map(|it| it["line"].clone());
    assert_eq!(lines.collect::<Value>(), json!([3, 1, 7]));
}

#[test]
fn a_timeout_that_was_recorded_as_a_failure_is_pointed_out() {
    for (error, is_mentioned) in [(":timeout", true), (":conflict", false)] {
        let report = check(&format!("0 write 1; 0 write 2 > fail :error {error}; 1 read 2"), &[]);
        assert_eq!(report["verdict"], "violated");
        assert_eq!(report["assumptions"].to_string().contains("failed_timeout"), is_mentioned);
    }
}

#[test]
fn a_weaker_model_that_needs_a_long_search_is_undecided() {
    // The last read is stale within its own process, but the search must first interleave all the other writes.
    let writes: String = (0..60).map(|n| format!("{} write {}; ", n % 20, 1 + n % 3)).collect();
    let report = check(&format!("{writes}0 read 3; 0 write 7; 0 write 8; 0 read 7"), &[]);
    assert_eq!(report["verdict"], "violated");
    assert_eq!(report["weaker_undecided"][0], "sequential");
}

#[test]
fn a_busy_register_is_decided() {
    let sandbox = Sandbox::new();
    let scenario = "protocol: quorum_store\nnodes: 5\nnetwork: { latency: 1ms..60ms }\n\
                    clients: { count: 5, rate: 200/s, keys: 1 }\nrun: { for: 5s, seeds: 0..3 }\n\
                    expect: { always: [linearizable] }\n";
    sandbox.write("busy.yaml", scenario);
    sandbox
        .sim(&["run", "busy.yaml", "--set", "config={read_quorum: 3, write_quorum: 3}"])
        .assert_code(0);
    sandbox
        .sim(&["run", "busy.yaml", "--set", "config={read_quorum: 1, write_quorum: 1}"])
        .assert_code(1);
}

#[test]
fn a_pass_needs_evidence_that_the_system_worked() {
    let timeouts = "1 cas [1 2] > info :error :timeout; ".repeat(10);
    for (calls, reason) in [
        ("0 txn [[:append 1 1]] > fail :error :full; 0 txn [[:r 1 []]]", ":full"),
        ("0 write 1 > fail; 0 read 0", "no write succeeded"),
        ("0 write 1 > info; 0 read 0", "no write succeeded"),
        (&("0 read 0; ".repeat(10) + "0 write 1"), "no read returned"),
        (&format!("0 write 1; 0 read 1; {timeouts}"), ":timeout"),
    ] {
        let report = check(calls, &[]);
        assert_eq!(report["verdict"], "unknown", "{report}");
        assert!(report["why"].to_string().contains(reason), "{report}");
        let report = check(calls, &["--evidence", "optional"]);
        assert_eq!(report["verdict"], "holds", "{report}");
        assert!(report["assumptions"].to_string().contains(reason), "{report}");
    }
    let refusals = format!("0 write 1; 0 read 1; {}", "1 cas [3 2] > fail; ".repeat(10));
    for calls in
        [&refusals, "0 write 0; 0 read 0", "0 write 1 > info; 1 read 1", "0 write 1; 0 cas [1 2]"]
    {
        assert_eq!(check(calls, &[])["verdict"], "holds", "{calls}");
    }
}

#[test]
fn a_late_read_of_an_unwritten_value_is_not_taken_for_the_initial_value() {
    assert_eq!(check("0 txn [[:w 1 1]]; 0 txn [[:r 1 2]]", &[])["anomaly"], "garbage read");
}

/// All accounts form one object that is not a register, so concurrent transfers need the general search.
const TRANSFERS: &str = "protocol: transfers\nnodes: 3\nnetwork: { latency: 1ms..20ms }\n\
                         clients: { count: 3, rate: 20/s }\nrun: { for: 2s, seeds: 0..1 }\n\
                         expect: { always: [strictly_serializable] }\n";

#[test]
fn the_limit_of_the_search_can_be_set() {
    let sandbox = Sandbox::new();
    sandbox.write("bank.yaml", TRANSFERS);
    sandbox.sim(&["run", "bank.yaml"]).assert_code(0);
    let out = sandbox.sim(&["run", "bank.yaml", "--set", "limits.search=1"]).assert_code(3).words();
    assert!(out.contains("raise `limits.search`"), "{out}");
    sandbox.sim(&["run", "bank.yaml", "--set", "limits.search=0"]).assert_code(2);
}

#[test]
fn a_history_that_is_nested_too_deeply_is_refused_in_every_format() {
    let deep = "[".repeat(200_000) + &"]".repeat(200_000);
    let exported = r#"{"client":"c","outcome":"ok","invoked_ns":1,"ended_ns":2,"reading":{"function":"write","given":DEEP}}"#;
    for (text, flags) in [
        (r#"{"process":0,"type":"invoke","f":"write","value":DEEP}"#, &[][..]),
        ("{:process 0, :type :invoke, :f :write, :value DEEP}", &[]),
        ("[{:process 0, :type :invoke, :f :write, :value DEEP}]", &[]),
        ("0\t:invoke\t:write\tDEEP", &[]),
        (exported, &[]),
        (r#"{"node":"n1","event":"leader","term":1,"more":DEEP}"#, &["--trace", "raft"]),
    ] {
        let sandbox = Sandbox::new();
        sandbox.write("history", &(text.replace("DEEP", &deep) + "\n"));
        let output = sandbox.sim(&[&["check", "history"], flags].concat()).assert_code(2);
        let parts = ["history:1:", "this value is nested too deeply", "the limit is 100 levels"];
        assert!(parts.iter().all(|part| output.err.contains(part)), "{text}: {}", output.err);
        assert!(output.err.len() < 1_000, "{text}: the line is shortened");
    }
}
