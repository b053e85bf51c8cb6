//! Tests `sim check` on histories in each supported format, on malformed files, and on histories that `sim` itself
//! exported.

use serde_json::Value;

use super::sandbox::{CommandOutput, Sandbox};

/// Runs `sim check` on a file that contains `text`.
fn check(text: &str, arguments: &[&str]) -> CommandOutput {
    let sandbox = Sandbox::new();
    sandbox.write("history", text);
    sandbox.sim(&[&["check", "history"][..], arguments].concat())
}

/// Joins wrapped text into one line.
fn unwrapped(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A history with a stale read: process 1 reads 3 after process 0 has overwritten it with 4.
const STALE: &str = "\
{:process 0, :type :invoke, :f :write, :value 3, :time 1}
{:process 0, :type :ok, :f :write, :value 3, :time 2}
{:process 0, :type :invoke, :f :write, :value 4, :time 3}
{:process 0, :type :ok, :f :write, :value 4, :time 4}
{:process :nemesis, :type :info, :f :start, :value nil, :time 4}
{:process 1, :type :invoke, :f :read, :value nil, :time 5}
{:process 1, :type :ok, :f :read, :value 3, :time 6}
";

#[test]
fn reading_counts_towards_the_budget() {
    let text = check(STALE, &["--budget", "0s"]).assert_code(3);
    assert!(text.out.starts_with("UNKNOWN: history was not read to its end\n"), "{text:?}");
    let json = check(STALE, &["--budget", "0s", "--json"]).assert_code(3);
    let json: Value = serde_json::from_str(&json.out).expect("one line of JSON");
    assert_eq!(json["verdict"], "unknown");
    assert_eq!(json["why"], "the check reached its time limit of 0s; raise it with --budget");
}

#[test]
fn a_history_is_the_same_in_every_notation() {
    let list = format!("; a comment\n[{STALE}]");
    let json = STALE
        .replace(":nemesis", "\"nemesis\"")
        .replace(" nil", " null")
        .replace(":value", "\"value\":")
        .replace(":time", "\"time\":")
        .replace(":process", "\"process\":")
        .replace(":type :", "\"type\": :")
        .replace(":f :", "\"f\": :");
    let words = ["invoke", "ok", "info", "write", "read", "start"];
    let json = words
        .iter()
        .fold(json, |text, word| text.replace(&format!(" :{word}"), &format!(" \"{word}\"")));
    let log = "\
        INFO  jepsen.util - 0\t:invoke\t:write\t3\nINFO  jepsen.util - 0\t:ok\t:write\t3\nWARN  jepsen.core - slow\n\
        INFO  jepsen.util - 0\t:invoke\t:write\t4\nINFO  jepsen.util - 0\t:ok\t:write\t4\n\
        INFO  jepsen.util - 1\t:invoke\t:read\tnil\nINFO  jepsen.util - 1\t:ok\t:read\t3\n";
    let line = |client: u32, function: &str, value: &str, invoked: u32| {
        format!(
            "{{\"client\": \"c{client}\", \"outcome\": \"ok\", \"invoked_ns\": {invoked}, \"ended_ns\": {}, \
             \"reading\": {{\"function\": \"{function}\", {value}}}}}\n",
            invoked + 1
        )
    };
    let history = [
        line(0, "write", "\"given\": 3", 1),
        line(0, "write", "\"given\": 4", 3),
        line(1, "read", "\"found\": 3", 5),
    ];
    for text in [STALE, &list, &json, log, &history.concat()] {
        let output = check(text, &[]).assert_code(1);
        assert!(output.out.contains("VIOLATED: not linearizable"), "{text}\n{}", output.out);
        let fine = text.replace("read, :value 3", "read, :value 4").replace(":read\t3", ":read\t4");
        let fine = fine
            .replace("\"read\", \"value\": 3", "\"read\", \"value\": 4")
            .replace("\"found\": 3", "\"found\": 4");
        assert!(check(&fine, &[]).assert_code(0).out.contains("HOLDS: linearizable"), "{fine}");
    }
    let found = check(STALE, &["--json"]).assert_code(1);
    let found: Value = serde_json::from_str(&found.out).expect("the output is valid JSON");
    assert_eq!((&found["verdict"], &found["keeps"]), (&"violated".into(), &"sequential".into()));
    assert_eq!(found["violating"][0]["line"], 1);
    assert_eq!(found["violating"][2]["line"], 6);
    assert!(check(STALE, &["--consistency", "sequential"]).assert_code(0).err.is_empty());
}

#[test]
fn an_error_has_a_position_and_a_reason() {
    let call = "{:process 0, :type :invoke, :f :write, :value 3, :time 5}\n";
    let done = "{:process 0, :type :ok, :f :write, :value 3, :time 6}\n";
    for (text, position, reason) in [
        (String::new(), "history: ", "empty"),
        (format!("{call}{}", &done[..30]), "history:2:1: ", "ends in the middle"),
        (format!("[{call}{done}"), "history:3:1: ", "starts on line 1 is never closed"),
        (format!("{call}{done}{done}"), "history:3:1: ", "that it never invoked"),
        (format!("{call}{call}"), "history:2:1: ", "still waiting for its operation on line 1"),
        (format!("{call}{}", done.replace('6', "4")), "history:2:1: ", "runs backwards"),
        (
            format!("{call}{}", done.replace(":write", ":read")),
            "history:2:1: ",
            "`write` was invoked",
        ),
        (call.replace(":invoke", ":began"), "history:1:20: ", "is not a valid operation type"),
        (call.replace('5', "soon"), "history:1:56: ", "is not a valid time"),
        (call.replace("3,", "3]"), "history:1:48: ", "does not match"),
        (call.replace(":write", ":cas"), "history: ", "line 1: `cas` has the invalid value 3"),
        (call.replace(":write", ":teleport"), "history: ", "no model has the function `teleport`"),
        (call.replace(":write", ":txn"), "history:1:", "a list of reads and writes"),
        ("a,b\n1,2\n".to_owned(), "history: ", "not recognised"),
    ] {
        let output = check(&text, &[]).assert_code(2);
        let words = output.err.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            words.starts_with(position) && words.contains(reason) && words.contains("help: "),
            "{text}\n{}",
            output.err
        );
    }
}

