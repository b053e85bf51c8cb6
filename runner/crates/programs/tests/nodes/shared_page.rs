//! Tests that processes that could race through shared memory cannot pass without the pauses that were asked for.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use crate::compilers::compile;
use crate::completion::{PROGRAM, expect};

#[test]
#[ignore = "needs ptrace and cc"]
fn only_memory_that_another_process_can_change_needs_pauses() {
    let program = compile("cc", "shared_page.c");
    let status = Command::new("strip").args(["--remove-section=.eh_frame*", &program]).status();
    assert!(status.expect("`strip` is installed").success());
    for (modes, verdict, text) in [
        (["alone", "inherited-read", "inherited-private"], "passed", ""),
        (
            ["inherited", "separate", "inherited-read-then-write"],
            "inconclusive",
            "cannot be paused",
        ),
    ] {
        for mode in modes {
            let command = format!("config.command={program} {mode}");
            let settings = [&command, "config.progress=round", "config.pauses=memory"];
            expect(PROGRAM, mode, &settings, verdict, text);
        }
    }
}
