//! Runs small WebAssembly programs in every available runtime.

use rand_chacha::rand_core::SeedableRng as _;
use sim_core::Duration;
use sim_core::files::FileOperation;

use super::*;
use crate::maelstrom::program::Program;

const RUNTIMES: &[Runtime] = &[
    Runtime::Interpreter,
    #[cfg(feature = "compiler")]
    Runtime::Compiler,
];

/// Builds a WebAssembly module that uses `main` as the body of its `_start` function. Its memory holds the string
/// `hello` at address 100, and an `iovec` pointing to that string at address 0. Address 110 holds the path `lib/a`,
/// which names a file bundled with the program.
fn program(main: &str) -> Program {
    let text = format!(
        r#"(module
            (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_sync" (func $sync (param i32) (result i32)))
            (import "wasi_snapshot_preview1" "path_open"
                (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "fd_fdstat_set_flags" (func $set_flags (param i32 i32) (result i32)))
            (import "wasi_snapshot_preview1" "sched_yield" (func $yield (result i32)))
            (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
            (import "wasi_snapshot_preview1" "sock_accept" (func $accept (param i32 i32 i32) (result i32)))
            (memory (export "memory") 1)
            (data (i32.const 0) "\64\00\00\00\06\00\00\00")
            (data (i32.const 100) "hello\n")
            (data (i32.const 110) "lib/a")
            (@custom "sim:file:lib/a" "seven\n")
            (table 1 funcref)
            (func $down (param i32) (if (local.get 0) (then (call $down (i32.sub (local.get 0) (i32.const 1))))))
            (func (export "_start") {main}))"#
    );
    read(&wat::parse_str(text).expect("the WebAssembly text is valid"))
        .expect("the module is a valid program")
}

fn read(bytes: &[u8]) -> Result<Program, String> {
    let file = tempfile::NamedTempFile::new().expect("the file can be created");
    std::fs::write(&file, bytes).expect("the file can be written");
    Program::read(&file.path().to_string_lossy())
}

/// Runs the program in each runtime until it first blocks or ends.
fn started(
    main: &str,
) -> impl Iterator<Item = (Box<dyn RunningProgram>, Option<Termination>)> + use<> {
    let program = program(main);
    RUNTIMES.iter().map(move |runtime| {
        let config = Config { runtime: *runtime, ..Config::default() };
        let random = ChaCha8Rng::seed_from_u64(1);
        let mut guest = program
            .start("n0", &config, &Disk::default(), random, true)
            .expect("the program starts");
        let end = guest.run();
        (guest, end)
    })
}

const SAYS_HELLO: &str =
    "(drop (call $write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 20)))";

#[test]
fn a_program_writes_lines_and_ends() {
    for (mut guest, end) in started(SAYS_HELLO) {
        assert_eq!(end, Some(Termination::Exited(0)));
        assert_eq!(guest.take_effects(), [Effect::Output("hello".into())]);
    }
    for (_, end) in started("(call $exit (i32.const 3))") {
        assert_eq!(end, Some(Termination::Exited(3)));
    }
}

const READS: &str = "(drop (call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 20)))";

#[test]
fn a_program_waits_for_a_line() {
    for (mut guest, end) in started(&format!("{READS} {SAYS_HELLO}")) {
        assert_eq!((end, guest.deadline()), (None, None));
        assert_eq!(guest.run(), None, "there is nothing to read");
        guest.push_input("seven");
        assert_eq!(guest.run(), Some(Termination::Exited(0)));
        assert_eq!(
            guest.take_effects(),
            [Effect::Output("seven".into())],
            "the input overwrote `hello`"
        );
    }
}

#[test]
fn the_instruction_count_resets_after_each_wait() {
    // Each iteration executes about 60,000 instructions, so together the iterations exceed the instruction limit
    // several times over. The program also recurses more deeply than the interpreter's default stack size would allow.
    for (mut guest, _) in started(&format!("(loop {READS} (call $down (i32.const 10000)) (br 0))"))
    {
        for _ in 0..100 {
            guest.push_input("seven");
            assert_eq!(guest.run(), None);
        }
    }
}

#[test]
fn calls_and_yields_are_limited_between_two_waits() {
    let writes_nothing = "(call $write (i32.const 1) (i32.const 0) (i32.const 0) (i32.const 20))";
    for (limit, call) in [(WasmLimit::Calls, writes_nothing), (WasmLimit::Yields, "(call $yield)")]
    {
        let calls = |times: u64| {
            format!(
                "(i64.store (i32.const 900) (i64.const {times}))
                 (loop (drop {call})
                    (i64.store (i32.const 900) (i64.sub (i64.load (i32.const 900)) (i64.const 1)))
                    (br_if 0 (i64.ne (i64.load (i32.const 900)) (i64.const 0))))"
            )
        };
        for (_, end) in started(&calls(limit.maximum() + 1)) {
            assert_eq!(end, Some(limit.into()));
        }
        let twice = format!("{} {READS} {}", calls(limit.maximum() - 1), calls(limit.maximum()));
        for (mut guest, end) in started(&twice) {
            assert_eq!(end, None);
            guest.set_clocks(Time::ZERO, Time::ZERO, Duration::ZERO);
            guest.push_input("seven");
            assert_eq!(guest.run(), Some(Termination::Exited(0)));
        }
    }
}

#[test]
fn skipped_instructions_do_not_count() {
    // The program loops 10,000 times, and branches over 2,000 instructions in each iteration.
    let skipped = "(i32.store (i32.const 904) (i32.load (i32.const 900)))".repeat(500);
    let main = format!(
        "(loop (block (br_if 0 (i32.load (i32.const 0))) {skipped})
            (i32.store (i32.const 900) (i32.add (i32.load (i32.const 900)) (i32.const 1)))
            (br_if 0 (i32.lt_u (i32.load (i32.const 900)) (i32.const 10000))))"
    );
    for (_, end) in started(&main) {
        assert_eq!(end, Some(Termination::Exited(0)));
    }
}

#[test]
fn a_program_sleeps_in_simulated_time() {
    // Sleep by calling `poll_oneoff` with one subscription, stored at address 200: a two-second timeout on the
    // monotonic clock.
    let sleeps = "(i32.store (i32.const 216) (i32.const 1)) (i64.store (i32.const 224) (i64.const 2000000000))
                  (drop (call $poll (i32.const 200) (i32.const 300) (i32.const 1) (i32.const 20)))";
    for (mut guest, end) in started(&format!("{sleeps} {SAYS_HELLO}")) {
        let wakes = Time::ZERO + Duration::from_secs(2);
        assert_eq!((end, guest.deadline()), (None, Some(wakes)));
        guest.set_clocks(Time::ZERO + Duration::from_secs(1), Time::ZERO, Duration::ZERO);
        assert_eq!(guest.run(), None);
        guest.set_clocks(wakes, Time::ZERO, Duration::ZERO);
        assert_eq!(guest.run(), Some(Termination::Exited(0)));
    }
}

#[test]
fn a_program_that_busy_waits_for_input_lets_time_pass() {
    // Call `poll_oneoff` in a loop with two subscriptions: a zero timeout (at address 200) and standard input (at
    // address 248). The loop ends when both are ready, which happens once input arrives.
    let spins = "(i32.store8 (i32.const 256) (i32.const 1))
                 (loop (drop (call $poll (i32.const 200) (i32.const 300) (i32.const 2) (i32.const 20)))
                       (br_if 0 (i32.ne (i32.load (i32.const 20)) (i32.const 2))))";
    for (mut guest, end) in started(spins) {
        let after = |millis| Time::ZERO + Duration::from_millis(millis);
        assert_eq!((end, guest.deadline()), (None, Some(after(1))));
        guest.set_clocks(after(1), Time::ZERO, Duration::ZERO);
        assert_eq!(guest.run(), None);
        assert_eq!(guest.deadline(), Some(after(2)));
        guest.push_input("seven");
        assert_eq!(guest.run(), Some(Termination::Exited(0)), "input does not wait for that time");
    }
}

/// Returns WebAssembly code that opens a file as descriptor 4, creating it if necessary. `at` is the address of the
/// file's name, which must be five bytes long.
fn opens(at: u32) -> String {
    format!(
        "(drop (call $open (i32.const 3) (i32.const 0) (i32.const {at}) (i32.const 5) (i32.const 1) (i64.const 0)
            (i64.const 0) (i32.const 0) (i32.const 20)))"
    )
}

