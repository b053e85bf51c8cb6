//! Tests what a sweep reports about Linux programs and the settings of servers.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::Sandbox;

const SERVER: &str = r#"
protocol: linux
nodes: [n0]
config:
  vars: { mode: sync }
  command: ./program {{ mode }}
  client: program
  env: { SERVER: n0 }
  setup: head -c 8 /dev/zero > count
  ready: ^serving
  roles: { leader: ^serving }
  points: { recovered: from 0 }
script: [{ at: 1s, through: n0, do: generate }]
run: { for: 3s, seeds: 0..1 }
expect: { always: [unique_ids] }
"#;

pub(super) const PROGRAM: &str = "
protocol: maelstrom
nodes: [n0]
config: { program: program }
script: [{ at: 1s, through: n0, do: generate }, { at: 2s, through: n0, do: generate }]
run: { for: 3s, seeds: 0..1 }
expect: { always: [unique_ids] }
";

pub(super) fn sandbox(source: &str, scenario: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", scenario);
    sandbox
        .shell(&format!("cc -g '{}/{source}' -o program", env!("CARGO_MANIFEST_DIR")))
        .assert_code(0);
    sandbox
}

pub(super) fn server() -> Sandbox {
    sandbox("crates/programs/tests/nodes/counter.c", SERVER)
}

#[test]
#[ignore = "needs ptrace and cc"]
fn overriding_an_unused_variable_is_an_error_under_ptrace() {
    let sandbox = server();
    for command in ["run", "replay", "shrink", "explain"] {
        for typo in ["config.vars.mdoe=lazy", "config.vars={ mode: sync, mdoe: lazy }"] {
            let error = sandbox.sim(&[command, "a.yaml", "--set", typo]).assert_code(2).err;
            assert!(error.contains("did you mean `mode`?"), "{error}");
        }
    }
    let upgrade = "--set=faults=[{ upgrade: n0, at: 2s, config: { env: { A: '{{ later }}' } } }]";
    sandbox.sim(&["run", "a.yaml", "--set=config.vars.later=1", upgrade]).assert_code(0);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn settings_without_an_effect_are_in_the_verdict_under_ptrace() {
    let sandbox = server();
    let intact = sandbox.sim(&["run", "a.yaml"]).assert_code(0).out;
    let program = sandbox.at("program").canonicalize().unwrap();
    assert!(intact.contains(&format!("runs {}", program.display())), "{intact}");
    let summary = sandbox.json("results/a/summary.json");
    assert!(summary["warnings"].is_null() && summary["coverage"].is_null(), "{summary}");
    for (setting, warning) in [
        ("command=./program sync", "no template uses the variable `mode`"),
        ("command=./program {{ mode }} > log", "`>` is passed to the server literally"),
        ("command=./program {{ mode }} --dir=$HOME", "`--dir=$HOME` is passed"),
        ("path=[absent/*/bin]", "`absent/*/bin`, which `config.path` lists"),
        ("roles.follower=never", "the pattern `roles.follower` never"),
        ("points.elected=never", "the pattern `points.elected` matched no"),
    ] {
        let set = format!("--set=config.{setting}");
        // The shards of different settings are kept side by side, and cannot be merged.
        std::fs::remove_dir_all(sandbox.at("results")).unwrap();
        sandbox.sim(&["run", "a.yaml", &set, "--shard=1/1"]).assert_code(0);
        for command in [&["run", "a.yaml", &set][..], &["merge", "results"]] {
            let output = sandbox.sim(command).assert_code(0).words();
            assert!(output.contains(&format!("warning: {warning}")), "{output}");
        }
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn settings_that_cannot_be_used_as_written_are_refused_under_ptrace() {
    let sandbox = server();
    for (setting, reason) in [
        ("path=[absent/bin]", "`absent/bin`, which `config.path` lists"),
        ("env={ ANTITHESIS_OUTPUT_DIR: /tmp }", "`ANTITHESIS_OUTPUT_DIR` must be"),
    ] {
        let set = format!("--set=config.{setting}");
        let output = sandbox.sim(&["run", "a.yaml", "--set=config.antithesis=true", &set]);
        let error = output.assert_code(2).err;
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn colours_in_a_log_are_ignored_under_ptrace() {
    let sandbox = server();
    sandbox.write(
        "a.yaml",
        &SERVER
            .replace("ready: ^serving", "ready: ^INFO started\n  path: [bin]")
            .replace("./program", "start"),
    );
    sandbox.write(
        "bin/start",
        "#!/bin/sh\nprintf '\\033[32mINFO\\033[0m started\\n'\nexec program $1\n",
    );
    sandbox.shell("chmod +x bin/start; cp program bin").assert_code(0);
    sandbox.sim(&["run", "a.yaml"]).assert_code(0);
    let error = sandbox.sim(&["run", "a.yaml", "--set=config.ready=never"]).assert_code(2).err;
    assert!(error.contains("INFO started") && !error.contains("[32m"), "{error}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_short_sweep_detects_randomness_from_the_processor_under_ptrace() {
    let sandbox = sandbox("tests/cli/random_replies.c", PROGRAM);
    let run = |options: &[&str]| sandbox.sim(&[&["run", "a.yaml"], options].concat());
    let first_seed_with = |code| {
        let exits =
            |seed: &u64| run(&[&format!("--seed={seed}"), "--max-failures=0"]).code == Some(code);
        (0..20).find(exits).expect("both kinds of seeds occur")
    };
    // If the first seed is deterministic, only repeating the failures can show a difference.
    for first in [3, 0].map(first_seed_with) {
        let seeds = format!("--seeds={first}..{}", first + 20);
        for shape in ["--set=about=a", "--set=matrix={ about: [a] }"] {
            let output = run(&[&seeds, shape]).assert_code(3).words();
            assert!(output.contains("The processor is a possible cause"), "{output}");
            assert!(output.contains("any package changes during the sweep"), "{output}");
        }
    }
}