#[test]
fn anomalies_of_transactions_have_their_names() {
    // This history has write skew: neither transaction sees the other's write.
    let skew = "\
{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 1]]}
{:process 0, :type :ok, :f :txn, :value [[:r :x []] [:append :y 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append :x 1]]}
";
    let output = check(skew, &[]).assert_code(1);
    for part in [
        "write skew (G2-item)",
        "- Line 1 read :x and did not see 1, which line 2 wrote.",
        "a weaker consistency model: snapshot-isolation.",
    ] {
        assert!(output.out.contains(part), "{}", output.out);
    }
    check(skew, &["--consistency", "snapshot-isolation"]).assert_code(0);
    let all = check(skew, &["--anomalies", "--json"]).assert_code(1);
    let all: Value = serde_json::from_str(&all.out).expect("the output is valid JSON");
    assert_eq!(all["anomalies"].as_array().map(Vec::len), Some(1), "{all}");
    for (list, promise) in [("ruled_out", "serializable"), ("holds", "snapshot-isolation")] {
        assert!(
            all[list].as_array().expect("the value is an array").contains(&promise.into()),
            "{all}"
        );
    }
    let lost =
        skew.replace(":r :y", ":r :x").replace(":append :y", ":w :x").replace(":append", ":w");
    let lost = lost.replace("[]", "nil");
    let output = check(&lost, &["--consistency", "snapshot-isolation"]).assert_code(1);
    assert!(output.out.contains("lost update"), "{}", output.out);
    let registers = skew.replace(":append", ":w").replace("[]", "nil");
    assert!(check(&registers, &[]).assert_code(1).out.contains("write skew"));
    let wrong = check(skew, &["--consistency", "linearizable"]).assert_code(2);
    assert!(wrong.err.contains("does not apply to the model list-append"), "{}", wrong.err);
}