const WRITES: &str = "(call $write (i32.const 4) (i32.const 0) (i32.const 1) (i32.const 20))";

#[test]
fn a_program_waits_for_its_disk() {
    let main = format!("{} (drop {WRITES}) (call $exit (call $sync (i32.const 4)))", opens(100));
    for (mut guest, end) in started(&main) {
        assert_eq!(end, None);
        let (file, new, text) = ("hello".to_owned(), Vec::new(), b"hello\n".to_vec());
        let calls = [
            Effect::Disk(FileOperation::Write { file: file.clone(), at: 0, bytes: new }),
            Effect::Disk(FileOperation::Write { file: file.clone(), at: 0, bytes: text }),
            Effect::Disk(FileOperation::Sync { file }),
            Effect::Disk(FileOperation::SyncDirectory),
            Effect::Barrier(SyncTicket(1)),
        ];
        assert_eq!(guest.take_effects(), calls);
        assert_eq!(guest.run(), None, "the disk has not answered");
        guest.complete_sync(SyncTicket(1), false);
        assert_eq!(guest.run(), Some(Termination::Exited(29)), "the disk failed: EIO");
    }
}

#[test]
fn a_synchronous_write_returns_when_it_is_durable() {
    let (dsync, sync) = (2, 16);
    for flag in [dsync, sync] {
        // Changing the flags after opening the file, as Go does, must not turn off synchronous writes.
        let main = format!(
            "(drop (call $open (i32.const 3) (i32.const 0) (i32.const 100) (i32.const 5) (i32.const 1) (i64.const 0)
                (i64.const 0) (i32.const {flag}) (i32.const 20)))
             (drop (call $set_flags (i32.const 4) (i32.const 0)))
             (drop {WRITES}) (call $exit {WRITES})"
        );
        let durable = |at, ticket| {
            let write =
                FileOperation::Write { file: "hello".into(), at, bytes: b"hello\n".to_vec() };
            let calls =
                [write, FileOperation::Sync { file: "hello".into() }, FileOperation::SyncDirectory];
            calls
                .map(Effect::Disk)
                .into_iter()
                .chain([Effect::Barrier(SyncTicket(ticket))])
                .collect::<Vec<_>>()
        };
        for (mut guest, end) in started(&main) {
            assert_eq!(end, None);
            assert_eq!(guest.take_effects()[1..], durable(0, 1));
            guest.complete_sync(SyncTicket(1), true);
            assert_eq!(guest.run(), None);
            assert_eq!(guest.take_effects(), durable(6, 2));
            guest.complete_sync(SyncTicket(2), false);
            assert_eq!(guest.run(), Some(Termination::Exited(29)), "the disk failed: EIO");
        }
    }
}

