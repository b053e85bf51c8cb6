//! Tests that a run is inconclusive if its program exceeds a resource limit, and passes if it stays just within it.
//!
//! The limits on instructions, system calls and yields are tested in `src/guest/tests.rs`, with lower values.

use crate::{SweepSummary, sweep, violation};

const MIB: u64 = 1 << 20;

/// A message that the simulation ignores.
const MESSAGE: &str = r#"{"dest":"c0","body":{}}"#;

const RUNTIMES: &[&str] = &[
    "interpreter",
    #[cfg(feature = "compiler")]
    "compiler",
];

/// Builds a test program that runs `main`, waits for a second, and then reports the coverage point `point_1`. The upper
/// half of the program's 2 MiB of memory is filled with a single long message line. The file `a` is open as descriptor
/// 4.
fn program(main: &str) -> String {
    let reached = r#"{"dest":"sim","body":{"type":"reached","point":"point_1"}}"#;
    let (line, end) = (MIB, 2 * MIB - 1);
    format!(
        r#"(module
            (import "wasi_snapshot_preview1" "fd_write" (func $fd_write (param i32 i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_pwrite" (func $fd_pwrite (param i32 i32 i32 i64 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_pread" (func $fd_pread (param i32 i32 i32 i64 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_sync" (func $sync (param i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_close" (func $close (param i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_filestat_set_size" (func $resize (param i32 i64) (result i32)))
            (import "wasi_snapshot_preview1" "path_open"
                (func $path_open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "path_unlink_file" (func $unlink (param i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "path_create_directory" (func $mkdir (param i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
            (memory (export "memory") 32)
            (data (i32.const 100) "ab")
            (data (i32.const 400) {MESSAGE:?} "\n")
            (data (i32.const 500) {reached:?} "\n")
            (data (i32.const 600) "panic: the cause\nthe trace\n")
            (func $buffer (param i32 i32) (result i32)
                (i32.store (i32.const 0) (local.get 0)) (i32.store (i32.const 4) (local.get 1)) (i32.const 0))
            (func $write (param $to i32) (param $at i32) (param $length i32)
                (drop (call $fd_write (local.get $to) (call $buffer (local.get $at) (local.get $length))
                    (i32.const 1) (i32.const 20))))
            (func $rewrite (drop (call $fd_pwrite (i32.const 4) (call $buffer (i32.const {line}) (i32.const {MIB}))
                (i32.const 1) (i64.const 0) (i32.const 20))))
            (func $reread (drop (call $fd_pread (i32.const 4) (call $buffer (i32.const {line}) (i32.const {MIB}))
                (i32.const 1) (i64.const 0) (i32.const 20))))
            (func $open (param $name i32) (drop (call $path_open (i32.const 3) (i32.const 0) (local.get $name)
                (i32.const 1) (i32.const 1) (i64.const 0) (i64.const 0) (i32.const 0) (i32.const 20))))
            (func $sleep (param i64)
                (i32.store (i32.const 216) (i32.const 1)) (i64.store (i32.const 224) (local.get 0))
                (drop (call $poll (i32.const 200) (i32.const 300) (i32.const 1) (i32.const 20))))
            (func (export "_start") (local $left i32)
                (memory.fill (i32.const {line}) (i32.const 32) (i32.const {MIB}))
                (memory.copy (i32.const {last}) (i32.const 400) (i32.const {length}))
                (i32.store8 (i32.const {end}) (i32.const 10))
                (call $open (i32.const 100))
                {main}
                {NEXT_SECOND}
                (call $write (i32.const 1) (i32.const 500) (i32.const {announcement}))
                (loop {NEXT_SECOND} (br 0))))"#,
        last = end - MESSAGE.len() as u64,
        length = MESSAGE.len(),
        announcement = reached.len() + 1,
    )
}

const NEXT_SECOND: &str = "(call $sleep (i64.const 1000000000))";

fn repeat(times: u64, body: &str) -> String {
    format!(
        "(local.set $left (i32.const {times}))
         (loop {body} (br_if 0 (local.tee $left (i32.sub (local.get $left) (i32.const 1)))))"
    )
}

fn write(descriptor: u32, at: u64, length: u64) -> String {
    format!("(call $write (i32.const {descriptor}) (i32.const {at}) (i32.const {length}))")
}

/// Runs a test program in each runtime. It never replies to `init`, so the run must not have an ending.
fn sweeps(main: &str) -> impl Iterator<Item = SweepSummary> {
    RUNTIMES.iter().map(move |runtime| {
        let scenario = format!(
            "config: {{ runtime: {runtime} }}\nrun: {{ for: 4s, seeds: 0..1 }}\nexpect: {{ always: [no_panic], evidence: optional }}"
        );
sweep(&[program(main)], &scenario)
})
}

/// For each runtime, yields the violation message and whether the program ran to completion.
fn outcomes(main: &str) -> impl Iterator<Item = (String, bool)> {
    sweeps(main).map(|summary| {
        (violation(&summary), summary.reached.get("point_1").is_some_and(|it| it.seeds == 1))
    })
}

#[track_caller]
fn passes(main: &str) {
    for outcome in outcomes(main) {
        assert_eq!(outcome, (String::new(), true));
    }
}

#[track_caller]
fn exceeds(main: &str, limit: &str) {
    let expected = format!("the program on n0: it exceeded the limit of {limit}");
    for summary in sweeps(main) {
        assert_eq!(violation(&summary), "");
        let (_, message) = &summary.undecided["no_panic"].lowest[0];
        assert!(message.contains(&expected), "{message}");
    }
}

/// Asserts that a program can execute `body` exactly `most` times, and that one more repetition exceeds `limit`.
#[track_caller]
fn allows(most: u64, body: &str, limit: &str) {
    passes(&repeat(most, body));
    exceeds(&repeat(most + 1, body), limit);
}

#[test]
fn messages_are_limited_in_each_second() {
    let message = write(1, 400, MESSAGE.len() as u64 + 1);
    // The test program's final message is sent a second later, so it does not count towards this limit.
    passes(&repeat(100_000, &message));
    let in_two_steps =
        format!("{message} (call $sleep (i64.const 1000)) {}", repeat(100_000, &message));
    exceeds(&in_two_steps, "100,000 messages per simulated second");
}

#[test]
fn output_is_limited() {
    allows(64, &write(1, MIB, MIB), "64 MiB of standard output per simulated second");
}

#[test]
fn log_lines_are_limited() {
    allows(200_000, &write(2, 2 * MIB - 2, 2), "200,000 log lines per simulated second");
}

#[test]
fn log_output_is_limited() {
    allows(64, &write(2, MIB, MIB), "64 MiB of log output per simulated second");
}

#[test]
fn wake_ups_are_limited() {
    allows(200_000, "(call $sleep (i64.const 100))", "200,000 wake-ups");
}

#[test]
fn memory_is_limited() {
    let grows = |pages: u64| format!("(drop (memory.grow (i32.const {pages})))");
    passes(&grows(16_384 - 32));
    exceeds(&grows(16_384 - 31), "1,024 MiB of memory");
}

#[test]
fn reads_are_limited() {
    let reads = |times| format!("(call $rewrite) {}", repeat(times, "(call $reread)"));
    passes(&reads(1_024));
    exceeds(&reads(1_025), "1,024 MiB of file reads");
}

#[test]
fn writes_are_limited() {
    // Only 63 writes of 1 MiB fit within the 64 MiB limit, because a small overhead per write also counts towards the
    // limit.
    allows(63, "(call $rewrite)", "64 MiB of disk writes per simulated second");
}

#[test]
fn writes_that_are_not_durable_are_limited() {
    let slowly = "(call $rewrite) (call $sleep (i64.const 20000000))";
    allows(63, slowly, "64 MiB of disk writes that are not yet durable");
    passes(&repeat(65, &format!("{slowly} (drop (call $sync (i32.const 4)))")));
}

#[test]
fn disk_space_is_limited_over_all_files() {
    let fill = |file: u32, mebibytes| {
        let slowly = "(call $sleep (i64.const 20000000))";
        let write = write(file, MIB, MIB);
        repeat(mebibytes, &format!("{write} (drop (call $sync (i32.const {file}))) {slowly}"))
    };
    let full = format!("{} (call $open (i32.const 101)) {}", fill(4, 1), fill(5, 63));
    let removes = "(drop (call $unlink (i32.const 3) (i32.const 101) (i32.const 1)))";
    let grows = |before: &str| format!("{full} {before} {}", write(4, MIB, 1));
    exceeds(&grows(removes), "64 MiB of disk space");
    passes(&grows(&format!("{removes} (drop (call $close (i32.const 5)))")));
}

#[test]
fn a_hole_takes_no_disk_space() {
    passes(&format!(
        "(drop (call $resize (i32.const 4) (i64.const {}))) (call $reread)",
        1_u64 << 40
    ));
}

#[test]
fn the_number_of_files_is_limited() {
    // Build three-character names from the loop counter in base 32. The file `a` also counts towards the limit.
    let digit = |place: u32| {
        format!(
            "(i32.store8 (i32.const {}) (i32.add (i32.const 64)
                (i32.and (i32.shr_u (local.get $left) (i32.const {})) (i32.const 31))))",
            110 + place,
            5 * place
        )
    };
    let name = [0, 1, 2].map(digit).concat();
    let makes = format!("{name} (drop (call $mkdir (i32.const 3) (i32.const 110) (i32.const 3)))");
    passes(&repeat(9_999, &makes));
    exceeds(
        &format!("{} (call $open (i32.const 101))", repeat(9_999, &makes)),
        "10,000 files and directories",
    );
}

#[test]
fn open_files_are_limited() {
    let opens = "(call $open (i32.const 100))";
    allows(9_999, opens, "10,000 open files");
    passes(&repeat(10_001, &format!("{opens} (drop (call $close (i32.const 5)))")));
}

#[test]
fn a_crash_quotes_its_cause_and_no_file_of_the_simulator() {
    for (message, _) in outcomes(&format!("{} unreachable", write(2, 600, 27))) {
        assert!(message.ends_with("`unreachable`\nits log says:\n  panic: the cause"), "{message}");
    }
    for (message, _) in outcomes(&format!("{} unreachable", write(2, 617, 9))) {
        assert!(
            message.ends_with("its log ends with:\n  the trace"),
            "without a line break: {message}"
        );
    }
}

#[test]
fn a_line_that_is_not_a_message_is_reported_before_the_limit() {
    for (message, _) in outcomes(&repeat(100_001, &write(1, 617, 10))) {
        assert!(message.ends_with("write logs to standard error instead: the trace"), "{message}");
    }
}
