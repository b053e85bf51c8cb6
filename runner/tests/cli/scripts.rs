//! Tests what a script can say: expected outcomes, words as keys, and the examples of `sim list`.

use sim_runner::Catalogue;

use super::sandbox::{CommandOutput, Sandbox};

fn sandbox_with(protocol: &str, lines: &[&str], rest: &str) -> Sandbox {
    let (sandbox, script) = (Sandbox::new(), lines.join(" }, { "));
    let cluster = "nodes: 3\nnetwork: { latency: 1ms..5ms }\nrun: { for: 6s, seeds: 2 }";
    sandbox.write(
        "my.yaml",
        &format!("protocol: {protocol}\n{cluster}\nscript: [{{ {script} }}]\n{rest}\n"),
    );
    sandbox
}

fn run(protocol: &str, lines: &[&str], rest: &str) -> CommandOutput {
    sandbox_with(protocol, lines, rest).sim(&["run", "my.yaml"])
}

fn transaction(sender: &str, expect: &str) -> String {
    format!("at: 1s, {sender}, do: 'transaction B,C', expect: {expect}")
}

#[test]
fn ok_rejects_a_reply_that_reports_failure() {
    for (sender, clients) in [("through: A", ""), ("by: c1", "clients: { count: 1 }")] {
        let rest = format!("faults: [{{ crash: C, at: 0s, until: 3s }}]\n{clients}");
        for (expect, code) in [
            ("ok", 1),
            ("committed", 1),
            ("not_ok", 1),
            ("no_reply", 1),
            ("answered", 0),
            ("aborted", 0),
            ("value aborted", 0),
            ("abortd", 2),
        ] {
            run("two_phase_commit", &[&transaction(sender, expect)], &rest).assert_code(code);
        }
        run("two_phase_commit", &[&transaction(sender, "ok")], clients).assert_code(0);
    }
}

#[test]
fn a_search_tells_success_from_failure() {
    let rest = "config: { abort_chance: 50% }\nexplore: { crashes: 0 }";
    for (expect, code) in [("ok", 1), ("answered", 0)] {
        let sandbox = sandbox_with("two_phase_commit", &[&transaction("through: A", expect)], rest);
        sandbox.sim(&["explore", "my.yaml"]).assert_code(code);
    }
}

#[test]
fn a_request_that_does_not_complete_meets_only_no_reply_and_only_if_it_was_sent() {
    let rest =
        "clients: { count: 1, timeout: 1min }\nfaults: [{ partition: 'c1 | A,B,C', at: 0s }]";
    let [silent, ok] = ["no_reply", "ok"].map(|expect| transaction("by: c1", expect));
    // Silence alone does not show that the system works.
    let met = run("two_phase_commit", &[&silent], rest).assert_code(3).words();
    assert!(met.contains("held in 2 runs: script expectations"), "{met}");
    let pending = run("two_phase_commit", &[&ok], rest).assert_code(1).words();
    assert!(pending.contains("expected ok, but it did not complete"), "{pending}");
    let queued = run("two_phase_commit", &[&silent, &silent], rest).assert_code(1).words();
    assert!(queued.contains("expected no reply, but it was never sent"), "{queued}");
}

#[test]
fn keys_are_words_and_negative_answers_are_successes() {
    let lines = [
        "at: 1s, through: A, do: put balance 100, expect: done",
        "at: 2s, through: B, do: cas balance 50 20, expect: ok",
        "at: 3s, through: C, do: get key1, expect: ok",
        "at: 4s, through: C, do: get balance, expect: done",
    ];
    let report = run("raft", &lines, "").assert_code(1).words();
    assert!(report.contains("get balance: expected done, got 100"), "{report}");
}

#[test]
fn the_lettered_nodes_of_a_large_cluster_also_have_numbers() {
    let lines = [
        "at: 1s, through: n1, do: work, expect: ok",
        "at: 2s, through: B, do: send n0, expect: ok",
    ];
    let sandbox = sandbox_with("clocks", &lines, "");
    sandbox.sim(&["run", "my.yaml", "--set", "nodes=27"]).assert_code(0);
    sandbox.sim(&["run", "my.yaml"]).assert_code(2);
}

#[test]
fn a_weak_store_is_checked_for_linearizability_only_on_request() {
    let lines = [
        "at: 1s, through: A, do: put x 1",
        "at: 2s, through: C, do: get x",
        "at: 5s, through: C, do: get x",
    ];
    let split = "faults: [{ partition: 'A,B | C', at: 0s, until: 3s }]";
    for protocol in ["causal_memory", "causal_store", "gossip"] {
        for (faults, always, code) in
            [(split, "all", 0), (split, "all, linearizable", 1), ("", "linearizable", 0)]
        {
            run(protocol, &lines, &format!("{faults}\nexpect: {{ always: [{always}] }}"))
                .assert_code(code);
        }
    }
}

#[test]
fn the_example_of_every_protocol_passes_without_a_warning() {
    let (sandbox, catalogue) = (Sandbox::new(), Catalogue::standard());
    for name in catalogue.entries().map(|entry| entry.metadata.name) {
        let metadata = catalogue.usage_of(name).expect("the protocol is in the catalogue").metadata;
        // This needs a real server, so `sim new --server` writes its examples.
        if name == "linux" {
            continue;
        }
        assert!(metadata.usage.example.starts_with(&format!("protocol: {name}\n")), "{name}");
        sandbox.write("my.yaml", metadata.usage.example);
        let output = sandbox.sim(&["run", "my.yaml"]).assert_code(0);
        assert!(!output.err.contains("warning"), "{name}: {}", output.err);
    }
}

#[test]
fn the_list_of_a_protocol_begins_with_what_an_author_needs() {
    let sandbox = Sandbox::new();
    let list = sandbox.sim(&["list", "two_phase_commit"]).assert_code(0).out;
    let (beginning, _) = list.split_once("\nProperties (").expect("the properties follow");
    for part in [
        "\"transaction B,C\" -> committed | aborted (a failure)",
        "vote_timeout: 200ms",
        "coordinator, participant",
        "\nprotocol: two_phase_commit\n",
    ] {
        assert!(beginning.contains(part), "{part}: {beginning}");
    }
    assert!(sandbox.sim(&["list", "nakamoto", "scenarios"]).out.contains("double-spend"));
    assert_eq!(sandbox.sim(&["list", "swim"]).err, "");
}

#[test]
fn an_expectation_that_cannot_fail_is_refused() {
    run("raft", &["at: 1s, through: A, do: get x, expect: null"], "").assert_code(2);
    run("raft", &["at: 5999ms, through: A, do: get x, expect: no_reply"], "").assert_code(2);
}