#[test]
fn standard_input_can_be_made_non_blocking() {
    let sets = |flags: u32| format!("(drop (call $set_flags (i32.const 0) (i32.const {flags})))");
    let read = "(call $read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 20))";
    for (_, end) in started(&format!("{} (call $exit {read})", sets(4))) {
        assert_eq!(end, Some(Termination::Exited(6)), "EAGAIN");
    }
    for (guest, end) in started(&format!("{} {} (call $exit {read})", sets(4), sets(0))) {
        assert_eq!((end, guest.deadline()), (None, None), "it blocks again");
    }
    // Simulated time must advance even if the program retries the read in a loop without sleeping.
    for (mut guest, end) in started(&format!("{} (loop (br_if 0 {read})) {SAYS_HELLO}", sets(4))) {
        let after = |millis| Time::ZERO + Duration::from_millis(millis);
        assert_eq!((end, guest.deadline()), (None, Some(after(1))));
        guest.set_clocks(after(1), Time::ZERO, Duration::ZERO);
        assert_eq!((guest.run(), guest.deadline()), (None, Some(after(2))));
        guest.push_input("seven");
        assert_eq!(guest.run(), Some(Termination::Exited(0)));
        assert_eq!(guest.take_effects(), [Effect::Output("seven".into())]);
    }
}

