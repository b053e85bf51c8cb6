//! Tests stack traces, `sim replay --dump` and `--installation`, and the explanation of lost data.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::fs;

use super::native::{PROGRAM, sandbox, server};
use super::sandbox::{Sandbox, assert_in_order};

const CRASHES: &str = "tests/cli/crashes.c";

/// Returns the position of the first line of the test program that contains `text`.
fn position_of(text: &str) -> String {
    let index = include_str!("crashes.c").lines().position(|line| line.contains(text));
    format!("crashes.c:{}", index.expect("the program has such a line") + 1)
}

#[test]
#[ignore = "needs ptrace and cc"]
fn each_kind_of_failure_names_its_line_under_ptrace() {
    let sandbox = sandbox(CRASHES, PROGRAM);
    let modes = [
        ("fault", 1),
        ("handler", 1),
        ("null-call", 1),
        ("deadlock", 1),
        ("unsupported", 3),
        ("loop", 3),
    ];
    for (mode, code) in modes {
        let replay = sandbox.sim(&[
            "replay",
            "a.yaml",
            "--set=run.for=5s",
            &format!("--set=config.args=[{mode}]"),
        ]);
        let frame = format!("handle at {}", position_of(&format!("\"{mode}\"")));
        assert_in_order(&replay.assert_code(code).words(), &["stack of thread 102", &frame]);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_hung_program_does_not_pass_and_is_explained_with_its_stack_under_ptrace() {
    let sandbox = sandbox(CRASHES, PROGRAM);
    let hang = "--set=config.args=[hang]";
    let sweep = [
        "run",
        "maelstrom/unique-ids",
        "--program=program",
        "--seeds=3",
        "--set=expect.always=[well_formed]",
        hang,
    ];
    assert_in_order(&sandbox.sim(&sweep).assert_code(1).words(), &["still_works"]);

    let explain = [
        "explain",
        "a.yaml",
        "--no-shrink",
        "--budget=1ms",
        "--set=expect.answered_within=500ms",
        hang,
    ];
    let frame = format!("handle at {}", position_of("\"hang\""));
    assert_in_order(&sandbox.sim(&explain).assert_code(0).words(), &["The final state", &frame]);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn an_inconclusive_run_is_neither_a_pass_nor_a_violation_under_ptrace() {
    let sandbox = sandbox(CRASHES, PROGRAM);
    let sim = |command| {
        sandbox.sim(&[command, "a.yaml", "--set=config.args=[unsupported]"]).assert_code(3)
    };
    assert_in_order(&sim("run").out, &["could not be decided", "replay a.yaml --seed 0"]);
    let replay = sim("replay").out;
    assert!(replay.contains("STOPPED") && !replay.contains("VIOLATED"), "{replay}");
    for command in ["explain", "shrink"] {
        assert_in_order(&sim(command).err, &["inconclusive", &position_of("\"unsupported\"")]);
    }
}

#[test]
#[ignore = "needs ptrace, cc and gdb"]
fn a_core_file_of_c_has_all_threads_and_their_memory_in_gdb() {
    let sandbox = sandbox(CRASHES, PROGRAM);
    let replay = ["replay", "a.yaml", "--set=config.args=[fault]"];
    let gdb = |core| {
        sandbox
            .shell(&format!(
                "gdb -nx -batch -ex 'thread apply all bt' -ex 'p count' program {core}"
            ))
            .out
    };
    sandbox.sim(&[&replay[..], &["--dump=end"]].concat()).assert_code(1);
    let lines = ["\"fault\"", "pthread_join", "fgets"].map(position_of);
    assert_in_order(
        &gdb("end/n0/failure-1.core"),
        &["SIGSEGV", &lines[0], "LWP 100", &lines[1], "$1 = 2"],
    );

    sandbox.sim(&[&replay[..], &["--dump=early", "--until=1500ms"]].concat()).assert_code(1);
    assert_in_order(&gdb("early/n0/100.core"), &[&lines[2], "$1 = 1"]);
    assert_in_order(&sandbox.read("early/n0/100.stacks"), &["thread 100", "main at", &lines[2]]);
    assert_eq!(sandbox.read("early/n0/stderr.log"), "request 1\n");
}

#[test]
#[ignore = "needs ptrace, rustc and gdb"]
fn a_core_file_of_rust_shows_the_panic_before_it_unwinds_in_gdb() {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", PROGRAM);
    sandbox.write(
        "program.rs",
        "fn main() { std::thread::spawn(|| pick(&[1], 7)).join().unwrap(); }
         fn pick(from: &[u8], index: usize) -> u8 { from[index] }",
    );
    sandbox.shell("rustc -g program.rs").assert_code(0);
    sandbox.sim(&["replay", "a.yaml", "--dump=dump"]).assert_code(1);
    let gdb = sandbox.shell("gdb -nx -batch -ex bt program dump/n0/failure-1.core");
    assert_in_order(&gdb.out, &["program::pick", "index=7) at program.rs:2"]);
    assert_in_order(
        &sandbox.read("dump/n0/failure-1.stacks"),
        &["program::pick at", "program.rs:2"],
    );
}

/// Makes the server count two requests without a sync, with a power cut in between.
const LOSS: [&str; 4] = [
    "a.yaml",
    "--set=config.vars.mode=lazy",
    "--set=faults=[{ crash: n0, at: 1500ms, until: 1700ms }]",
    "--set=script=[{ at: 1s, through: n0, do: generate }, { at: 2s, through: n0, do: generate }]",
];

#[test]
#[ignore = "needs ptrace and cc"]
fn explain_shows_the_bytes_that_were_lost_after_a_reply_under_ptrace() {
    let output = server().sim(&[&["explain", "--no-shrink", "--budget=1ms"][..], &LOSS].concat());
    assert_in_order(
        &output.assert_code(0).words(),
        &[
            "c1#1 requests generate",
            "n0 writes bytes 0..8 of count",
            "but no sync of these changes has completed",
            "1500.000ms n0 loses power, and its disk loses: /data/count 8 bytes (0..8), written at 100",
            "c1#2 gets `generate_ok id 1",
            "ext4 model. If all unsynced changes survive, the property holds.",
        ],
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn explain_does_not_blame_a_loss_that_makes_no_difference_under_ptrace() {
    let resets =
        "--set=config.command=sh -c 'head -c 8 /dev/zero > count; exec /app/program {{ mode }}'";
    let output =
        server().sim(&[&["explain", "--no-shrink", "--budget=1ms", resets][..], &LOSS].concat());
    let text = output.assert_code(0).words();
    assert_in_order(&text, &["also fails if they all survive", "n0 restarts"]);
    assert!(!text.contains("no sync of these changes"), "{text}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_dump_has_the_files_before_and_after_a_power_cut_under_ptrace() {
    let sandbox = server();
    for (time, count, is_up) in [("1400ms", 1_u64, true), ("1600ms", 0, false)] {
        sandbox
            .sim(&[&["replay", "--dump", time, "--until", time][..], &LOSS].concat())
            .assert_code(1);
        let node = sandbox.at(time).join("n0");
        assert_eq!(fs::read(node.join("files/data/count")).unwrap(), count.to_le_bytes());
        assert_eq!(fs::read_to_string(node.join("server.log")).unwrap(), "serving from 0\n");
        assert_eq!(node.join("100.core").exists(), is_up);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn an_installation_can_be_traced_and_dumped_even_if_it_fails_under_ptrace() {
    let sandbox = server();
    let replay = |options: &[&str]| {
        sandbox.sim(&[&["replay", "a.yaml", "--installation"], options].concat())
    };
    let trace = replay(&["--set=config.strace=true"]).assert_code(0).words();
    assert_in_order(&trace, &["listen(", "n0 server serving from 0", "is ready", "succeeded"]);

    let fails = "--set=config.setup=seq 100; echo half > done; ln -s /data/done link; false";
    assert_in_order(
        &sandbox.sim(&["run", "a.yaml", fails]).assert_code(2).err,
        &["--installation"],
    );
    replay(&[fails, "--dump=dump"]).assert_code(2);
    assert_eq!(sandbox.read("dump/n0/server.log").lines().count(), 100);
    assert_eq!(sandbox.read("dump/n0/files/data/link"), "half\n");
}

#[test]
fn a_dump_needs_programs_and_an_empty_folder() {
    let sandbox = Sandbox::new();
    sandbox.write("mine/notes", "text");
    for (option, error) in [
        ("--dump=mine", "is not an empty folder"),
        ("--dump=new", "nothing to dump"),
        ("--installation", "only real servers"),
    ] {
        assert_in_order(
            &sandbox.sim(&["replay", "partition", option]).assert_code(2).err,
            &[error],
        );
    }
    assert!(!sandbox.at("new").exists());
}