#[test]
fn exports_are_read_back_with_the_verdict_of_the_run() {
    let sandbox = Sandbox::new();
    sandbox.write("stale.yaml", include_str!("../../../scenarios/raft/stale_leader_reads.yaml"));
    for (flaw, code) in [("no_read_index", 1), ("none", 0)] {
        for format in ["jepsen", "history"] {
            let file = format!("{flaw}.{format}");
            let (export, flaw) = (format!("{format}={file}"), format!("config.flaw={flaw}"));
            let mut arguments = vec!["replay", "stale.yaml", "--seed", "3", "--export", &export];
            if code == 1 {
                arguments.extend(["--set", &flaw]);
            }
            sandbox.sim(&arguments).assert_code(code);
            let output = sandbox.sim(&["check", &file]).assert_code(code);
            assert!(output.out.contains("cas-register"), "{}", output.out);
        }
    }
}

#[test]
fn formats_without_times_are_checked_by_session_order() {
    // Session 2 sees the second write of session 1, and then the first one.
    let plume = "w(1,7,1,0)\nw(1,8,1,1)\nr(1,8,2,2)\nr(1,7,2,3)\nw(1,9,1,-1)\n";
    let awdit = "w 1 7\n-----\nw 1 8\n=====\nr 1 8\n-----\nr 1 7\n";
    for (text, format) in [(plume, "plume"), (awdit, "awdit")] {
        let output = check(text, &[]).assert_code(1);
        assert!(output.out.contains("not strong-session-serializable"), "{}", output.out);
        check(text, &["--consistency", "causal"]).assert_code(1);
        check(text, &["--consistency", "serializable"]).assert_code(0);
        let timed = check(text, &["--consistency", "strict-serializable"]).assert_code(2);
        let lack = format!("the {format} format does not record it");
        assert!(unwrapped(&timed.err).contains(&lack), "{}", timed.err);
        let cut = check(&text[..text.len() - 3], &["--format", format]).assert_code(2);
        assert!(cut.err.contains("this is not a read or a write"), "{}", cut.err);
    }
    let failed = plume.replace("r(1,7", "r(1,9");
    assert!(check(&failed, &[]).assert_code(1).out.contains("aborted read"));
    let twice = plume.replace("2,3)", "2,0)");
    assert!(
        check(&twice, &[])
            .assert_code(2)
            .err
            .contains("transaction 0 already belongs to another session")
    );
}

#[test]
fn a_page_shows_the_operations_and_the_cycle_and_runs_no_markup() {
    let sandbox = Sandbox::new();
    let name = r#""<script>x</script>""#;
    let skew = format!(
        "{{:process 0, :type :invoke, :f :txn, :value [[:r {name} nil] [:append :y 1]]}}
{{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append {name} 1]]}}
{{:process 0, :type :ok, :f :txn, :value [[:r {name} []] [:append :y 1]]}}
{{:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append {name} 1]]}}
"
    );
    sandbox.write("skew.edn", &skew);
    sandbox.sim(&["check", "skew.edn", "--html", "skew.html"]).assert_code(1);
    let page = sandbox.read("skew.html");
    assert_eq!(page.matches("<b>rw</b>").count(), 2, "{page}");
    assert_eq!(page.matches("class=\"bar\"").count(), 2, "{page}");
    assert!(page.contains("&lt;script&gt;") && !page.contains("<script"), "{page}");
    let two = sandbox.sim(&["check", "skew.edn", "skew.edn", "--html", "skew.html"]).assert_code(2);
    assert!(two.err.contains("pass only one file"), "{}", two.err);
}

