//! Tests that an ordinary test suite finds what it expects of Linux, and is not blamed for what `sim` lacks.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::{CommandOutput, Sandbox, files};

/// Fails in the given share of the seeds, after it has made the declined call and read its own data.
const RUNNER: &str = r#"
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <stdio.h>
#include <sys/inotify.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>
int main(int count, char **arguments) {
    unsigned draw;
    getrandom(&draw, sizeof draw, 0);
    int fails = draw % 100 < atoi(arguments[2]);
    if (!strcmp(arguments[1], "inotify") || (fails && !strcmp(arguments[1], "sometimes"))) inotify_init();
    if (!strcmp(arguments[1], "terminal")) posix_openpt(O_RDWR);
    if (!strcmp(arguments[1], "probe")) socket(AF_KEY, SOCK_RAW, 0);
    read(open("fixture", O_CREAT, 0600), &draw, 1);
    if (fails && count > 3) puts("wrong"), fflush(stdout), pause();
    return fails;
}
"#;

fn run(sandbox: &Sandbox, config: &str, seeds: &str) -> CommandOutput {
    sandbox.write("a.yaml", &format!("protocol: linux\nconfig: {{ {config} }}\n"));
    sandbox.sim(&["run", "a.yaml", "--seeds", seeds])
}

fn with_runner() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("runner.c", RUNNER);
    sandbox.shell("cc runner.c -o runner").assert_code(0);
    sandbox
}

/// A program that performs one step for each letter of its first argument, and then exits with 1. The letter `p` makes a
/// declined call, and `r` reads the test's script.
const INTERPRETER: &str = r#"
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>
int main(int count, char **arguments) {
    char byte;
    for (char *step = arguments[1]; *step; step++) {
        if (*step == 'p') socket(AF_KEY, SOCK_RAW, 0);
        if (*step == 'r' && read(open("test.sh", O_RDONLY), &byte, 1) != 1) return 0;
    }
    return 1;
}
"#;

