//! Tests containers, compose projects and test commands, on an image that is made of the host's shell and tools.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod row_failures;
mod warnings;

use super::sandbox::Sandbox;

const BUILD_IMAGE: &str = r#"
set -e; umask 022; mkdir -p images/tools && cd images/tools && mkdir bin etc etc/app && mkdir -m 1777 tmp
for tool in sh cat chown date flock getent id ls mkdir mv rm sleep stat sync touch; do
    path=/bin/$tool; [ -e $path ] || path=/usr$path
    cp $path bin
    cp --parents $(ldd $path | grep -o '/[^ ]*') .
done
printf 'root:x:0:0::/:/bin/sh\ndb:x:70:71::/home/db:/bin/sh\n' >etc/passwd
for file in a b c; do echo old >etc/app/$file; done
echo secret >etc/key && chmod 600 etc/key
"#;

const SCENARIO: &str = "
protocol: linux
config:
  compose: compose.yaml
  test_timeout: 3s
  test_interval: 400ms
disk: { lose_unsynced: 100% }
run: { for: 3s, seeds: 0..1, ending: { limit: 15s } }
";

pub(super) const CRASH: &str = "faults=[{ crash: db, at: 2s, until: 2100ms }]";

/// Creates a project with the service `db`, which has these keys.
pub(super) fn project(keys: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.shell(BUILD_IMAGE).assert_code(0);
    sandbox.write("a.yaml", SCENARIO);
    set_service(&sandbox, keys);
    sandbox
}

fn set_service(sandbox: &Sandbox, keys: &str) {
    sandbox.write("compose.yaml", &format!("services:\n  db: {{ image: tools, {keys} }}\n"));
}

/// Returns the override that adds a test command on `db`.
fn script(name: &str, text: &str) -> String {
    let line = serde_json::json!(format!("sh -exc '{text}'"));
    format!("config.tests.{name}={{ on: db, run: {line} }}")
}