/// Runs `sim check --trace raft` on an event log that contains `text`.
fn trace(text: &str) -> CommandOutput {
    check(text, &["--trace", "raft"])
}

#[test]
fn a_run_passes_as_a_trace_and_a_flawed_one_breaks_its_invariant() {
    let sandbox = Sandbox::new();
    let export = |scenario: &str| {
        sandbox.sim(&["replay", scenario, "--seed", "0", "--export", "trace=trace.jsonl"]);
        sandbox.sim(&["check", "--trace", "raft", "trace.jsonl", "--json"])
    };
    let fine: Value =
        serde_json::from_str(&export("scenarios/small/agree.yaml").assert_code(0).out)
            .expect("the output is valid JSON");
    let properties = fine["properties"].as_array().expect("the value is an array");
    assert!(properties.iter().all(|it| it["verdict"] == "holds"), "{fine}");
    for (flaw, property) in [
        ("vote_not_durable", "one_vote_per_term"),
        ("half_counts_as_majority", "one_leader_per_term"),
        ("never_truncate", "log_matching"),
        ("no_up_to_date_check", "leader_completeness"),
        ("follower_commits_stale_entries", "state_machine_safety"),
        ("late_snapshot_installed", "commit_monotone"),
    ] {
        let scenario =
            format!("{}/../scenarios/raft/flaws/{flaw}.yaml", env!("CARGO_MANIFEST_DIR"));
        let output = export(&scenario).assert_code(1).out;
        let found: Value = serde_json::from_str(&output).expect("the output is valid JSON");
        let is_it = |it: &Value| it["property"] == property && it["verdict"] == "violated";
        assert!(
            found["properties"].as_array().expect("the value is an array").iter().any(is_it),
            "{flaw}: {output}"
        );
    }
}

