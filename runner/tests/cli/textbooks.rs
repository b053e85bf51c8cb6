//! Tests that a textbook's example can be found, typed in as it is written, and drawn.

use serde_json::Value;

use super::sandbox::Sandbox;

/// Writes a scenario with one seed, and returns what `sim run` prints for it, which must end with `code`.
#[track_caller]
fn run(sandbox: &Sandbox, protocol: &str, rest: &str, code: i32) -> String {
    let text = format!(
        "protocol: {protocol}\nnodes: [A, B, C]\nnetwork: {{ latency: 1ms..5ms }}\n\
         run: {{ for: 4s, seeds: 1 }}\nexpect: {{ always: all }}\n{rest}"
    );
    sandbox.write("example.yaml", &text);
    let output = sandbox.sim(&["run", "example.yaml"]).assert_code(code);
    output.words() + &output.err
}

#[test]
fn a_word_for_a_timeout_is_refused_unless_it_can_be_the_reply() {
    let sandbox = Sandbox::new();
    let script = |value: &str, expect: &str| {
        format!(
            "script:\n- {{ at: 1s, through: A, do: 'put x {value}' }}\n\
             - {{ at: 2s, through: A, do: get x, expect: {expect} }}\n"
        )
    };
    for word in ["timeout", "timed out", "timed_out", "Timeout", "unavailable"] {
        let output = run(&sandbox, "raft", &script("1", word), 2);
        assert!(output.contains("write `no_reply`"), "{output}");
    }
    run(&sandbox, "raft", &script("timeout", "timeout"), 0);
    run(&sandbox, "raft", &script("\"timed out\"", "timed out"), 0);
    run(&sandbox, "raft", &script("1", "value timeout"), 1);
}

#[test]
fn a_mistake_with_spaces_is_explained() {
    let sandbox = Sandbox::new();
    let line = |rest| format!("script: [{{ at: 1s, through: A, do: {rest} }}]\n");
    for (protocol, rest, code, help) in [
        ("cache", "put user:1 John Doe", 2, "needs quotes"),
        ("cache", "set x 1", 2, "`get x` or `delete x`"),
        ("raft", "get x, expect: no reply", 2, "did you mean `no_reply`?"),
        ("raft", "get x, expect: John Doe", 2, "`John Doe` is read as a value"),
    ] {
        let output = run(&sandbox, protocol, &line(rest), code);
        assert!(output.contains(help), "{output}");
    }
}

#[test]
fn an_error_that_entries_share_is_printed_once() {
    let script = "- { at: 1s, by: tx1, do: begin }\n".repeat(3);
    let output =
        run(&Sandbox::new(), "mvcc", &format!("clients: {{ count: 1 }}\nscript:\n{script}"), 2);
    assert_eq!(output.matches("unknown client").count(), 1, "{output}");
    assert!(output.contains("2 more times, on lines 9 and 10"), "{output}");
}

#[test]
fn the_scenario_of_a_stored_run_keeps_what_a_written_one_may_not_have() {
    let script = "script: [{ at: 1s, through: A, do: get x, expect: timeout }]\n";
    for (protocol, rest, code) in [("raft", script, 1), ("kraft", "", 0)] {
        run(&Sandbox::new(), protocol, rest, 2);
        let stored = format!("{rest}rules: {{ required_faults: 0 }}\n");
        let output = run(&Sandbox::new(), protocol, &stored, code);
        assert!(output.contains("warning"), "{output}");
    }
}

#[test]
fn a_drift_can_be_a_time_per_day_unless_it_would_be_rounded() {
    let drift =
        |drift, code| run(&Sandbox::new(), "raft", &format!("clock: {{ drift: {drift} }}\n"), code);
    let suggests = |output: String, ppm: &str| {
        let words = Vec::from_iter(output.split_whitespace()).join(" ");
        assert!(words.contains(&format!("the next larger drift is {ppm}")), "{output}");
    };
    suggests(drift("5ms/day", 2), "1ppm");
    suggests(drift("0ppm..2s/day", 2), "24ppm");
    suggests(run(&Sandbox::new(), "raft", "config: { max_clock_drift: 5ms/day }\n", 2), "1ppm");
    assert!(!drift("0ppm..864ms/day", 0).contains("warning"));
}