#[track_caller]
pub(super) fn expect(sandbox: &Sandbox, overrides: &[&str], code: i32, part: &str) {
    let flags = overrides.iter().flat_map(|it| ["--set", it]);
    let output =
        sandbox.sim(&Vec::from_iter(["run", "a.yaml"].into_iter().chain(flags))).assert_code(code);
    let text = output.words() + &output.err;
    assert!(text.contains(part), "{overrides:?}: {text}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_container_has_its_user_names_and_mounts_under_ptrace() {
    let sandbox = &project(
        "command: [sh, -c, 'echo $$$$ >/tmp/pid; sleep 999'], user: db, working_dir: /etc/app, hostname: box, \
         environment: [A=b], volumes: ['./note:/note']",
    );
    sandbox.write("note", "old\n");
    let checks = [
        "test $(id -u):$(id -g):$HOME:$PWD:$A = 70:71:/home/db:/etc/app:b",
        "test $(cat /tmp/pid):$(stat -c %u /tmp/pid):$(cat /etc/hostname) = 1:70:box",
        "if cat /etc/key || rm -f a || mkdir /new || chown 0 /tmp/pid || ls /usr/bin; then exit 1; fi",
        "touch /tmp; mkdir -m 555 /tmp/d; mkdir /tmp/e; if touch a || touch -d @1 /tmp || mv /tmp/d /tmp/e; then exit 1; fi",
        "kill -KILL 1; echo new >/note; test $(cat /note) = new",
    ];
    expect(sandbox, &[&script("finally_view", &checks.join("; "))], 0, "PASSED");
    assert_eq!(sandbox.read("note"), "old\n");
}

#[test]
#[ignore = "needs ptrace"]
fn the_writable_layer_keeps_only_what_was_synced_under_ptrace() {
    let sandbox = &project(
        "command: [sh, -c, 'test -e /installed || echo yes >/installed; sleep 999'], working_dir: /etc/app",
    );
    let change = "echo new >>a; rm b; mv c d; chown 5 d";
    let has = |state| {
        script(
            "finally_read",
            &format!("test \"$(echo $(cat /installed a; stat -c %n%u *))\" = \"{state}\""),
        )
    };
    let strict = "config.fsync=ext4-strict";
    // The final command expects the loss, so it would fail in a control run.
    let needs_crash = "config.control_runs=none";
    expect(
        sandbox,
        &[CRASH, strict, needs_crash, &script("first_a", change), &has("yes old a0 b0 c0")],
        0,
        "PASSED",
    );
    let synced = script("first_a", &format!("{change}; sync"));
    expect(sandbox, &[CRASH, strict, &synced, &has("yes old new a0 d5")], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn a_sabotaged_test_command_does_not_pass_under_ptrace() {
    let sandbox = &project("command: sleep 999");
    expect(sandbox, &[], 2, "checks nothing");
    expect(sandbox, &[&script("first_a", "true")], 3, "no test command");
    expect(sandbox, &[&script("finaly_a", "true")], 2, "finaly_a");
    for line in [r"ls\nls absent", "ls $UNSET", "ls && ls absent"] {
        expect(
            sandbox,
            &[&format!(r#"config.tests.finally_a={{ on: db, run: "{line}" }}"#)],
            2,
            "no shell",
        );
    }
    let killed = [CRASH, &script("serial_driver_a", "sleep 2")];
    expect(sandbox, &[killed[0], killed[1], &script("finally_a", "true")], 0, "PASSED");
    expect(sandbox, &[killed[0], killed[1], &script("finally_a", "false")], 3, "killed a driver");
    expect(sandbox, &[killed[0], killed[1], &script("eventually_a", "false")], 1, "FAILED");
    for (name, code_if_stuck) in [
        ("first_a", 3),
        ("parallel_driver_a", 3),
        ("serial_driver_a", 3),
        ("singleton_driver_a", 3),
        ("anytime_a", 3),
        ("eventually_a", 1),
        ("finally_a", 1),
    ] {
        for (text, code, part) in [
            ("true", 0, "PASSED"),
            ("false", 1, "exited with code 1"),
            ("kill -ABRT $$", 1, "SIGABRT"),
            ("absent", 3, "code 127"),
            ("sleep 999", code_if_stuck, "did not end within"),
        ] {
            let other = if code_if_stuck == 1 { "serial_driver_b" } else { "finally_b" };
            expect(sandbox, &[&script(name, text), &script(other, "true")], code, part);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn only_parallel_drivers_overlap_under_ptrace() {
    let (sandbox, text) = (&project("command: sleep 999"), "mkdir /lock; sleep 1; rm -r /lock");
    expect(sandbox, &[&script("serial_driver_a", text), &script("finally_a", text)], 0, "PASSED");
    expect(sandbox, &[&script("parallel_driver_a", text)], 1, "File exists");
}

#[test]
#[ignore = "needs ptrace"]
fn a_service_must_recover_under_ptrace() {
    let sandbox = &project("");
    for (recovery, policy, code, part) in [
        ("true", "no", 0, "PASSED"),
        ("sleep 999", "no", 1, "FAILED: still_works"),
        ("exit 0", "no", 1, "FAILED: stays_up"),
        ("exit 1", "always", 1, "FAILED: stays_up"),
        ("rm /used; exit 1", "always", 0, "PASSED"),
    ] {
        let keys = format!(
            "command: [sh, -c, 'if test -e /used; then {recovery}; fi; echo >/used; echo >/dev/shm/up; sleep 999'], \
             restart: '{policy}', healthcheck: {{ test: test -e /dev/shm/up, interval: 1s }}"
        );
        set_service(sandbox, &keys);
        expect(sandbox, &[CRASH, &script("finally_a", "true")], code, part);
    }
    set_service(sandbox, "command: sh -c 'mkdir /lock || exit 0; sleep 999'");
    expect(sandbox, &[CRASH, &script("finally_a", "true")], 3, "right after a restart");
}

#[test]
#[ignore = "needs ptrace"]
fn a_service_waits_for_a_one_off_service_under_ptrace() {
    let sandbox = &project("");
    let check =
        script("finally_a", "test $(($(stat -c %Y /started) - $(stat -c %Y /etc/hosts))) -ge 200");
    for (exit, code, part) in [(0, 0, "PASSED"), (1, 3, "the start-up failed")] {
        let text = format!(
            "services:
              db:
                image: tools
                command: sh -c 'echo >/started; sleep 999'
                depends_on: {{ migrate: {{ condition: service_completed_successfully }} }}
              migrate: {{ image: tools, command: sh -c 'sleep 200; exit {exit}' }}"
        );
        sandbox.write("compose.yaml", &text);
        expect(sandbox, &[&check, "expect.evidence=optional"], code, part);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_failure_shrinks_and_replays_from_another_folder_under_ptrace() {
    let sandbox = &project("command: sleep 999");
    let commands = [
        script("serial_driver_a", "echo >>/log"),
        script("finally_a", "test $(stat -c %s /log) -lt 2"),
    ];
    expect(sandbox, &[&commands[0], &commands[1]], 1, "FAILED: assertions");
    let failure = "results/a/failures/assertions-0.json";
    sandbox.sim(&["shrink", failure, "--out=small.yaml", "--budget=10min"]).assert_code(0);
    let small = sandbox.read("small.yaml");
    assert_eq!(small.matches("run: serial_driver_a on db").count(), 2, "{small}");

    sandbox.shell("mkdir other && mv images results compose.yaml a.yaml other").assert_code(0);
    let replay = || {
        let output =
            sandbox.shell(&format!("cd other && \"$SIM\" replay {failure}")).assert_code(1);
        output.words() + &output.err
    };
    assert!(!replay().contains("the image tools"), "{}", replay());
    sandbox.write("other/images/tools/etc/app/a", "edited");
    assert!(replay().contains("the image tools"), "{}", replay());
}

#[test]
#[ignore = "needs ptrace"]
fn a_slow_service_passes_but_one_that_never_listens_does_not_under_ptrace() {
    let (sandbox, check) =
        (&project("command: sleep 999, expose: [80]"), script("finally_a", "true"));
    expect(sandbox, &[&check], 3, "does not listen");
    let slow = "command: sh -c 'sleep 50; echo >/dev/shm/up; sleep 999', healthcheck: { test: ls /dev/shm/up, interval: 5m }";
    set_service(sandbox, slow);
    expect(sandbox, &[CRASH, &check], 0, "PASSED");
}

#[test]
#[ignore = "needs ptrace"]
fn the_commands_of_a_template_wait_for_setup_complete_under_ptrace() {
    let sandbox = &project(
        "command: sh /start, volumes: ['./start:/start', './tests:/opt/antithesis/test/v1']",
    );
    let report =
        r#"echo '{"antithesis_setup":{"status":"complete"}}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"#;
    sandbox.write("start", &format!("sleep 20; echo >/ready; {report}; sleep 999"));
    sandbox.write("tests/main/anytime_a", "#!/bin/sh\nls /ready");
    expect(sandbox, &[], 2, "executable");
    sandbox.shell("chmod +x tests/main/anytime_a").assert_code(0);
    expect(sandbox, &[], 0, "PASSED");
    expect(sandbox, &["config.setup_complete=false"], 1, "FAILED: assertions");

    let shard = |part| sandbox.sim(&["run", "a.yaml", "--seeds=2", "--shard", part]).assert_code(0);
    shard("1/2");
    sandbox.write("tests/main/anytime_a", "#!/bin/sh\nls /ready # edited");
    shard("2/2");
    assert!(sandbox.sim(&["merge", "results"]).assert_code(2).err.contains("tests/main/anytime_a"));
    shard("1/2");
    sandbox.sim(&["merge", "results"]).assert_code(0);

    sandbox.shell("cp tests/main/anytime_a tests").assert_code(0);
    expect(sandbox, &[], 2, "v1/anytime_a");
}

#[test]
fn a_new_scenario_says_how_to_save_a_missing_image() {
    let sandbox = &Sandbox::new();
    set_service(sandbox, "");
    sandbox.sim(&["new", "test", "--compose", "compose.yaml"]).assert_code(0);
    sandbox.sim(&["new", "test", "--compose", "compose.yaml"]).assert_code(2);
    sandbox.sim(&["new", "shop", "--server", "compose"]).assert_code(0);
    for folder in ["test", "shop"] {
        let error =
            sandbox.shell(&format!("cd {folder} && \"$SIM\" run swarm.yaml")).assert_code(2).err;
        assert!(error.contains("docker save"), "{error}");
    }
}

#[test]
fn a_syntax_error_after_a_multibyte_character_is_reported() {
    let sandbox = &Sandbox::new();
    sandbox.write("a.yaml", SCENARIO);
    sandbox.write("compose.yaml", "services:\n  é\n    build: .\n");
    expect(sandbox, &[], 2, "compose.yaml:");
}

#[test]
#[ignore = "needs ptrace"]
fn a_service_that_hangs_after_an_assertion_does_not_pass_under_ptrace() {
    let sandbox = &project("command: sh /start, volumes: ['./start:/start']");
    let assertion = r#"echo '{"antithesis_assert":{"assert_type":"always","message":"m","must_hit":true,"hit":true,"condition":true}}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"#;
    for (rest, code, part) in [
        ("sleep 10", 0, "PASSED"),
        ("exec sleep infinity", 0, "PASSED"),
        (&format!("while sleep 1; do {assertion}; done"), 0, "PASSED"),
        ("until [ -e never ]; do sleep 1; done", 3, "may have hung"),
    ] {
        sandbox.write("start", &format!("{assertion}\n{rest}\n"));
        expect(
            sandbox,
            &["config.antithesis=true", "config.test_timeout=~", "config.test_interval=~"],
            code,
            part,
        );
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_table_measures_a_recovery_that_outlasts_its_run_under_ptrace() {
    let sandbox = &project(
        "command: [sh, -c, 'rm -f /tmp/up; mkdir /once || sleep 14; sync; touch /tmp/up; exec sleep 999'], \
         tmpfs: /tmp, healthcheck: { test: [CMD, ls, /tmp/up], interval: 1s }",
    );
    expect(sandbox, &["faults.each=1s", &script("finally_list", "ls")], 0, "kill passed 1 power");
    let csv = sandbox.read("results/a/matrix.csv");
    let cells = |start| csv.lines().find(|it| it.starts_with(start)).unwrap().split(',');
    let (_, nanos) =
        cells("node,").zip(cells("db,kill,")).find(|it| it.0 == "recovery_ns").unwrap();
    assert_eq!(nanos.parse::<u64>().unwrap() / 1_000_000_000, 14);
}

#[test]
#[ignore = "needs ptrace"]
fn a_kill_falls_between_a_truncation_and_a_write_under_ptrace() {
    let sandbox = &project("command: [sleep, '999'], init: true");
    let table = |save: &str, code, part| {
        let (first, save) =
            (script("first_note", "echo 1 >/note; sync"), script("serial_driver_save", save));
        let check = script("eventually_read", "test -s /note");
        let rows = "faults={ each: 1s, add: db kill }";
        // The start-up must not repair the file, so the drivers stop at the first sign of damage.
        expect(sandbox, &[rows, &first, &save, &check], code, part);
    };
    table("test -s /note || exit 0; echo 2 >/note", 1, "db kill FAILED");
    table("test -s /note || exit 0; echo 2 >/new; mv /new /note", 0, "db kill passed");
}

#[test]
#[ignore = "needs ptrace"]
fn each_failing_row_quotes_the_last_line_of_its_command_under_ptrace() {
    let sandbox = &project(
        "command: [sh, -c, 'mkdir /once || touch /again; sync; exec sleep 999'], init: true",
    );
    let check =
        script("finally_check", "set +x; if [ -e /again ]; then echo started again; exit 1; fi");
    expect(sandbox, &["faults.each=1s", &check], 1, "started again");
}

#[test]
#[ignore = "needs ptrace"]
fn a_table_of_faults_tells_a_kill_from_a_power_cut_under_ptrace() {
    let sandbox = &project(
        "command: [sh, -c, 'trap exit TERM; rm -f /tmp/up; sleep 1.5; touch /tmp/up; sleep 999 & wait'], \
         tmpfs: /tmp, healthcheck: { test: [CMD, ls, /tmp/up], interval: 1s }",
    );
    let (each, check) = ("faults.each=1s", script("finally_read", "cat /etc/note"));
    let unsynced = script("first_write", "touch /etc/note");
    let overrides = [each, &check, &unsynced];
    expect(
        sandbox,
        &overrides,
        1,
        "kill passed 1 power cut FAILED 1 pause passed 1 restart passed 1",
    );

    let synced = script("first_write", "touch /etc/note; sync");
    let other = script("finally_other", "ls");
    expect(sandbox, &[each, &check, &synced], 0, "PASSED");
    // A run has only one final command, and a row has only one run.
    expect(sandbox, &[each, &check, &synced, &other], 3, "no row reached");
    expect(sandbox, &[each, "config.test={ on: db, run: sleep 2 }"], 3, "not tried db (spared");
}
