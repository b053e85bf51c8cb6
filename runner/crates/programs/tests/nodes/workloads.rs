//! Tests that the workloads reach the same verdicts as Maelstrom.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use sim_runner_lib::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

use crate::{init_ok, scripted_program, sweep, to, violation};

/// Builds a scenario in which a client sends `requests` to n0 at 100 ms intervals.
fn script(requests: &[&str], property: &str) -> String {
    let line = |(at, request)| format!("{{ at: {at}00ms, through: n0, do: '{request}' }}");
    let lines: Vec<String> = (1..).zip(requests).map(line).collect();
    format!(
        "network: {{ latency: 1ms }}\nscript: [{}]\nrun: {{ for: 2s, seeds: 0..1 }}\n\
         expect: {{ always: [well_formed, {property}] }}",
        lines.join(", ")
    )
}

fn reply(number: usize, mut body: Value) -> Value {
    body["in_reply_to"] = number.into();
    to("c1", body)
}

/// Builds a program that answers successive requests with the given reply bodies.
fn replying(bodies: &[Value]) -> String {
    let replies = (1..).zip(bodies).map(|(number, body)| vec![reply(number, body.clone())]);
    scripted_program(&[vec![init_ok()]].into_iter().chain(replies).collect::<Vec<_>>())
}

/// Replaces text in a program's messages with other text of the same length.
fn patched(program: &str, from: &str, to: &str) -> String {
    let escaped = |text: &str| text.bytes().map(|it| format!("\\{it:02x}")).collect::<String>();
    assert!(from.len() == to.len() && program.contains(&escaped(from)));
    program.replace(&escaped(from), &escaped(to))
}

/// Describes the outcome of a sweep. Returns the first violation if there is one, the reason if a check was undecided,
/// or `passed` if all checks passed.
fn verdict(summary: &SweepSummary) -> String {
    match (violation(summary), summary.undecided.values().next()) {
        (violation, _) if !violation.is_empty() => violation,
        (_, Some(undecided)) => format!("undecided: {}", undecided.lowest[0].1),
        _ => crate::described_verdict(summary),
    }
}

#[track_caller]
fn assert_verdict(summary: &SweepSummary, start: &str) {
    let found = verdict(summary);
    assert!(found.starts_with(start), "{found}");
}

fn scenarios() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios/maelstrom")
}

fn run(source: &ScenarioSource) -> SweepSummary {
    let catalogue = Catalogue::empty().with_engine(sim_programs::engine());
    let prepared = catalogue.prepare(source).unwrap_or_else(|errors| panic!("{errors}"));
    let (mut summary, mut worker) =
        (SweepSummary::of(&prepared, prepared.seeds(), 1), prepared.worker());
    prepared.seeds().for_each(|seed| summary.add(&worker.run(seed)));
    summary
}

/// Runs one of the built-in scenarios with a single seed. Uses the reference solution if `program` is `None`.
fn shipped(name: &str, program: Option<&str>, overrides: &[&str]) -> SweepSummary {
    let folder = tempfile::tempdir().expect("the directory is accessible");
    let mut overrides: Vec<String> = overrides.iter().map(ToString::to_string).collect();
    overrides.push("run.seeds=0..1".into());
    if let Some(program) = program {
        let file = folder.path().join("node.wasm");
        std::fs::write(&file, wat::parse_str(program).expect("the WebAssembly text is valid"))
            .expect("the file can be created");
        overrides.push(format!("config.program='{}'", file.display()));
    }
    let source = ScenarioSource::read(scenarios().join(format!("{name}.yaml")));
    run(&source.and_then(|it| it.with_overrides(&overrides)).unwrap_or_else(|it| panic!("{it}")))
}

fn error(code: u64) -> Value {
    json!({ "type": "error", "code": code })
}

#[test]
fn a_store_that_loses_an_acknowledged_write_is_not_linearizable() {
    let scenario = script(&["read 0", "write 0 7", "read 0"], "linearizable");
    let reads =
        |last| sweep(&[replying(&[error(20), json!({ "type": "write_ok" }), last])], &scenario);
    assert_verdict(&reads(json!({ "type": "read_ok", "value": 7 })), "passed");
    let lost = verdict(&reads(error(20)));
    assert!(lost.starts_with("linearizable: "), "{lost}");
    assert!(lost.ends_with("c1#3 read 0: the key does not exist"), "{lost}");
}

