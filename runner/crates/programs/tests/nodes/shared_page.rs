//! Tests that processes that could race through shared memory cannot pass without the pauses that were asked for.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use crate::compilers::compile;
use crate::completion::{PROGRAM, expect};

const WITHOUT_TABLES: &str = "-s -fno-asynchronous-unwind-tables";

#[track_caller]
fn expect_mode(program: &str, mode: &str, verdict: &str) {
    let command = format!("config.command={program} {mode}");
    let text = if verdict == "passed" { "" } else { "cannot be paused" };
    expect(
        PROGRAM,
        mode,
        &[&command, "config.progress=round", "config.pauses=memory"],
        verdict,
        text,
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn only_memory_that_another_process_can_change_needs_pauses() {
    let program = compile(&format!("cc {WITHOUT_TABLES}"), "shared_page.c");
    for mode in ["alone", "inherited-read", "inherited-private"] {
        expect_mode(&program, mode, "passed");
    }
    for mode in ["inherited", "separate", "inherited-read-then-write"] {
        expect_mode(&program, mode, "inconclusive");
    }
}

#[test]
#[ignore = "needs ptrace, cc and musl-gcc"]
fn the_unwind_entries_of_glibc_or_musl_are_not_enough() {
    // Without relaxation, the start-up code loads the address of `main` from memory.
    for compiler in
        ["cc -Wl,--no-relax", "cc -no-pie", "cc -O2 -static", "musl-gcc", "musl-gcc -static"]
    {
        for (flags, verdict) in [("-s", "passed"), (WITHOUT_TABLES, "inconclusive")] {
            expect_mode(
                &compile(&format!("{compiler} {flags}"), "shared_page.c"),
                "inherited",
                verdict,
            );
        }
    }
}

#[test]
#[ignore = "needs ptrace, cc and strip"]
fn a_symbol_table_without_the_programs_functions_is_not_enough() {
    let program = compile("cc -Wl,--no-relax -fno-asynchronous-unwind-tables", "shared_page.c");
    expect_mode(&program, "inherited", "passed");
    let stripped = format!("{program}-stripped");
    let status = Command::new("strip").args(["-K", "_start", "-o", &stripped, &program]).status();
    assert!(status.unwrap().success());
    expect_mode(&stripped, "inherited", "inconclusive");
}
