//! Tests operators' actions, the user's own operations and assertions, and crash tests. The programs are shell scripts,
//! which start in a few milliseconds.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::Sandbox;

/// Logs its version and the file `state`, and refuses to start if that is damaged.
const SERVER: &str = r#"#!/bin/sh
trap 'echo stopping; exit 0' TERM
read -r state <state
case $state in good | other) ;; *) exit 9 ;; esac
echo "version ${1:-1} serves $state"
sleep 2 & wait
echo awake
sleep 99 & wait
"#;

/// Answers every request. `$ON_PROBE` runs for the operation `probe`.
const CLIENT: &str = r#"#!/bin/sh
tell() { echo "{\"dest\":\"sim\",\"body\":{\"type\":\"$1\",\"$2\":\"$3\"}}"; }
while read -r line; do
    from=${line#*\"src\":\"} type=${line#*\"type\":\"} id=${line#*\"msg_id\":}
    type=${type%%\"*}_ok
    [ "$type" != probe_ok ] || eval "$ON_PROBE"
    echo "{\"dest\":\"${from%%\"*}\",\"body\":{\"type\":\"$type\",\"in_reply_to\":${id%%[!0-9]*}}}"
done
"#;

const SERVICE: &str = "
protocol: linux
nodes: [n0]
config:
  command: server.sh
  client: client.sh
  files: { state: good }
  ready: serves
  env: { ON_PROBE: tell reached point probed }
  operations: [probe, get]
  points: { probed: ~ }
  actions:
    note: { run: 'echo on {{ name }} as $SIM_ROLE' }
    edit: { restart: 100ms, run: echo other >state }
    freeze: { pause: 3s }
    upgrade: { restart: 100ms, upgrade: { command: server.sh 2 } }
    flip: { restart: 100ms, damage: 'st*' }
clients: { count: 1, think: 300ms, mix: { probe: 3, get: 1 } }
run: { for: 6s, seeds: 0..1 }
expect: { always: [well_formed, stays_up], sometimes: [probed] }
";

const CRASH_TEST: &str = r#"
protocol: linux
nodes: [n0]
config:
  workload: sh -c 'echo 7 >new; $SYNC new; mv new file; sync .; echo 7'
  check: sh -c 'read -r saved; read -r found <file; [ "$saved" = "$found" ]'
  env: { SYNC: sync }
faults: [{ crash: n0, at: 1s, until: 2s }]
run: { for: 1min, seeds: 0..1 }
expect: { always: [no_panic] }
"#;

const UPGRADE_AND_WIPE: &str = r#"
protocol: linux
nodes: [n0]
config:
  command: sh -c '[ -e seen ] || echo release 1 found an empty disk; touch seen; sync; echo release 1 is up; sleep 99'
  ready: is up
  forbid: [release 1 found an empty disk]
  actions:
    upgrade: { restart: 100ms, upgrade: { command: "sh -c 'echo release 2 is up; sleep 99'" } }
script: [{ at: 1s, through: n0, do: upgrade, expect: ok }]
faults:
  - { crash: n0, at: 5s, until: 6s }
  - { disk_wipe: n0, at: 5500ms }
run: { for: 8s, seeds: 0..1 }
expect: { always: [stays_up] }
"#;

const ONE_DOWN: &str = "
protocol: linux
nodes: [n0, n1, n2]
config:
  # The installation is start 1, and the beginning of the run is start 2.
  command: sh -c 'echo >>starts; sync; echo {{ name }} start $(wc -l <starts) is up; sleep 99'
  ready: is up
  forbid: [n1 start 3]
  actions:
    bounce: { restart: 3s }
down: { at_most: one }
script: [{ at: 1s, through: n0, do: bounce }]
faults:
  - { crash: n1, at: 2s, until: 3s }
  - { crash: n2, at: 6s, until: 7s }
run: { for: 9s, seeds: 0..1 }
expect: { always: [stays_up] }
";

const FEW_VARIATIONS: &str = "--set=regression.variations=20";

fn sandbox(scenario: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", scenario);
    sandbox.write("server.sh", SERVER);
    sandbox.write("client.sh", CLIENT);
    sandbox
}

/// Runs a command on the scenario, and asserts its exit code and that its output has all `parts` in order.
#[track_caller]
fn expect(
    sandbox: &Sandbox,
    command: &str,
    settings: &[&str],
    code: i32,
    parts: &[&str],
) -> String {
    let settings = settings.iter().flat_map(|setting| ["--set", setting]);
    let arguments: Vec<&str> = command.split(' ').chain(["a.yaml"]).chain(settings).collect();
    let output = sandbox.sim(&arguments).assert_code(code);
    let text = (output.out + &output.err).split_whitespace().collect::<Vec<_>>().join(" ");
    parts.iter().fold(&*text, |rest, part| {
        rest.split_once(part).unwrap_or_else(|| panic!("`{part}` is missing in {text}")).1
    });
    text
}

fn at_1s(action: &str) -> String {
    format!("script=[{{ at: 1s, through: n0, do: {action}, expect: ok }}]")
}

#[test]
#[ignore = "needs ptrace"]
fn a_disk_that_is_too_slow_for_a_timeout_is_not_a_stuck_server_under_ptrace() {
    let sandbox = &sandbox(SERVICE);
    // The first ten requests succeed. Each later one syncs a file, and times out if that takes `LIMIT` milliseconds or more.
    let probe = r#"tell reached point probed
count=$((count + 1)) began=$(date +%s%3N)
[ $count -gt 10 ] || return 0
echo >>log; sync log
[ $(($(date +%s%3N) - began)) -lt $LIMIT ] || type='error","code":0,"text":"timed out'
"#;
    let function = format!("probe() {{ {probe} }}\nwhile read");
    sandbox.write("client.sh", &CLIENT.replace("while read", &function));
    let with = |limit| ["config.env.ON_PROBE=probe", "disk.fsync=100ms", "run.for=20s", limit];
    expect(sandbox, "run", &with("config.env.LIMIT=80"), 0, &["shorter delays", "PASSED"]);
    expect(sandbox, "run", &with("config.env.LIMIT=0"), 1, &["FAILED: still_works"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_client_reports_points_and_violations_under_ptrace() {
    let sandbox = &sandbox(SERVICE);
    expect(sandbox, "run", &[], 0, &["assertions", "PASSED"]);
    expect(sandbox, "run", &["config.env.ON_PROBE=true"], 1, &["probed"]);
    let fails = "config.env.ON_PROBE=tell violation name overdrawn; exit 1";
    expect(sandbox, "run", &[fails], 1, &["failed on n0: overdrawn", "FAILED: assertions"]);
    expect(sandbox, "run", &["config.env.ON_PROBE=tell typo a b"], 3, &["invalid message"]);
    let errs = r#"config.env.ON_PROBE=type='error","code":13,"text":"broken'"#;
    expect(
        sandbox,
        "run",
        &[errs, "expect={ always: [assertions] }", "clients.think=100ms"],
        3,
        &["no `probe` request succeeded"],
    );
    expect(sandbox, "run", &["config.forbid=[^awa]"], 1, &["forbidden line: awake"]);
}

#[test]
#[ignore = "needs ptrace"]
fn an_sdk_assertion_needs_no_disk_under_ptrace() {
    let sandbox = &sandbox(SERVICE);
    let run = |kind: &str, conditions: &str, code| {
        let line = format!(
            r#"{{"antithesis_assert":{{"assert_type":"{kind}","message":"is fine","hit":true,"must_hit":true,"condition":%s}}}}"#
        );
        let probe = format!(
            "config.env.ON_PROBE=printf '{line}\\n' {conditions} >$ANTITHESIS_SDK_LOCAL_OUTPUT"
        );
        let crash = "faults=[{ crash: n0, at: 500ms, until: 1s }]";
        expect(
            sandbox,
            "run",
            &["config.antithesis=true", &probe, crash, "expect={ always: [stays_up] }"],
            code,
            &[],
        )
    };
    assert!(run("always", "true false", 1).contains("failed on n0: is fine"));
    assert!(run("sometimes", "false", 3).contains("never reached and true"));
    assert!(!run("sometimes", "false true", 0).contains("never reached and true"));
    assert!(run("always", "maybe", 3).contains("invalid assertion"));
}

#[test]
#[ignore = "needs ptrace"]
fn each_kind_of_action_has_its_effect_under_ptrace() {
    let sandbox = &sandbox(SERVICE);
    expect(sandbox, "replay", &[&at_1s("note"), "config.forbid=[as node]"], 0, &["on n0 as node"]);
    expect(sandbox, "replay", &[&at_1s("edit")], 0, &["stopping", "version 1 serves other"]);
    let crash = "faults=[{ crash: n0, at: 2s, until: 3s }]";
    expect(sandbox, "replay", &[&at_1s("upgrade"), crash], 0, &["version 2", "crash", "version 2"]);
    // The server would wake up after two seconds, and the client keeps answering.
    let frozen = [
        &*at_1s("freeze"),
        "config.forbid=[awake]",
        "expect.answered_within=10ms",
        "run.for=3900ms",
    ];
    expect(sandbox, "run", &frozen, 0, &[]);
    expect(sandbox, "run", &frozen[..3], 1, &["forbidden line"]);
    let both =
        "script=[{ at: 1s, through: n0, do: freeze }, { at: 1100ms, through: n0, do: edit }]";
    expect(sandbox, "replay", &[both], 0, &["killed a server", "serves other"]);
    let slow = ["config.actions.edit.run=sleep 99", "script=[{ at: 1s, through: n0, do: edit }]"];
    expect(sandbox, "replay", &slow, 0, &["outlasted its `grace`", "serves good"]);
}

#[test]
#[ignore = "needs ptrace"]
fn an_upgrade_outlasts_a_wipe_but_not_its_run_under_ptrace() {
    let sandbox = &sandbox(UPGRADE_AND_WIPE);
    expect(sandbox, "replay", &[], 0, &["loses all its data", "release 2 is up"]);
    expect(sandbox, "run", &["script=[]"], 1, &["release 1 found an empty disk"]);
    let every_run = ["config.points={ old: release 1 is up }", "expect.often={ old: 100% }"];
    expect(sandbox, "run --seeds=3 --jobs=1", &every_run, 0, &[]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_crash_is_skipped_while_an_action_has_stopped_another_server_under_ptrace() {
    let sandbox = &sandbox(ONE_DOWN);
    expect(sandbox, "replay", &[], 0, &["n0 start 3", "n2 start 3"]);
    for weaker in ["down.at_most=any", "down.actions=false"] {
        expect(sandbox, "run", &[weaker], 1, &["forbidden line: n1 start 3"]);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn an_action_is_skipped_while_another_server_is_down_under_ptrace() {
    let sandbox = &sandbox(ONE_DOWN);
    let during_crash = "script=[{ at: 6500ms, through: n1, do: bounce }]";
    let during_action =
        "script=[{ at: 1s, through: n0, do: bounce }, { at: 2s, through: n1, do: bounce }]";
    for script in [during_crash, during_action] {
        let crash = "faults=[{ crash: n2, at: 6s, until: 7s }]";
        let settings = [script, crash, "run.for=13s", "down.actions=false"];
        expect(sandbox, "replay", &settings[..3], 0, &["`bounce` is skipped"]);
        expect(sandbox, "run", &settings, 1, &["forbidden line: n1 start 3"]);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_listed_fault_or_action_without_effect_is_in_the_verdict_under_ptrace() {
    let sandbox = &sandbox(ONE_DOWN);
    expect(sandbox, "run", &[], 0, &["skipped a listed fault, first the crash at 2s"]);

    let other = "config.actions.note={ run: sleep 0 }";
    let skipped = |end| {
        format!(
            "script=[{{ at: 1s, through: n0, do: note }}, {{ at: 6500ms, through: n1, do: bounce{end} }}]"
        )
    };
    let crash = "faults=[{ crash: n2, at: 6s, until: 7s }]";
    expect(sandbox, "run", &[other, crash, &skipped("")], 3, &["`bounce` took effect in no run"]);
    expect(sandbox, "run", &[other, crash, &skipped(", expect: not_ok")], 0, &[]);

    let wipe = "faults=[{ disk_wipe: n0, at: 2s }]";
    expect(sandbox, "run", &[wipe], 3, &["restarted it after `disk_wipe`"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_saved_failure_keeps_the_limit_with_which_it_ran_under_ptrace() {
    let failure = "results/a/failures/assertions-0.json";
    let limited = &sandbox(&ONE_DOWN.replace("[n1 start 3]", "[n1 start 3, n2 start 3]"));
    expect(limited, "run", &[], 1, &["forbidden line: n2 start 3"]);
    assert!(!limited.sim(&["replay", failure]).assert_code(1).out.contains("n1 start 3"));

    // Release 1ed99455 did not limit actions, and had no key for that.
    let released = &sandbox(&ONE_DOWN.replace("at_most: one", "at_most: one, actions: false"));
    expect(released, "run", &[], 1, &["forbidden line: n1 start 3"]);
    let saved =
        released.read(failure).replace(", actions: false", "").replace("actions: false", "");
    released.write(failure, &saved.replace("\"schema\": 9", "\"schema\": 4"));
    assert!(released.sim(&["replay", failure]).assert_code(1).out.contains("n1 start 3"));
}

#[test]
#[ignore = "needs ptrace"]
fn a_random_action_avoids_an_exempt_node_under_ptrace() {
    let swarm = "swarm: { enable_chance: 100%, faults: { actions: { note: { every: 1s, target: rolling } } } }";
    let nodes = "[n0, { name: n1, no_random_faults: true }, n2]";
    let scenario = SERVICE.replace("for: 6s", "chaos: 4s, calm: 1s").replace("[n0]", nodes);
    let text = expect(&sandbox(&(scenario + swarm)), "replay", &[], 0, &[]);
    assert_eq!([0, 1, 2].map(|n| text.contains(&format!("on n{n} as node"))), [true, false, true]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_trace_counts_actions_as_faults_under_ptrace() {
    expect(&sandbox(SERVICE), "replay", &[&at_1s("edit")], 0, &["events, 1 fault;"]);
    let swarm = "swarm: { enable_chance: 100%, faults: { actions: { note: { every: 1s } } } }";
    let sandbox = &sandbox(&(SERVICE.replace("for: 6s", "chaos: 4s, calm: 1s") + swarm));
    let text = expect(sandbox, "replay", &[], 0, &["randomly chosen", "action note on n0"]);
    let count = format!("events, {} faults;", text.matches("on n0 as node").count());
    assert!(text.contains(&count) && !text.contains("no faults"), "{text}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_wipe_of_only_empty_files_counts_as_injected_under_ptrace() {
    expect(&sandbox(UPGRADE_AND_WIPE), "run", &[], 0, &["PASSED"]);
}

#[test]
#[ignore = "needs ptrace"]
fn only_damage_excuses_a_refusal_to_start_under_ptrace() {
    let sandbox = &sandbox(SERVICE);
    expect(sandbox, "run", &[&at_1s("flip"), "expect.sometimes=[exited]"], 0, &[]);
    expect(
        sandbox,
        "run",
        &[&at_1s("edit"), "config.actions.edit.run=echo bad >state"],
        1,
        &["FAILED: stays_up"],
    );
}

#[test]
#[ignore = "needs ptrace"]
fn a_swarm_draws_actions_and_shrinking_removes_them_under_ptrace() {
    let swarm = "swarm:\n  enable_chance: 100%\n  faults: { actions: { note: { every: 300ms..400ms }, edit: { every: 1s..2s } } }\n";
    let sandbox = &sandbox(&(SERVICE.replace("for: 6s", "chaos: 8s, calm: 2s") + swarm));
    expect(
        sandbox,
        "run",
        &["config.actions.note.run=echo no; exit 1"],
        1,
        &["`note` never succeeded"],
    );
    let hangs = ["config.actions.note.run=sleep 999", "run.seeds=1000"];
    expect(sandbox, "run --seeds=1", &hangs, 3, &["`note` was not tested"]);
    expect(sandbox, "run", &["config.actions.note.run=typo"], 3, &["`note` cannot run"]);
    expect(sandbox, "run", &["config.forbid=[other]"], 1, &[]);
    let failure = "results/a/failures/assertions-0.json";
    sandbox.sim(&["replay", failure]).assert_code(1);
    sandbox.sim(&["shrink", failure, "--out", "small.yaml"]).assert_code(0);
    let small = sandbox.read("small.yaml");
    assert!(small.matches("do: edit").count() == 1 && !small.contains("do: note"), "{small}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_crash_test_passes_only_if_its_check_did_under_ptrace() {
    let sandbox = &sandbox(CRASH_TEST);
    expect(sandbox, "run", &[], 0, &[]);
    expect(sandbox, "run", &["config.env.SYNC=true"], 1, &["last printed: 7"]);
    expect(sandbox, "run", &["faults=[]"], 3, &["did not reach `checked`"]);
    expect(sandbox, "run", &["config.check=true && false"], 2, &["`&&` would be an argument"]);
    expect(sandbox, "run", &["config.forbid=[^7]"], 1, &["forbidden line: 7"]);
    let late = [
        "config.workload=sh -c 'echo >f; sleep 1; echo 7'",
        "config.check=true",
        "faults=[{ crash: it, when: { reached: wrote, chance: 30%, times: 1 }, lasting: 1s }]",
    ];
    expect(sandbox, "run --seeds=10", &late, 0, &[]);
    let reads_input = [late[0], "config.check=cat", late[2]];
    expect(sandbox, "run --seeds=10", &reads_input, 3, &["flush its standard output"]);
    expect(sandbox, "run", &["config.check=sleep 99"], 1, &["did not end within 30s"]);
    expect(sandbox, "run", &["config.check=sh -c typo"], 3, &["not found"]);
    expect(sandbox, "run", &["config.workload=sh -c 'exit 4'"], 1, &["the workload on n0 failed"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_recovery_or_check_that_outlasts_the_run_must_still_end_under_ptrace() {
    let sandbox = &sandbox(&CRASH_TEST.replace("1min", "3s").replace("no_panic", "stays_up"));
    expect(sandbox, "run", &["config.check=sleep 25"], 0, &[]);
    expect(sandbox, "run", &["config.check=sleep 99"], 1, &["did not end within 30s"]);
    let recovers_in = |seconds: u32| {
        format!("config.command=sh -c '[ ! -e file ] || sleep {seconds}; echo up; exec sleep 9999'")
    };
    expect(sandbox, "run", &[&recovers_in(2), "config.ready=up"], 0, &[]);
    expect(sandbox, "run", &[&recovers_in(9999), "config.ready=up"], 1, &["FAILED: still_works"]);
}

#[test]
#[ignore = "needs ptrace"]
fn faults_can_aim_at_replies_and_syncs_under_ptrace() {
    let sandbox = &sandbox(SERVICE);
    let replay = |point: &str, parts: &[&str]| {
        let settings = [
            "config.points={ probed: ~, replied: ~, syncing: ~ }",
            "config.env.ON_PROBE=echo 1 >f; echo written >&2; sync f; echo durable >&2",
            "disk.fsync=5ms",
            "clients.mix={ probe: 1 }",
            &format!(
                "faults=[{{ crash: it, when: {{ reached: {point}, times: 1 }}, lasting: 10ms }}]"
            ),
        ];
        expect(sandbox, "replay", &settings, 0, parts)
    };
    assert!(!replay("replied", &["note durable", "crash n0"]).contains("loses"));
    replay("syncing", &["note written", "crash n0", "loses (ext4) create data/f"]);
}

#[test]
#[ignore = "needs ptrace"]
fn a_rolling_action_visits_every_node_under_ptrace() {
    let swarm = "swarm: { enable_chance: 100%, faults: { actions: { note: { every: 1s } } } }";
    let scenario =
        SERVICE.replace("for: 6s", "chaos: 4s, calm: 1s").replace("[n0]", "[n0, n1, n2]");
    let sandbox = &sandbox(&(scenario + swarm));
    for (target, nodes) in [("rolling", 3), ("one", 1)] {
        let target = format!("swarm.faults.actions.note.target={target}");
        let text = expect(sandbox, "replay", &[&target], 0, &[]);
        assert_eq!((0..3).filter(|n| text.contains(&format!("on n{n} as node"))).count(), nodes);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn mistakes_in_declarations_are_refused_under_ptrace() {
    let sandbox = &sandbox(SERVICE);
    for (setting, message) in [
        ("config.operations=[probe, setup]", "`setup` is reserved"),
        ("config.actions.probe={ pause: 1s }", "has the name of an operation"),
        ("config.actions.note={}", "does nothing"),
        ("config.actions.note.pause=1s", "does several things"),
        ("config.actions.freeze.grace=1s", "does not stop the server"),
        ("config.actions.upgrade.upgrade={ path: [/absent] }", "does not contain the server"),
        ("config.actions.flip.damage='['", "not a valid pattern"),
        ("config.check=true", "needs both"),
        ("clients.mix={ probes: 1 }", "did you mean `probe`"),
        (&at_1s("probe x"), "`probe KEY VALUE`"),
    ] {
        expect(sandbox, "run", &[setting], 2, &[message]);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_regression_of_a_crash_test_survives_a_delay_under_ptrace() {
    let sandbox = Sandbox::new();
    let scenario = "
protocol: linux
nodes: [n0]
config:
  workload: sh -c 'sleep $DELAY; echo 7 >file; $SYNC; echo 7'
  check: sh -c '! read line || grep -q 7 file'
  env: { DELAY: '0', SYNC: 'true' }
disk: { lose_unsynced: 100% }
faults: [{ crash: it, when: { reached: printed, times: 1, after: 1ms }, lasting: 1s }]
run: { for: 5s, seeds: 0..1 }
expect: { always: [assertions] }
";
    sandbox.write("a.yaml", scenario);
    sandbox.sim(&["shrink", "a.yaml", "--out=small.yaml", "--budget=10min"]).assert_code(0);
    let run = |changes: &[&str]| {
        let changes = changes.iter().flat_map(|change| ["--set", change]);
        let command = ["run", "small.yaml", "--set=regression.variations=3"];
        sandbox.sim(&command.into_iter().chain(changes).collect::<Vec<_>>())
    };
    run(&["config.env.DELAY=1"]).assert_code(1);
    run(&["config.env.SYNC=sync"]).assert_code(0);
    // Now only the variations crash after the first line.
    run(&["config.env.SYNC=sync", "config.env.DELAY=1"]).assert_code(0);
    let report = run(&["config.env.SYNC=exit"]).assert_code(3).words();
    assert!(report.contains("no variation checked anything"), "{report}");
    // These commands skip the variations, so the exact case needs evidence of its own.
    for command in [
        &["run", "--seed=0"][..],
        &["replay", "--seed=0"],
        &["run", "--set=matrix={ config.env.DELAY: ['0'] }"],
    ] {
        for (sync, code) in [("--set=config.env.SYNC=sync", 0), ("--set=config.env.SYNC=exit", 3)] {
            sandbox.sim(&[command, &["small.yaml", sync]].concat()).assert_code(code);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_regression_of_a_program_moves_and_ends_its_faults_under_ptrace() {
    let sandbox = Sandbox::new();
    // The program reports a long pause that begins during its second sleep.
    let script = "sleep $DELAY; a=$(date +%s); sleep 0.5; [ $(date +%s) -lt $((a + 2)) ] || echo $WORD; echo finished";
    let scenario = "
protocol: linux
nodes: [n0, n1]
config: { command: sh /etc/test.sh, env: { DELAY: '1', WORD: wrong }, forbid: [wrong], done: finished }
faults: [{ pause: n0, at: 1200ms, until: 4s }]
run: { for: 10s, seeds: 0..1 }
expect: { always: [assertions, stays_up] }
";
    sandbox.write("a.yaml", scenario);
    let files = format!("--set=config.files={}", serde_json::json!({ "/etc/test.sh": script }));
    sandbox.sim(&["shrink", "a.yaml", &files, "--out=small.yaml", "--budget=10min"]).assert_code(0);
    sandbox.sim(&["run", "small.yaml", "--set=config.env.DELAY=1.5"]).assert_code(1);
    sandbox
        .sim(&["run", "small.yaml", "--set=config.env.WORD=right", FEW_VARIATIONS])
        .assert_code(0);
}

#[test]
#[ignore = "needs ptrace"]
fn the_regression_of_a_program_keeps_the_action_that_lets_it_finish_under_ptrace() {
    let sandbox = Sandbox::new();
    let scenario = "
protocol: linux
nodes: [n0]
config:
  command: sh -c 'sleep 2; echo $WORD; until [ -e go ]; do sleep 1; done; echo finished'
  env: { WORD: wrong }
  forbid: [wrong]
  done: finished
  actions: { go: { run: touch go } }
script: [{ at: TIME, through: n0, do: go }]
run: { for: 10s, seeds: 0..1 }
expect: { always: [assertions, stays_up] }
";
    for time in ["1s", "5s"] {
        sandbox.write("a.yaml", &scenario.replace("TIME", time));
        sandbox.sim(&["shrink", "a.yaml", "--out=small.yaml", "--budget=10min"]).assert_code(0);
        sandbox.sim(&["run", "small.yaml"]).assert_code(1);
        sandbox
            .sim(&["run", "small.yaml", "--set=config.env.WORD=right", FEW_VARIATIONS])
            .assert_code(0);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_regression_must_reach_the_assertion_that_failed_under_ptrace() {
    let sandbox = Sandbox::new();
    let scenario = r#"
protocol: linux
nodes: [n0]
config:
  command: sh /etc/test.sh
  antithesis: true
  done: finished
  env: { BALANCED: 'false' }
  files:
    /etc/test.sh: |
      always() {
        echo '{"antithesis_assert":{"must_hit":true,"assert_type":"always","hit":true,"message":"'$1'","condition":'$2'}}'
      } >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl
      always started true
      [ $BALANCED = skipped ] || always balanced $BALANCED
      echo finished
run: { for: 2s, seeds: 0..1 }
expect: { always: [assertions] }
"#;
    sandbox.write("a.yaml", scenario);
    sandbox.sim(&["shrink", "a.yaml", "--out=small.yaml", "--budget=10min"]).assert_code(0);
    for variations in [0, 2].map(|count| format!("--set=regression.variations={count}")) {
        let run = |value| {
            sandbox.sim(&[
                "run",
                "small.yaml",
                &variations,
                &format!("--set=config.env.BALANCED={value}"),
            ])
        };
        run("true").assert_code(0);
        let report = run("skipped").assert_code(3).words();
        assert!(report.contains("no run reached the assertion \"balanced\""), "{report}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_shrunk_hang_leaves_a_correct_program_its_time_under_ptrace() {
    let sandbox = Sandbox::new();
    let scenario = "
protocol: linux
nodes: [n0]
config: { command: sh -c 'sleep 25; sleep $HANG; echo finished', env: { HANG: '999' }, done: finished }
run: { for: 30s, seeds: 0..1 }
expect: { always: [assertions, stays_up] }
";
    sandbox.write("a.yaml", scenario);
    sandbox.sim(&["shrink", "a.yaml", "--out=small.yaml", "--budget=10min"]).assert_code(0);
    sandbox.sim(&["run", "small.yaml"]).assert_code(1);
    sandbox.sim(&["run", "small.yaml", "--set=config.env.HANG=0", FEW_VARIATIONS]).assert_code(0);
}

#[test]
#[ignore = "needs ptrace"]
fn an_installed_command_sees_a_relative_image_entry_under_ptrace() {
    let sandbox = &sandbox(
        "protocol: linux\nnodes: [n0]\n\
         config: { command: sh -c 'cat /app/*', done: listed, forbid: [hidden], image: [listed.txt] }\n\
         run: { for: 1s, seeds: 0..1 }\nexpect: { always: [stays_up] }",
    );
    sandbox.write("listed.txt", "listed\n");
    sandbox.write("hidden.txt", "hidden\n");
    expect(sandbox, "run", &[], 0, &[]);
    expect(sandbox, "run", &["config.image=[missing.txt]"], 2, &["cannot be read"]);
}

#[test]
#[ignore = "needs ptrace and python3"]
fn a_script_runs_however_its_path_is_written_under_ptrace() {
    let sandbox = &sandbox(
        "protocol: linux\nnodes: [n0]\nconfig: { command: test.py, done: finished }\n\
         run: { for: 1s, seeds: 0..1 }\nexpect: { always: [stays_up] }",
    );
    sandbox.write("test.py", "print('finished')\n");
    expect(sandbox, "run", &["config.command=./test.py"], 0, &[]);
    expect(sandbox, "run", &["config.command=python3 test.py"], 2, &["start the command with"]);
}