#[test]
fn a_store_without_cas_does_not_pass() {
    let requests = ["write 0 1", "read 0", "cas 0 1 1", "cas 0 1 1", "cas 0 1 1"];
    let store = |cas: Value| {
        let (written, read) =
            (json!({ "type": "write_ok" }), json!({ "type": "read_ok", "value": 1 }));
        let program = replying(&[written, read, cas.clone(), cas.clone(), cas]);
        sweep(&[program], &script(&requests, "linearizable"))
    };
    assert_verdict(&store(json!({ "type": "cas_ok" })), "passed");
    assert_verdict(&store(error(22)), "undecided: `cas` requests kept being refused");
    // A follower may be unable to serve the request, which says nothing about its condition.
    assert_verdict(&store(error(11)), "passed");
}

#[test]
fn a_program_that_serves_no_request_does_not_pass() {
    let scenario = script(&["generate"; 3], "unique_ids");
    for replies in [&[][..], &[error(10), error(10), error(10)]] {
        assert_verdict(&sweep(&[replying(replies)], &scenario), "undecided: no ");
    }
}

#[test]
fn a_transaction_without_its_accesses_is_a_violation() {
    let scenario = script(&[r#"txn [["append",0,7],["r",0,null]]"#], "strict_serializable");
    let returns = |txn| sweep(&[replying(&[json!({ "type": "txn_ok", "txn": txn })])], &scenario);
    assert_verdict(&returns(json!([["append", 0, 7], ["r", 0, [7]]])), "passed");
    assert_verdict(&returns(json!([])), "strict_serializable: reply does not match request");
}

#[test]
fn a_register_that_was_never_written_is_null() {
    for (request, write) in [(r#",["w",1,7]"#, vec![json!(["w", 1, 7])]), ("", vec![])] {
        let scenario = script(&[&format!(r#"txn [["r",0,null]{request}]"#)], "read_committed");
        let reads = |value: Value| {
            let txn = [vec![json!(["r", 0, value])], write.clone()].concat();
            sweep(&[replying(&[json!({ "type": "txn_ok", "txn": txn })])], &scenario)
        };
        assert_verdict(&reads(json!(null)), "passed");
        let zero = reads(json!(0));
        assert_verdict(&zero, "read_committed: garbage read");
        let message = &zero.failures["read_committed"].lowest[0].violation.message;
        assert!(message.ends_with("must return null, not 0."), "{message}");
    }
}

#[test]
fn an_extra_field_is_a_violation() {
    let program = replying(&[json!({ "type": "generate_ok", "id": 1, "note": 1 })]);
    let summary = sweep(&[program], &script(&["generate"], "unique_ids"));
    assert_verdict(&summary, "well_formed: c1#1 generate: the reply should have no `note`");
}

#[test]
fn echo_sends_a_string() {
    let shows = scripted_program(&[vec![init_ok()], vec![to("x", json!("$"))]]);
    let shown = verdict(&shipped("calm/echo", Some(&shows), &[]));
    assert!(shown.contains(r#""echo":"Please echo 1000001""#), "{shown}");
}

#[test]
fn identifiers_beyond_64_bits_are_compared_exactly() {
    let ids = |first: &str, second: &str| {
        let [one, other] = ["a", "b"].map(|letter| letter.repeat(first.len() - 2));
        let program =
            replying(&[&one, &other].map(|id| json!({ "type": "generate_ok", "id": id })));
        let program = patched(&program, &format!("\"{one}\""), first);
        let program = patched(&program, &format!("\"{other}\""), second);
        sweep(&[program], &script(&["generate"; 2], "unique_ids"))
    };
    for digits in ["3689348814741910323", "34028236692093846346337460743176821145"] {
        let [one, next] = [3, 4].map(|last| format!("{digits}{last}"));
        assert_verdict(&ids(&one, &next), "passed");
        let duplicate = format!("unique_ids: duplicate: c1#1 and c1#2 both returned {one}");
        assert_verdict(&ids(&one, &one), &duplicate);
    }
}

#[test]
fn nodes_start_with_different_clocks() {
    // Each node replies to its own client (`c#`) with an ID derived from the time that the node's clock showed at
    // start-up.
    let generated = json!({ "type": "generate_ok", "id": "@@@@@@@@", "in_reply_to": 1 });
    let clock = r#"(import "wasi_snapshot_preview1" "clock_time_get" (func $clock (param i32 i64 i32) (result i32)))
        (memory"#;
    let start = r#"(func (export "_start") (local $at i32) (local $time i32)
        (drop (call $clock (i32.const 0) (i64.const 1) (i32.const 32)))
        (local.set $time (i32.load (i32.const 32)))
        (call $receive)
        (local.set $at (i32.const 8192))
        (loop
            (if (i32.eq (i32.load8_u (local.get $at)) (i32.const 64)) (then
                (i32.store8 (local.get $at) (i32.add (i32.const 97) (i32.and (local.get $time) (i32.const 15))))
                (local.set $time (i32.shr_u (local.get $time) (i32.const 4)))))
            (if (i32.eq (i32.load8_u (local.get $at)) (i32.const 35)) (then
                (i32.store8 (local.get $at) (i32.add (i32.load8_u (i32.const 1045)) (i32.const 1)))))
            (local.set $at (i32.add (local.get $at) (i32.const 1)))
            (br_if 0 (i32.lt_u (local.get $at) (i32.const 8500))))"#;
    let program = scripted_program(&[vec![init_ok()], vec![to("c#", generated)]])
        .replace("(memory", clock)
        .replace(r#"(func (export "_start") (call $receive)"#, start);
    // The program only answers one request.
    let once = ["expect.evidence=optional"];
    assert_verdict(&shipped("calm/unique-ids", Some(&program), &once), "passed");
    let same = shipped("calm/unique-ids", Some(&program), &["nodes=[n0, n1, n2]"]);
    assert_verdict(&same, "unique_ids: duplicate");
}

#[test]
fn every_workload_has_the_services() {
    let asks = to("lin-tso", json!({ "type": "ts", "msg_id": 1 }));
    let program = scripted_program(&[vec![init_ok(), asks], vec![to("x", json!("$"))]]);
    let shown = verdict(&shipped("calm/unique-ids", Some(&program), &["clients.from=1s"]));
    assert!(shown.contains(r#""type":"ts_ok""#), "{shown}");
    for folder in ["", "calm", "crashes", "faults"] {
        for entry in
            std::fs::read_dir(scenarios().join(folder)).expect("the directory is accessible")
        {
            let path = entry.expect("the entry is readable").path();
            let Ok(text) = std::fs::read_to_string(&path) else { continue };
            for service in ["lin-kv", "seq-kv", "lww-kv", "lin-tso"] {
                assert!(text.contains(&format!("service: {service}")), "{}", path.display());
            }
        }
    }
}

#[test]
fn nodes_have_ten_seconds_to_converge() {
    for (workload, others) in
        [("calm/g-set", "n1,n2"), ("calm/g-counter", "n1,n2"), ("calm/broadcast", "n1,n2,n3,n4")]
    {
        let until =
            |end| format!("faults=[{{ partition: 'n0 | {others}', at: 0s, until: {end} }}]");
        assert_verdict(&shipped(workload, None, &[&until("14800ms")]), "passed");
        // The clients send their final reads at 15 s. If a fault is still active at that time, the check is
        // inconclusive.
        assert_verdict(&shipped(workload, None, &[&until("16s")]), "undecided: the last reads");
    }
}

#[test]
fn a_final_read_before_a_write_decides_nothing() {
    let scenario = "
protocol: maelstrom
nodes: [n0]
config: { workload: g-counter }
network: { latency: 1ms }
script:
  - { at: 0s, through: n0, do: count finally }
  - { at: 0s, through: n0, do: add 2 }
run: { for: 32228ns, seeds: 0..10 }
expect: { always: [right_sum] }";
    let why = "undecided: the final read c1#1 `count finally` began before c1#2 `add 2` had ended";
    assert_verdict(&run(&ScenarioSource::new("test.yaml", scenario)), why);
}

#[test]
fn the_envelope_names_an_existing_sender_and_nothing_else() {
    let sends = |field: &str, value: Value| {
        let mut message = reply(1, json!({ "type": "generate_ok", "id": 1 }));
        message[field] = value;
        verdict(&sweep(
            &[scripted_program(&[vec![init_ok()], vec![message]])],
            &script(&["generate"], "unique_ids"),
        ))
    };
    assert_eq!(sends("src", json!("n0")), "passed");
    assert_eq!(sends("id", json!(7)), "passed");
    for (field, value, why) in [
        ("src", Value::Null, "`src` is null"),
        ("src", json!(""), "`src` is \"\""),
        ("msg_id", json!(1), "the field `msg_id` belongs inside `body`"),
    ] {
        let found = sends(field, value);
        assert!(found.starts_with("no_panic: ") && found.contains(why), "{found}");
    }
}

#[test]
fn a_service_keeps_integers_beyond_64_bits() {
    let wide = "36893488147419103233";
    let value = "a".repeat(wide.len() - 2);
    let write = to("lin-kv", json!({ "type": "write", "key": 0, "value": value, "msg_id": 1 }));
    let read = to("lin-kv", json!({ "type": "read", "key": 0, "msg_id": 2 }));
    let program =
        scripted_program(&[vec![init_ok(), write], vec![read], vec![to("x", json!("$"))]]);
    let program = patched(&program, &format!("\"{value}\""), wide);
    let shown = verdict(&shipped("calm/echo", Some(&program), &["clients.from=1s"]));
    assert!(shown.contains(&format!("\"value\":{wide}")), "{shown}");
}