#[test]
fn a_packed_file_can_be_read_and_not_written() {
    let reads = "(drop (call $read (i32.const 4) (i32.const 0) (i32.const 1) (i32.const 20)))";
    for (mut guest, end) in
        started(&format!("{} {reads} {SAYS_HELLO} (call $exit {WRITES})", opens(110)))
    {
        assert_eq!(guest.take_effects(), [Effect::Output("seven".into())]);
        assert_eq!(end, Some(Termination::Exited(69)), "EROFS");
    }
}

#[test]
fn traps_and_forbidden_calls_are_reported() {
    for (main, why) in [
        ("(loop $forever (br $forever))", "it exceeded the limit of about 1,000,000 instructions"),
        ("unreachable", "it aborted"),
        ("(drop (i32.load (i32.const 70000)))", "it accessed an address outside its memory"),
        ("(call_indirect (i32.const 0))", "it called through an invalid function pointer"),
        (
            "(drop (i32.div_u (i32.const 1) (i32.load (i32.const 900))))",
            "it divided an integer by zero",
        ),
        ("(drop (i32.trunc_f32_s (f32.const nan)))", "the result of a division or conversion"),
        (
            "(drop (call $write (i32.const 1) (i32.const 70000) (i32.const 1) (i32.const 0)))",
            "it passed an address outside its memory",
        ),
    ] {
        for (_, end) in started(main) {
            assert!(
                matches!(&end, Some(Termination::Failed(it)) if it.starts_with(why)),
                "{main}: {end:?}"
            );
        }
    }
}

#[test]
fn a_socket_is_unsupported() {
    for (_, end) in started("(drop (call $accept (i32.const 3) (i32.const 0) (i32.const 0)))") {
        assert!(matches!(end, Some(Termination::Unsupported(_))), "{end:?}");
    }
}

#[test]
fn an_invalid_module_is_refused_with_the_reason() {
    let refused = |bytes: &[u8]| read(bytes).expect_err("the file is not a valid program");
    assert!(refused(b"MZ").contains("an executable for Windows or macOS"));
    assert!(refused(b"\x7fELF").contains("x86-64"));
    assert!(refused(b"\0asm\x0d\0\x01\0").contains("a component"));
    let (main, memory) = (r#"(func (export "_start"))"#, r#"(memory (export "memory") 1)"#);
    for (fields, why) in [
        (String::new(), "has no `main`"),
        (r#"(memory (export "_start") 1)"#.into(), "has no `main`"),
        (format!(r#"(import "wasi" "thread-spawn" (func)) {main}"#), "needs threads"),
        (
            format!(r#"(import "wasi_snapshot_preview1" "fd_read" (func)) {main}"#),
            "needs more than WASI",
        ),
        (main.into(), "does not export `memory`"),
        (format!(r#"{main} (memory (export "memory") 20000)"#), "the limit of 1,024 MiB of memory"),
        (
            format!(r#"{main} {memory} (@custom "sim:file:../a" "")"#),
            "an invalid section `sim:file:../a`",
        ),
        (format!(r#"{main} {memory} (@custom "sim:env" "A")"#), "an invalid section `sim:env`"),
    ] {
        let refused = refused(&wat::parse_str(format!("(module {fields})")).expect("WebAssembly"));
        assert!(refused.contains(why), "{refused}");
    }
    assert!(
        Program::read("no such file")
            .expect_err("the file does not exist")
            .starts_with("cannot read")
    );
}
