//! Tests what faults do to the simulated kernel's timers, ports, mapped files and addresses.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::containers::{expect, project};
use super::sandbox::{Sandbox, assert_in_order};

/// Compiles a program of the folder `kernel`, and writes the scenario `a.yaml`.
fn prepare(sandbox: &Sandbox, program: &str, scenario: &str) {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cli/kernel");
    sandbox.shell(&format!("cc -w -pthread '{folder}/{program}.c' -o {program}")).assert_code(0);
    sandbox.write("a.yaml", &format!("protocol: linux\n{scenario}"));
}

/// Returns the trace of the first seed, with single spaces between its words.
fn trace(sandbox: &Sandbox, settings: &[&str]) -> String {
    let mut arguments = vec!["replay", "a.yaml", "--seed=0", "--kind=note"];
    arguments.extend(settings.iter().flat_map(|setting| ["--set", setting]));
    let output = sandbox.sim(&arguments);
    output.words() + &output.err
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_step_of_the_clock_only_moves_the_waits_for_a_date_under_ptrace() {
    let sandbox = &Sandbox::new();
    prepare(
        sandbox,
        "clock_steps",
        "config: { pauses: false, control_runs: none }\nrun: { seeds: 0..1 }",
    );
    for (end, step) in [(5, 0), (8, -3), (3, 2), (1, 3_600)] {
        let test = format!("config.test=./clock_steps {end} {step}");
        let fault = format!("faults=[{{ clock_jump: n0, by: {step:+}s, at: 1s }}]");
        expect(sandbox, &[&*test, &fault][..if step == 0 { 1 } else { 2 }], 0, "PASSED");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_store_into_a_hole_raises_sigbus_while_the_disk_is_full_under_ptrace() {
    let sandbox = &Sandbox::new();
    let scenario = "config: { test: ./mapped_holes, pauses: false }\nfaults: [{ disk_full: n0, at: 1s, until: 3s }]";
    prepare(sandbox, "mapped_holes", scenario);
    assert_in_order(&trace(sandbox, &[]), &["raises SIGBUS, because the disk is full", "finished"]);
    // This model only notices a lack of space when it syncs.
    assert_in_order(
        &trace(sandbox, &["config.fsync=posix"]),
        &["line", "store(bytes + HOLE) == SIGBUS"],
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_killed_server_needs_so_reuseaddr_for_a_minute_under_ptrace() {
    let sandbox = &Sandbox::new();
    let scenario = "
nodes: 2
config:
  command: ./ports serve
  pauses: false
  tests: { smoke: { on: n1, run: ./ports 10.0.0.1 8000 } }
run: { for: 70s, seeds: 0..1 }";
    prepare(sandbox, "ports", scenario);
    let fault = |kind, until| format!("faults=[{{ {kind}: A, at: 3s, until: {until}s }}]");
    expect(sandbox, &[&fault("kill", 55)], 1, "bind: Address already in use");
    expect(sandbox, &[&fault("kill", 64)], 0, "PASSED");
    expect(sandbox, &[&fault("crash", 4), "run.for=5s"], 0, "PASSED");
    expect(
        sandbox,
        &[&fault("kill", 4), "run.for=5s", "config.command=./ports serve reuse"],
        0,
        "PASSED",
    );
}

/// Creates a project in which `db` runs a server without `SO_REUSEADDR`, and `web` runs `script` once `/go` exists.
fn two_containers(script: &str) -> Sandbox {
    let sandbox = project("");
    let scenario = "
config:
  compose: compose.yaml
  control_runs: none
  tests: { first_go: { on: web, run: touch /go }, finally_connect: { on: web, run: ports 10.0.0.1 8000 } }
run: { for: 12s, seeds: 0..1 }";
    prepare(&sandbox, "ports", scenario);
    sandbox.shell("cp ports images/tools/bin").assert_code(0);
    sandbox.write("start", &format!("until test -e /go; do sleep 0.1; done; {script}; sleep 999"));
    let compose = "
services:
  db: { image: tools, init: true, command: ports serve, ports: ['8080:8000'] }
  web: { image: tools, init: true, command: sh /start, volumes: ['./start:/start'] }";
    sandbox.write("compose.yaml", compose);
    sandbox
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_stopped_container_is_unreachable_and_returns_with_free_ports_under_ptrace() {
    // The attempts begin at about 0, 2, 5 and 7 seconds.
    let sandbox = &two_containers("try='ports 10.0.0.1 8000'; $try; sleep 2; $try; $try; $try");
    let outage =
        ["outcome served 0", "outcome EHOSTUNREACH 3", "outcome served 2", "outcome served 0"];
    let fault = |kind| format!("faults=[{{ {kind}: db, at: 1s, until: 6500ms }}]");
    let restart =
        ["config.actions.bounce.restart=5500ms", "script=[{ at: 1s, through: db, do: bounce }]"];
    for settings in [&[&*fault("kill")][..], &[&fault("crash")], &restart] {
        assert_in_order(&trace(sandbox, settings), &outage);
        expect(sandbox, settings, 0, "PASSED");
    }
    for kind in ["pause", "isolate"] {
        let text = trace(sandbox, &[&fault(kind)]);
        assert!(text.contains("outcome served") && !text.contains("EHOSTUNREACH"), "{text}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_stopped_container_on_another_network_is_silent_under_ptrace() {
    let sandbox = &two_containers("sleep 2; timeout 4 ports 10.0.0.1 8000 || echo no outcome");
    sandbox.shell("sed -i 's/ports serve,/& networks: [back],/' compose.yaml").assert_code(0);
    sandbox.shell("printf '\\nnetworks: { back: {} }' >>compose.yaml").assert_code(0);
    let settings =
        ["faults=[{ kill: db, at: 1s, until: 8s }]", "config.tests.finally_connect.run=true"];
    let text = trace(sandbox, &settings);
    assert!(text.contains("no outcome") && !text.contains("EHOSTUNREACH"), "{text}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_stopped_container_refuses_at_its_published_port_under_ptrace() {
    let sandbox = &two_containers("true");
    sandbox.write("check", "#!/bin/sh\n/app/ports 127.0.0.1 8080; sleep 0.5");
    sandbox.shell("chmod +x check").assert_code(0);
    let fault = "faults=[{ kill: db, at: 1s, until: 8s }]";
    let text =
        trace(sandbox, &[fault, "config.image=[ports]", "config.tests.parallel_driver_a=./check"]);
    assert!(text.contains("outcome ECONNREFUSED 0") && !text.contains("EHOSTUNREACH"), "{text}");
}
