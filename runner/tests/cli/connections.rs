//! Tests what happens to TCP connections when a node is paused, and when a fault breaks them.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::{Sandbox, assert_in_order};

const CONFORMANCE: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/crates/linux/tests/guests/conformance");

/// Writes a scenario in which `program` runs as a server and as its client, with these arguments.
fn write_scenario(sandbox: &Sandbox, [server, client]: [&str; 2]) {
    let text = format!(
        "
protocol: linux
nodes:
  - {{ name: n0, config: {{ command: ./program {server}, ready: listening }} }}
  - {{ name: n1, config: {{ command: ./program {client}, done: finished }} }}
network: {{ latency: 1ms..5ms }}
run: {{ for: 40s, seeds: 0..3 }}
expect: {{ always: [stays_up] }}
"
    );
    sandbox.write("a.yaml", &text);
}

/// Returns the trace of a seed, with single spaces between its words.
fn trace(sandbox: &Sandbox, seed: u32, settings: &[&str]) -> String {
    let seed = format!("--seed={seed}");
    let mut arguments = vec!["replay", "a.yaml", &seed];
    arguments.extend(settings.iter().flat_map(|setting| ["--set", setting]));
    sandbox.sim(&arguments).words()
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_paused_server_behaves_like_one_that_linux_has_stopped_under_ptrace() {
    let sandbox = &Sandbox::new();
    let real = sandbox.shell(&format!("cc '{CONFORMANCE}/stopped.c' -o program && ./program"));
    let real = real.assert_code(0).out;
    let expected = Vec::from_iter(real.lines().map(str::trim_end));
    assert!(expected.len() > 20 && expected.ends_with(&["finished"]), "{real}");

    write_scenario(sandbox, ["server", "client n0"]);
    let fault = ["faults=[{ pause: n0, at: 2s, until: 20s }]"];
    let action = [
        "config.actions={ freeze: { pause: 18s } }",
        "script=[{ at: 2s, through: n0, do: freeze }]",
    ];
    for seed in 0..3 {
        assert_in_order(&trace(sandbox, seed, &fault), &expected);
        assert_in_order(&trace(sandbox, seed, &action), &expected);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_break_ends_old_connections_and_spares_new_ones_under_ptrace() {
    const RESET: &str = "Connection reset by peer";
    let sandbox = &Sandbox::new();
    sandbox.write("program.c", include_str!("keeps_connection.c"));
    sandbox.shell("cc program.c -o program").assert_code(0);
    write_scenario(sandbox, ["", "n0"]);
    let run = |faults: &str| trace(sandbox, 0, &[&format!("faults=[{faults}]")]);
    for node in ["n0", "n1"] {
        let text = run(&format!("{{ break_connections: {node}, at: 2s }}"));
        let fault = format!("the TCP connections of {node} are reset");
        let (server, client) = (format!("server: {RESET}"), format!("second use: {RESET}"));
        assert_in_order(
            &text,
            &["first use: works", &fault, &server, &client, "new connection: works"],
        );

        let text = run(&format!("{{ break_connections: {node}, at: 2s, silently: true }}"));
        let fault = format!("the TCP connections of {node} are silently dropped");
        assert_in_order(
            &text,
            &["first use: works", &fault, "second use: no reply", "new connection: works"],
        );
        assert!(!text.contains(RESET), "{text}");
    }

    for fault in [
        "{ break_connections: node, at: 2s, silently: true }",
        "{ break_connections: it, when: { step: start, nth: 1, after: 2s }, silently: true }",
    ] {
        assert_in_order(&run(fault), &["are silently dropped", "second use: no reply"]);
        sandbox.sim(&["run", "a.yaml", &format!("--set=faults=[{fault}]")]).assert_code(0);
        let counts = &sandbox.json("results/a/summary.json")["exercised"]["faults"];
        assert_eq!(counts["break_connections"], 3, "{counts}");
    }

    // The kernel of a paused node sends its reset at once, and its program finds out later.
    let text = run("{ pause: n0, at: 1500ms, until: 6s }, { break_connections: n0, at: 2s }");
    let (server, client) = (format!("server: {RESET}"), format!("second use: {RESET}"));
    assert_in_order(
        &text,
        &["first use: works", &client, "resume n0", &server, "new connection: works"],
    );

    let report = |at: &str| {
        let faults = format!("--set=faults=[{{ break_connections: n0, at: {at} }}]");
        sandbox.sim(&["run", "a.yaml", &faults]).assert_code(0).words()
    };
    let warning = "found no connection between n0 and another node";
    assert!(report("500ms").contains(warning) && !report("2s").contains(warning));
}
