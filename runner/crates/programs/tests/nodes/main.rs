//! Runs whole scenarios whose nodes are programs written in WebAssembly text.

mod assertions;
mod buffering;
mod compilers;
mod completion;
mod control_runs;
mod durability;
mod files;
mod hung_servers;
mod limits;
mod linux;
mod lock_cycles;
mod messages;
mod plain_tests;
mod published;
mod rejections;
mod runtimes;
mod servers;
mod shared_page;
mod shutdowns;
mod stalls;
mod starts;
mod stuck;
mod workloads;
mod writeback;
mod written_lines;

use std::fmt::Write as _;

use serde_json::{Value, json};
use sim_runner_lib::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::SweepSummary;

/// A one-second scenario with no clients or faults.
const IDLE: &str = "run: { for: 1s, seeds: 0..1 }\nexpect: { always: [no_panic] }";

/// Runs all seeds of a scenario with one node per program. Returns an error if the scenario is invalid.
fn try_sweep(programs: &[String], scenario: &str) -> Result<SweepSummary, String> {
    let folder = tempfile::tempdir().expect("the directory is accessible");
    let mut text = format!("protocol: maelstrom\n{scenario}\nnodes:\n");
    for (node, program) in programs.iter().enumerate() {
        let file = folder.path().join(format!("{node}.wasm"));
        std::fs::write(&file, wat::parse_str(program).expect("the WebAssembly text is valid"))
            .expect("the file can be created");
        writeln!(text, "  - {{ name: n{node}, config: {{ program: '{}' }} }}", file.display())
            .expect("writing to a string cannot fail");
    }
    sweep_source(&ScenarioSource::new("test.yaml", text))
}

fn catalogue() -> Catalogue {
    Catalogue::empty()
        .with_engine(sim_programs::engine())
        .with_engine(sim_programs::server_engine())
        .with_completion(sim_programs::complete_server_scenario)
}

fn sweep_source(source: &ScenarioSource) -> Result<SweepSummary, String> {
    let prepared = catalogue().prepare(source).map_err(|it| it.to_string())?;
    let (mut summary, mut worker) =
        (SweepSummary::of(&prepared, prepared.seeds(), 1), prepared.worker());
    prepared.seeds().for_each(|seed| summary.add(&worker.run(seed)));
    Ok(summary)
}

fn sweep(programs: &[String], scenario: &str) -> SweepSummary {
    try_sweep(programs, scenario).unwrap_or_else(|errors| panic!("{errors}"))
}

/// Returns the first violation as `property: message`, or an empty string.
fn violation(summary: &SweepSummary) -> String {
    let first = summary.failures.values().find_map(|failures| failures.lowest.first());
    first.map_or_else(String::new, |it| {
        format!("{}: {}", it.violation.property, it.violation.message)
    })
}

fn faults(summary: &SweepSummary) -> u64 {
    summary.totals.faults.iter().sum()
}

/// Builds a program that outputs the next element of `groups` each time it reads input. Any JSON string `"$"` in an
/// output message is replaced by the input that was just read, so that a test can see what the program received.
fn scripted_program(groups: &[Vec<Value>]) -> String {
    let (mut data, mut main, mut at) = (String::new(), String::new(), 8192);
    for group in groups {
        main += "(call $receive)";
        let lines: String = group.iter().map(|message| format!("{message}\n")).collect();
        for (place, part) in lines.split("\"$\"").enumerate() {
            if place > 0 {
                main += "(call $send (i32.const 1024) (i32.sub (i32.load (i32.const 16)) (i32.const 1)))";
            }
            let bytes: String = part.bytes().map(|byte| format!("\\{byte:02x}")).collect();
            data += &format!("(data (i32.const {at}) \"{bytes}\")");
            main += &format!("(call $send (i32.const {at}) (i32.const {}))", part.len());
            at += part.len();
        }
    }
    format!(
        r#"(module
            (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
            (memory (export "memory") 1)
            (data (i32.const 0) "\00\04\00\00\00\10\00\00")
            {data}
            (func $receive (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 16))))
            (func $send (param i32 i32)
                (i32.store (i32.const 8) (local.get 0)) (i32.store (i32.const 12) (local.get 1))
                (drop (call $write (i32.const 1) (i32.const 8) (i32.const 1) (i32.const 20))))
            (func (export "_start") {main} (loop (call $receive) (br 0))))"#
    )
}

fn to(receiver: &str, body: Value) -> Value {
    json!({ "dest": receiver, "body": body })
}

fn init_ok() -> Value {
    to("c0", json!({ "type": "init_ok", "in_reply_to": 1 }))
}

/// Describes a sweep's verdict as `passed`, or as its kind followed by the reasons.
fn described_verdict(summary: &SweepSummary) -> String {
    let verdict = summary.verdict();
    match verdict.kind() {
        VerdictKind::Passed => verdict.kind().name().to_owned(),
        kind => format!("{}: {}", kind.name(), verdict.why().join("; ")),
    }
}
