//! Tests that the WebAssembly interpreter and compiler produce identical runs.

use crate::{IDLE, faults, sweep, try_sweep, violation};

/// A test program that reads a file at start-up. After each input, it writes 24 bytes to the file, syncs them, and
/// sends them to the node `PEER`, encoded as letters. The bytes are derived from the file's contents, random data, the
/// current time and the bit pattern of a NaN.
const PROGRAM: &str = r#"(module
    (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_pwrite" (func $pwrite (param i32 i32 i32 i64 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_sync" (func $sync (param i32) (result i32)))
    (import "wasi_snapshot_preview1" "path_open" (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "random_get" (func $random (param i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "clock_time_get" (func $clock (param i32 i64 i32) (result i32)))
    (memory (export "memory") 1)
    ;; The buffers: input at 4096, the bytes at 200, `init_ok` at 256, the message at 512.
    (data (i32.const 0) "\00\10\00\00\00\10\00\00" "\c8\00\00\00\18\00\00\00")
    (data (i32.const 16) "\00\01\00\00\38\00\00\00" "\00\02\00\00\36\00\00\00")
    (data (i32.const 256) "{\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":1}}\n")
    (data (i32.const 512) "{\"dest\":\"PEER\",\"body\":{\"x\":\"........................\"}}\n")
    (func (export "_start") (local $at i32)
        (drop (call $open (i32.const 3) (i32.const 0) (i32.const 258) (i32.const 4) (i32.const 1) (i64.const 0)
            (i64.const 0) (i32.const 0) (i32.const 40)))
        (drop (call $read (i32.const 4) (i32.const 8) (i32.const 1) (i32.const 40)))
        (drop (call $write (i32.const 1) (i32.const 16) (i32.const 1) (i32.const 40)))
        (loop $input
            (drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 40)))
            (drop (call $random (i32.const 48) (i32.const 8)))
            (i64.store (i32.const 200) (i64.add (i64.load (i32.const 200)) (i64.load (i32.const 48))))
            (drop (call $clock (i32.const 0) (i64.const 1) (i32.const 208)))
            (f64.store (i32.const 216) (f64.div (f64.load (i32.const 56)) (f64.load (i32.const 56))))
            (drop (call $pwrite (i32.const 4) (i32.const 8) (i32.const 1) (i64.const 0) (i32.const 40)))
            (drop (call $sync (i32.const 4)))
            ;; Sleeps for up to 16 ms.
            (i64.store (i32.const 1048) (i64.and (i64.load (i32.const 48)) (i64.const 0xffffff)))
            (drop (call $poll (i32.const 1024) (i32.const 1100) (i32.const 1) (i32.const 40)))
            (local.set $at (i32.const 0))
            (loop $letter
                (i32.store8 offset=538 (local.get $at)
                    (i32.add (i32.const 97) (i32.rem_u (i32.load8_u offset=200 (local.get $at)) (i32.const 26))))
                (br_if $letter (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 1))) (i32.const 24))))
            (drop (call $write (i32.const 1) (i32.const 24) (i32.const 1) (i32.const 40)))
            (br $input))))"#;

fn scenario(runtime: &str, seeds: &str) -> String {
    format!(
        "config: {{ runtime: {runtime} }}
network: {{ latency: 1ms..10ms }}
disk: {{ fsync: 1ms..5ms }}
swarm: {{ enable_chance: 100%, faults: {{ crash: {{ every: 100ms..300ms, lasting: 1ms..20ms, at_most: any }} }} }}
run: {{ chaos: 1s, calm: 100ms, seeds: {seeds} }}
expect: {{ always: [no_panic] }}"
    )
}

fn programs() -> [String; 2] {
    ["n1", "n0"].map(|peer| PROGRAM.replace("PEER", peer))
}

fn fingerprint(runtime: &str, seeds: &str) -> u64 {
    let summary = sweep(&programs(), &scenario(runtime, seeds));
    assert_eq!(violation(&summary), "");
    assert!(faults(&summary) > 10 && summary.totals.events > 1_000, "{:?}", summary.totals);
    summary.fingerprint
}

#[test]
fn a_run_of_programs_is_a_function_of_its_seed() {
    assert_eq!(fingerprint("interpreter", "0..10"), fingerprint("interpreter", "0..10"));
    assert_ne!(fingerprint("interpreter", "0..10"), fingerprint("interpreter", "10..20"));
}

#[cfg(feature = "compiler")]
#[test]
fn the_compiler_gives_the_runs_of_the_interpreter() {
    assert_eq!(fingerprint("compiler", "0..50"), fingerprint("interpreter", "0..50"));
}

#[test]
fn an_endless_recursion_ends_the_program_and_not_the_simulator() {
    let program =
        r#"(module (memory (export "memory") 1) (func $main (export "_start") (call $main)))"#;
    let message = violation(&sweep(&[program.into()], IDLE));
    assert!(message.contains("the program on n0 failed: its stack overflowed"), "{message}");
}

#[test]
fn an_unavailable_runtime_is_refused() {
    let refused =
        |runtime| try_sweep(&programs(), &scenario(runtime, "0..1")).expect_err("an error");
    assert!(refused("jit").contains("there is no runtime `jit`"), "{}", refused("jit"));
    #[cfg(not(feature = "compiler"))]
    assert!(refused("compiler").contains("--features compiler"), "{}", refused("compiler"));
}