#[test]
#[ignore = "needs ptrace and cc"]
fn what_an_interpreter_probes_before_it_reads_the_test_excuses_nothing_under_ptrace() {
    let (sandbox, tools) = (&Sandbox::new(), tempfile::tempdir().unwrap());
    let tools = tools.path().display();
    sandbox.write("interpreter.c", INTERPRETER);
    sandbox.shell(&format!("cc interpreter.c -o own && cp own {tools}/interpreter")).assert_code(0);
    let config = format!("test: sh test.sh, image: [own, '{tools}']");
    let interpreter = &*format!("{tools}/interpreter");
    for (program, steps, code) in
        [(interpreter, "pr", 1), (interpreter, "p", 3), (interpreter, "rpr", 3), ("./own", "pr", 3)]
    {
        sandbox.write("test.sh", &format!("{program} {steps}\n"));
        run(sandbox, &config, "1").assert_code(code);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_failure_after_inotify_or_a_terminal_is_inconclusive_under_ptrace() {
    let sandbox = &with_runner();
    for (config, call) in [
        ("test: ./runner inotify 100", "`inotify_init`"),
        ("test: ./runner terminal 100", "/dev/ptmx"),
        ("test: ./runner inotify 100 hangs", "`inotify_init`"),
        ("test: ./runner inotify 100 hangs, forbid: [wrong]", "`inotify_init`"),
        // The seeds that pass have not made the call, so they do not show that it is harmless.
        ("test: ./runner sometimes 50", "`inotify_init`"),
    ] {
        let report = run(sandbox, config, "8").assert_code(3).words();
        let reason = format!("possibly because the simulated kernel declined {call}");
        assert!(report.contains(&reason), "{config}: {report}");
    }
    run(sandbox, "test: ./runner inotify 0", "2").assert_code(0);
    run(sandbox, "test: ./runner probe 100", "2").assert_code(1);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn such_a_failure_counts_if_another_seed_passes_under_ptrace() {
    let sandbox = &with_runner();
    run(sandbox, "test: ./runner inotify 50", "8").assert_code(1);
    sandbox.write("failure.json", &files(&sandbox.at("results/a/failures"))[0].1);
    sandbox.sim(&["replay", "failure.json"]).assert_code(1);
    sandbox.sim(&["shrink", "failure.json", "--out=small.yaml"]).assert_code(0);
    sandbox.sim(&["run", "small.yaml"]).assert_code(1);
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_changes_only_its_own_copy_of_its_files_under_ptrace() {
    let sandbox = &Sandbox::new();
    let script = "set -e; cd tests; test $(cat data) = old; echo new > data; mkdir scratch; mv data scratch
                  rm other; test \"$(ls)\" = \"$(printf 'scratch\\nt.sh')\"; grep new /app/tests/scratch/data; cat /data/.rc";
    for (path, text) in
        [("tests/t.sh", script), ("tests/data", "old"), ("tests/other", ""), (".rc", "")]
    {
        sandbox.write(path, text);
    }
    run(sandbox, "test: sh tests/t.sh, image: [tests, .rc]", "3").assert_code(0);
    assert_eq!(sandbox.read("tests/data"), "old");
    assert!(sandbox.at("tests/other").exists() && !sandbox.at("tests/scratch").exists());

    // A runner that searches for tests follows no links, and what `setup` has created takes precedence.
    let test =
        "test: sh -ec 'find . -type f | grep tests/data; grep set .rc; rm .rc; test ! -e /app/.rc'";
    run(sandbox, &format!("setup: echo set > .rc, {test}, image: [tests, .rc]"), "2")
        .assert_code(0);

    sandbox.write("own.sh", "#!/bin/sh -e\ntest -f tests/data -a ! -e .rc\ntouch \"$0.out\"\n");
    run(sandbox, "test: ./own.sh", "2").assert_code(0);
}

#[test]
#[ignore = "needs ptrace"]
fn changes_to_those_files_survive_a_restart_under_ptrace() {
    let sandbox = &Sandbox::new();
    for path in ["files/kept", "files/removed", "files/changed"] {
        sandbox.write(path, "old");
    }
    // The server changes the files during the installation, and each run boots from that disk.
    let change = "test -e made || { rm files/removed; echo new > files/changed; mv files made; }";
    let server = format!("command: sh -ec '{change}; echo up; sleep 9d', ready: up");
    let test = "test: sh -ec 'grep old made/kept; grep new made/changed; test ! -e made/removed -a ! -e files'";
    let config = [server.as_str(), test, "image: [files]"].map(|it| it.replace(", ", "\n  "));
    sandbox.write("a.yaml", &format!("protocol: linux\nconfig:\n  {}\n", config.join("\n  ")));
    sandbox.sim(&["run", "a.yaml", "--seeds=2"]).assert_code(0);
}

#[test]
#[ignore = "needs ptrace and python3"]
fn a_script_argument_finds_its_modules_under_ptrace() {
    let sandbox = &Sandbox::new();
    sandbox.write("shop.py", "PRICE = 3\n");
    sandbox.write("check.py", "import shop, sys\nassert shop.PRICE == int(sys.argv[1])\n");
    run(sandbox, "test: python3 check.py 3", "1").assert_code(0);
    let report = run(sandbox, "test: python3 -u check.py 4", "1").assert_code(1).out;
    assert!(report.contains("AssertionError"), "{report}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_write_that_exceeds_the_buffer_arrives_whole_under_ptrace() {
    let test = "test: sh -ec 'seq 400000 > sent; dd if=sent bs=4M | cmp - sent'";
    run(&Sandbox::new(), test, "2").assert_code(0);
}

#[test]
#[ignore = "needs ptrace"]
fn a_test_in_a_build_directory_finds_its_fixtures_as_they_are_under_ptrace() {
    let sandbox = &Sandbox::new();
    let script = "#!/bin/sh -ex
                  cd tests; test $(stat -c %a secret fixed | xargs | tr ' ' ,) = 600,444; test ! -w fixed
                  test $(readlink link) = secret -a -L dangling -a ! -L outside -a $(cat outside) = far";
    for (path, text) in
        [("build/t.sh", script), ("tests/secret", ""), ("tests/fixed", ""), (".far", "far")]
    {
        sandbox.write(path, text);
    }
    let links = "ln -s secret link && ln -s absent dangling && ln -s ../.far outside";
    sandbox
        .shell(&format!("cd tests && chmod 600 secret && chmod 444 fixed && {links}"))
        .assert_code(0);
    run(sandbox, "test: build/t.sh, image: [tests]", "1").assert_code(0);
    let error = run(sandbox, "test: build/t.sh, image: [absent]", "1").assert_code(2).err;
    assert!(error.contains("this path starts in the working directory"), "{error}");
}

#[test]
#[ignore = "needs ptrace and python3"]
fn a_runner_finds_the_tests_beside_the_scenario_under_ptrace() {
    let sandbox = &Sandbox::new();
    let test = "import unittest\nclass Shop(unittest.TestCase):\n    def test_total(self): assert 1 == 2\n";
    sandbox.write("test_shop.py", test);
    let report = run(sandbox, "test: python3 -m unittest", "1").assert_code(1).out;
    assert!(report.contains("in test_total"), "{report}");
}