#[test]
fn a_trace_of_another_implementation_is_checked_line_by_line() {
    // Both nodes start from a snapshot. The snapshot of node `b` is older, so `b` also has entries 801 to 900 in its
    // log.
    let begins = r#"{"node": "a", "event": "snapshot", "index": 900, "term": 4}
{"node": "b", "event": "snapshot", "index": 800, "term": 3}
"#;
    let entries: String = (801..=900)
        .map(|index| {
            format!("{{\"node\": \"b\", \"event\": \"append\", \"index\": {index}, \"term\": 4}}\n")
        })
        .collect();
    let goes_on = r#"{"node": "b", "event": "vote", "term": 5, "for": "b", "level": "info"}
{"node": "b", "event": "leader", "term": 5}
{"node": "b", "event": "append", "index": 901, "term": 5, "value": "x=1"}
{"node": "a", "event": "append", "index": 901, "term": 5, "value": "x=1"}
{"node": "b", "event": "commit", "index": 901}
{"node": "b", "event": "append", "index": 901, "term": 5, "value": "x=1"}
{"node": "b", "event": "restart"}
"#;
    let fine = [begins, &entries, goes_on].concat();
    assert!(!trace(&fine).assert_code(0).out.contains("UNKNOWN"));
    for (event, reason) in [
        (
            r#"{"node": "a", "event": "append", "index": 901, "term": 5, "value": "x=2"}"#,
            "log_matching line 110: a's log and another log both end at term/index 5/901, but \
             their entries differ",
        ),
        (r#"{"node": "a", "event": "leader", "term": 5}"#, "b and a are both leader of term 5"),
        (
            r#"{"node": "b", "event": "vote", "term": 5, "for": "a"}"#,
            "b voted for b and for a in term 5",
        ),
        (r#"{"node": "b", "event": "follower", "term": 4}"#, "commit_monotone"),
    ] {
        let output = trace(&format!("{fine}{event}\n")).assert_code(1).out;
        let words = output.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains(reason), "{event}\n{output}");
    }
    let rewritten = r#"{"node": "a", "event": "leader", "term": 5}
{"node": "a", "event": "append", "index": 1, "term": 5, "value": "x"}
{"node": "a", "event": "append", "index": 1, "term": 5, "value": "y"}
"#;
    let output = trace(rewritten).assert_code(1).out;
    assert!(output.contains("VIOLATED: leader_append_only"), "{output}");
    assert!(output.contains("UNKNOWN: one_vote_per_term was not checked"), "{output}");
    for (event, reason) in [
        (r#"{"node": "a", "event": "leder", "term": 5}"#, "unknown event `leder`"),
        (r#"{"node": "a", "event": "leader"}"#, "missing field `term`"),
        (r#"{"event": "leader", "term": 5}"#, "has no `node` field"),
        (r#"{"node": "a", "event": "append", "index": 2, "term": 1}"#, "cannot follow entry 0"),
        ("leader a 5", "not a JSON object"),
    ] {
        let output = trace(&format!("\n{event}\n")).assert_code(2).err;
        assert!(output.contains(reason) && output.contains("history:2:"), "{event}\n{output}");
    }
    assert!(trace("").assert_code(2).err.contains("the trace is empty"));
    let other = check(&fine, &["--trace", "raftt"]).assert_code(2).err;
    assert!(other.contains("did you mean raft?"), "{other}");
}

#[test]
fn the_logs_of_all_nodes_are_checked_together_in_any_order() {
    let sandbox = Sandbox::new();
    // The leader of term 2 is missing an entry that was committed in term 1.
    let [early, late] = [
        r#"{"node": "n1", "event": "leader", "term": 1}
{"node": "n1", "event": "append", "index": 1, "term": 1}
{"node": "n1", "event": "commit", "index": 1}
"#,
        r#"{"node": "n3", "event": "follower", "term": 2}
{"node": "n3", "event": "leader", "term": 2}
"#,
    ];
    sandbox.write("n1", early);
    sandbox.write("n3", late);
    for files in [["n1", "n3"], ["n3", "n1"]] {
        let output =
            sandbox.sim(&[&["check", "--trace", "raft"][..], &files].concat()).assert_code(1).out;
        let words = output.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            words.contains("VIOLATED: leader_completeness line 2 of n3: n3 is leader of term 2"),
            "{output}"
        );
    }
    let alone = sandbox.sim(&["check", "--trace", "raft", "n3"]).assert_code(3).out;
    assert!(alone.contains("UNKNOWN: leader_completeness"), "{alone}");
}

#[test]
fn the_trace_of_etcd_is_read_as_it_is() {
    let event = |time: u32, name: &str, node: u32, term: u32, log: u32, commit: u32, more: &str| {
        let role = if node == 1 && term == 2 { "StateLeader" } else { "StateFollower" };
        format!(
            r#"{{"level":"debug","ts":{time}.5,"tag":"trace","event":{{"name":"{name}","nid":"{node}","state":{{"term":{term},"vote":"1","commit":{commit}}},"role":"{role}","log":{log},"conf":[["1","2"],[]]{more}}}}}
"#
        )
    };
    let append = r#","msg":{"type":"MsgApp","term":2,"from":"1","to":"2","entries":1,"logTerm":1,"index":2,"commit":2,"vote":"0","reject":false,"rejectHint":0}"#;
    let vote = r#","msg":{"type":"MsgVoteResp","term":2,"from":"2","to":"1","entries":0,"logTerm":0,"index":0,"commit":0,"vote":"0","reject":false,"rejectHint":0}"#;
    let [one, two] = [1, 2].map(|node| {
        event(node, "InitState", node, 1, 0, 0, "")
            + &event(node + 2, "ApplyConfChange", node, 1, 2, 2, "")
    });
    let leader = one
        + &event(5, "BecomeCandidate", 1, 2, 2, 2, "")
        + &event(7, "BecomeLeader", 1, 2, 2, 2, "")
        + &event(8, "SendAppendEntriesRequest", 1, 2, 3, 2, append)
        + &event(11, "Commit", 1, 2, 3, 3, "");
    let follower = two
        + &event(6, "SendRequestVoteResponse", 2, 2, 2, 2, vote)
        + &event(9, "ReceiveAppendEntriesRequest", 2, 2, 2, 2, append)
        + &event(12, "Ready", 2, 2, 3, 3, "");
    let sandbox = Sandbox::new();
    sandbox.write("1.log", &leader);
    sandbox.write("2.log", &follower);
    // The check must match the follower's entries with the leader's, even though the follower's log file is read first.
    let fine = sandbox.sim(&["check", "--trace", "raft", "2.log", "1.log"]).assert_code(0).out;
    assert!(
        fine.contains("2.log, 1.log: 13 events from 2 nodes") && !fine.contains("UNKNOWN"),
        "{fine}"
    );
    sandbox.write("2.log", &(follower + &event(13, "BecomeLeader", 2, 2, 3, 3, "")));
    let two = sandbox.sim(&["check", "--trace", "raft", "1.log", "2.log"]).assert_code(1).out;
    assert!(two.contains("n1 and n2 are both") || two.contains("n2 and n1 are both"), "{two}");
}

#[test]
fn the_history_is_found_in_a_jepsen_folder() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "store/etcd/20240302T100000/jepsen.log",
        "2024-03-02 jepsen.util: 0\t:invoke\t:read\tnil\n",
    );
    let folder = "store/etcd/20240302T100000";
    assert!(
        sandbox.sim(&["check", folder]).assert_code(3).out.contains("jepsen.log: cas-register")
    );
    sandbox.write(&format!("{folder}/history.edn"), STALE);
    for path in [folder, "store/etcd", "store"] {
        let output = sandbox.sim(&["check", path]).assert_code(1).out;
        assert!(output.starts_with("store/etcd/20240302T100000/history.edn: "), "{output}");
    }
    sandbox.write("store/etcd/20240302T110000/results.edn", "{:valid? true}");
    let two = sandbox.sim(&["check", "store"]).assert_code(2).err;
    assert!(two.contains("pass one of the 2 folders"), "{two}");
    let results = "store/etcd/20240302T110000/results.edn";
    let refused = sandbox.sim(&["check", results, "--json"]).assert_code(2).out;
    let refused: Value = serde_json::from_str(&refused).expect("the output is valid JSON");
    assert_eq!((&refused["verdict"], &refused["file"]), (&"refused".into(), &results.into()));
}

#[test]
fn eventual_consistency_can_be_requested() {
    // The first read misses the element, and the second one finds it.
    let set = "\
{:process 0, :type :invoke, :f :add, :value 1}
{:process 0, :type :ok, :f :add, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value []}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value [1]}
";
    let usual = check(set, &[]).assert_code(0).out;
    assert!(usual.contains("HOLDS: every added element is eventually present"), "{usual}");
    assert!(
        unwrapped(&usual)
            .contains("stale read (once). Line 2 added 1, but it is missing from line 4"),
        "{usual}"
    );
    check(set, &["--consistency", "linearizable"]).assert_code(1);
    check(set, &["--model", "set"]).assert_code(1);
    check(set, &["--model", "set", "--consistency", "eventual"]).assert_code(0);
    let register = check(STALE, &["--consistency", "eventual"]).assert_code(2).err;
    assert!(register.contains("eventual does not apply to the model cas-register"), "{register}");
}

#[test]
fn the_verdict_on_a_workload_is_a_plain_statement_followed_by_the_requirement() {
    let bank = "\
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value {:a 30, :b 40}}
";
    let requirement = "\n  Requirement: no money is created or lost, and no account is overdrawn\n";
    for (flags, code, verdict) in [
        (&[][..], 3, "UNKNOWN: cannot tell whether the history is valid for the bank workload"),
        (&["--total", "100"], 1, "VIOLATED: the history is not valid for the bank workload"),
    ] {
        let output = check(bank, flags).assert_code(code).out;
        assert!(output.contains(&format!("{verdict}{requirement}")), "{output}");
        assert!(output.lines().all(|line| line.chars().count() <= 80), "{output}");
    }
    let output = check(STALE, &["--consistency", "causal"]).assert_code(0);
    assert_eq!(output.last_line(), "HOLDS: the history satisfies causal consistency");
}

#[test]
fn a_very_long_value_is_truncated() {
    let long = "7".repeat(10_000);
    let stale = STALE.replace(":value 3", &format!(":value \"{long}\""));
    let output = check(&stale, &[]).assert_code(1).out;
    assert!(output.len() < 3_000 && output.contains("777…"), "{output}");
    let json = check(&stale, &["--json"]).assert_code(1).out;
    assert!(json.contains(&long), "programs get the whole value");
}

#[test]
fn assumptions_are_printed_and_a_decisive_guess_names_its_flag() {
    let read = |value: &str| {
        format!(
            "{{:process 0, :type :invoke, :f :read, :value nil}}\n{{:process 0, :type :ok, :f :read, :value {value}}}\n"
        )
    };
    let (register, bank) = (read("8"), read("{:a 30, :b 40}"));
    for (history, flag, right, wrong) in
        [(&register, "initial", "8", "nil"), (&bank, "total", "70", "100")]
    {
        let option = format!("--{flag}");
        let guessed = check(history, &[]).assert_code(3).out;
        assert!(unwrapped(&guessed).contains(&format!("{option} {right}")), "{guessed}");
        check(history, &[&option, wrong]).assert_code(1);
        let given = check(history, &[&option, right]).assert_code(0).out;
        assert!(given.contains("Assumption: ") && given.contains(&option), "{given}");
        let json = check(history, &[&option, right, "--json"]).assert_code(0).out;
        let json: Value = serde_json::from_str(&json).expect("the output is valid JSON");
        assert_eq!(json["assumptions"][0]["name"], flag, "{json}");
    }
    check(&register, &["--infer-initial"]).assert_code(0);
    check(&register, &["--total", "8"]).assert_code(2);
}

#[test]
fn an_aborted_read_satisfies_only_read_uncommitted() {
    let dirty = "\
{:process 0, :type :invoke, :f :txn, :value [[:append :x 1]]}
{:process 0, :type :fail, :f :txn, :value [[:append :x 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r :x nil]]}
{:process 1, :type :ok, :f :txn, :value [[:r :x [1]]]}
";
    assert!(
        check(dirty, &[]).assert_code(1).out.contains("weaker consistency model: read-uncommitted")
    );
    check(dirty, &["--consistency", "read-uncommitted"]).assert_code(0);
}

#[test]
fn a_folder_falls_back_on_the_file_that_has_all_results() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "test/history.edn",
        "{:process 0, :type :invoke, :f :send, :value [[:send :k 9]]}
{:process 0, :type :ok, :f :send, :value [[:send :k [4 9]]]}
{:process 1, :type :invoke, :f :poll, :value [[:poll]]}
{:process 1, :type :ok, :f :poll, :value [[:poll]]}
",
    );
    let send = "0\t:invoke\t:send\t[[:send :k 9]]\n0\t:ok\t:send\t[[:send :k [4 9]]]\n";
    sandbox.write("test/history.txt", send);
    assert!(sandbox.sim(&["check", "test"]).assert_code(3).out.starts_with("test/history.edn"));
    for (polled, code) in [("{:k [[4 9]]}", 0), ("{}", 1)] {
        let poll = format!("1\t:invoke\t:poll\t[[:poll]]\n1\t:ok\t:poll\t[[:poll {polled}]]\n");
        sandbox.write("test/history.txt", &format!("{send}{poll}"));
        assert!(
            sandbox.sim(&["check", "test"]).assert_code(code).out.starts_with("test/history.txt")
        );
        sandbox.sim(&["check", "test/history.edn"]).assert_code(3);
    }
}