#[test]
fn weak_and_eventual_consistency_are_the_same_setting() {
    let sandbox = Sandbox::new();
    for protocol in ["quorum_store", "cache"] {
        let [weak, eventual] = ["weak", "eventual"].map(|level| {
            let script = "script: [{ at: 1s, through: B, do: put x 1, expect: ok }]";
            run(&sandbox, protocol, &format!("config: {{ consistency: {level} }}\n{script}\n"), 0);
            sandbox.json("results/example/summary.json")["fingerprint"].clone()
        });
        assert_eq!(weak, eventual, "{protocol}");
    }
}

#[test]
fn a_saga_is_only_checked_for_isolation_on_request() {
    let sandbox = Sandbox::new();
    for (always, code) in [("all", 0), ("[all, isolated]", 1)] {
        let expect = format!("--set=expect={{ always: {always} }}");
        sandbox.sim(&["run", "saga/no_isolation", "--seeds=1", &expect]).assert_code(code);
    }
}

#[test]
fn values_can_be_words() {
    let sandbox = Sandbox::new();
    for (protocol, write, read, value) in [
        ("raft", "put key1 value1", "get key1", "value1"),
        ("paxos", "propose value_A", "propose value_B", "value_A"),
        ("dynamo", "put user:1 Alice at QUORUM", "get user:1 at ALL", "Alice"),
        ("mvcc", "put balance -50", "get balance", "-50"),
        ("raft", r#"put user:1 "John Doe""#, "get user:1", "John Doe"),
        ("paxos", r#"propose "plan A""#, r#"propose "plan B""#, r#""plan A""#),
        ("dynamo", r#"put note "tea at five and cake""#, "get note", r#"'"tea at five and cake"'"#),
        ("mvcc", r#"put alice "off call""#, "get alice", "off call"),
        ("regions", r#"put user:1 "John Doe""#, "get user:1", "John Doe"),
        ("causal_store", r#"put user:1 "John Doe""#, "get user:1", "John Doe"),
    ] {
        let script = format!(
            "script:\n- {{ at: 1s, through: A, do: '{write}', expect: ok }}\n\
             - {{ at: 2s, through: A, do: '{read}', expect: {value} }}\n"
        );
        let report = run(&sandbox, protocol, &script, 0);
        let value = value.trim_matches(['\'', '"']);
        let shown = if value.contains(' ') { format!("\"{value}\"") } else { value.into() };
        assert!(report.contains(&format!("-> {shown}")), "{report}");
    }
}

#[test]
fn concurrent_words_are_listed_and_never_added_up() {
    let script = "faults: [{ partition: A | rest, at: 0s, until: 2s }]\nscript:\n\
        - { at: 1s, through: A, do: put theme light }\n- { at: 1s, through: B, do: put theme dark }\n\
        - { at: 3500ms, through: A, do: get theme, expect: light and dark }\n";
    for resolve in ["siblings", "sum"] {
        let rest = format!("config: {{ resolve: {resolve} }}\n{script}");
        let report = run(&Sandbox::new(), "causal_memory", &rest, 0);
        assert!(report.contains("-> dark and light"), "{report}");
    }
}

#[test]
fn a_misspelt_reply_is_not_taken_for_a_word() {
    let script = |value: &str| {
        format!(
            "script:\n- {{ at: 1s, through: A, do: put x {value} }}\n\
             - {{ at: 2s, through: A, do: get x, expect: absnet }}\n"
        )
    };
    let sandbox = Sandbox::new();
    let error = run(&sandbox, "raft", &script("1"), 2);
    assert!(error.contains("did you mean `absent`?"), "{error}");
    run(&sandbox, "raft", &script("absnet"), 0);
}

#[test]
fn every_network_fault_accepts_clients_and_the_rest() {
    let sandbox = Sandbox::new();
    for fault in [
        "isolate: c1",
        "partition: c1 | rest",
        "cut: c1->rest",
        "clog: rest -> c1",
        "link: c1 -> rest, loss: 100%",
    ] {
        let rest = format!(
            "clients: {{ count: 2 }}\nfaults: [{{ {fault}, at: 500ms, until: 3s }}]\nscript:\n\
             - {{ at: 1s, by: c1, do: put x 1, expect: no_reply }}\n\
             - {{ at: 1s, by: c2, do: put y 2, expect: ok }}\n"
        );
        run(&sandbox, "raft", &rest, 0);
    }
    let error = run(&sandbox, "raft", "faults: [{ partition: 'A,B,C | rest', at: 1s }]\n", 2);
    assert!(error.contains("`rest` needs a partition"), "{error}");
}

#[test]
fn a_word_finds_its_worked_examples_and_scenarios() {
    let sandbox = Sandbox::new();
    for (phrase, command) in [
        ("merkle", "sim run causal_store/merkle_tree\n"),
        ("Bitcoin", "sim run double-spend\n"),
        ("2pc", "sim run two_phase_commit/coordinator_restarts\n"),
        ("split_brain", "sim run primary_backup/stale_read_from_old_primary\n"),
        ("doctors are", "sim run percolator/write_skew\n"),
    ] {
        let arguments: Vec<&str> = ["list"].into_iter().chain(phrase.split(' ')).collect();
        let found = sandbox.sim(&arguments).assert_code(0).out;
        assert!(found.contains(command), "{phrase}: {found}");
    }
    let error = sandbox.sim(&["list", "zebra"]).assert_code(2).err;
    assert!(error.contains("nothing matches `zebra`") && error.len() <= 80, "{error}");
}

#[test]
fn one_attack_is_one_group_and_signatures_need_verbose() {
    let sandbox = Sandbox::new();
    let run = ["run", "double-spend", "--seeds", "30"];
    let brief = sandbox.sim(&[&run[..], &["--format", "html=report.html"]].concat()).out;
    assert!(brief.contains("shipped goods in exchange"), "{brief}");
    assert!(!brief.contains("triggered by") && !brief.contains("  also "), "{brief}");
    let report = embedded_data(&sandbox.read("report.html"));
    let groups = &report["scenarios"][0]["details"]["violations"][0];
    assert_eq!(groups["causes"].as_array().map(Vec::len), Some(1));
    assert_eq!(groups["causes"][0]["runs"], groups["runs"]);
    let verbose = sandbox.sim(&[&run[..], &["--verbose"]].concat()).out;
    assert!(verbose.matches("triggered by the sequence").count() > 1, "{verbose}");
}

#[test]
fn no_report_classifies_a_failure_without_verbose() {
    let sandbox = Sandbox::new();
    let run = ["run", "raft/flaws/no_read_index", "--seeds=2", "--set=expect={ always: all }"];
    for report in [&[][..], &["--quiet"], &["--set=matrix={ disk.fsync: [0ms] }"]] {
        let output = sandbox.sim(&[&run[..], report].concat()).assert_code(1).out;
        assert!(!output.contains("anomaly") && !output.contains("final node states"), "{output}");
    }
    let verbose = sandbox.sim(&[&run[..], &["--verbose"]].concat()).out;
    assert!(verbose.contains("anomaly: stale read"), "{verbose}");
}

/// Returns the JSON of an HTML timeline or report.
fn embedded_data(html: &str) -> Value {
    let (_, data) = html.split_once("type=\"application/json\"").expect("the file has data");
    let (_, data) = data.split_once('>').expect("the tag ends");
    let (data, _) = data.split_once("</script>").expect("the data ends");
    serde_json::from_str(data).expect("the data is JSON")
}

#[test]
fn a_comma_in_a_quoted_value_gets_a_fix_that_works() {
    let sandbox = Sandbox::new();
    let script = |request| format!("script: [{{ at: 1s, through: A, do: {request} }}]\n");
    let fixed = r#"'put greeting "hello, world"'"#;
    assert!(run(&sandbox, "raft", &script(r#"put greeting "hello, world""#), 2).contains(fixed));
    run(&sandbox, "raft", &script(fixed), 0);
}

#[test]
fn clocks_without_any_event_do_not_pass() {
    let sandbox = Sandbox::new();
    let scenario = "{ protocol: clocks, nodes: 3, run: { for: 10s, seeds: 2 }, expect: { always: [lamport_order] } }";
    sandbox.write("idle.yaml", scenario);
    let output = sandbox.sim(&["run", "idle.yaml"]).assert_code(3);
    assert!(output.words().contains("the nodes had nothing to do"), "{}", output.out);
    sandbox.sim(&["run", "idle.yaml", "--set=clients={ count: 1, rate: 5/s }"]).assert_code(0);
}
