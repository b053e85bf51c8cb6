//! Tests which file contents survive a fault.

use sim_core::internal::fault::FaultCategory;

use crate::sweep;

/// A program that appends a byte to the file `a` without syncing it. It exits if the file already contained a byte from
/// before a restart.
const APPENDS: &str = r#"(module
    (import "wasi_snapshot_preview1" "path_open"
        (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_seek" (func $seek (param i32 i64 i32 i32) (result i32)))
    (memory (export "memory") 1)
    (data (i32.const 0) "\64\00\00\00\01\00\00\00")
    (data (i32.const 100) "a")
    (func (export "_start")
        (drop (call $open (i32.const 3) (i32.const 0) (i32.const 100) (i32.const 1) (i32.const 1)
            (i64.const 0) (i64.const 0) (i32.const 0) (i32.const 16)))
        (drop (call $seek (i32.const 4) (i64.const 0) (i32.const 2) (i32.const 24)))
        (drop (call $write (i32.const 4) (i32.const 0) (i32.const 1) (i32.const 16)))
        (br_if 0 (i32.load (i32.const 24)))
        (loop (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 16))) (br 0))))"#;

fn scenario(faults: &str) -> String {
    format!("faults: [{faults}]\nrun: {{ for: 1s, seeds: 0..1 }}\nexpect: {{ always: [no_panic] }}")
}

/// Runs `APPENDS` with the given faults, and returns whether the byte that it wrote is still in the file after the
/// restart.
fn survives(faults: &str) -> bool {
    crate::violation(&sweep(&[APPENDS.into()], &scenario(faults))).contains("exited with code 0")
}

#[test]
fn an_unsynced_write_survives_a_kill_but_no_crash() {
    assert!(survives("{ kill: n0, at: 10ms, until: 20ms }"));
    assert!(survives("{ kill: n0, at: 10ms }, { restart: n0, at: 20ms }"));
    assert!(survives("{ kill: it, when: { step: start, times: 1 }, lasting: 10ms }"));
    assert!(!survives("{ crash: n0, at: 10ms, until: 20ms }"));
    let crash = "{ crash: n0, at: 15ms, until: 16ms, allow_overlap: true }";
    assert!(!survives(&format!("{{ kill: n0, at: 10ms, until: 20ms }}, {crash}")));
}

#[test]
fn a_triggered_kill_takes_several_nodes() {
    for (nodes, kills) in [("rest", 1), ("'it,another'", 2)] {
        let faults = format!("{{ kill: {nodes}, when: {{ step: start, times: 1, after: 10ms }} }}");
        let summary = sweep(&[APPENDS.into(), APPENDS.into()], &scenario(&faults));
        assert_eq!(summary.totals.faults[FaultCategory::Kill as usize], kills, "{nodes}");
    }
}
