//! Tests that a program without clients only passes if it finishes or keeps making progress.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use sim_scenario::ScenarioSource;

use crate::sweep_source;

pub(crate) const PROGRAM: &str = r#"
protocol: linux
nodes: [n0]
config:
  command: sh -c 'eval "$RUN"'
  forbid: [wrong]
run: { for: 2s, seeds: 0..1 }
expect: { always: [assertions, stays_up] }
"#;

pub(crate) const CRASH_TEST: &str = r#"
protocol: linux
nodes: [n0]
config:
  workload: sh -c 'eval "$RUN"'
  check: sh -c 'read line; true'
faults: [{ crash: n0, at: 1s, until: 2s }]
run: { for: 3s, seeds: 0..1 }
expect: { always: [assertions] }
"#;

pub(crate) const TWO_NODES: [&str; 2] = ["nodes=[n0, n1]", "config.env.NODE='{{ name }}'"];
pub(crate) const LATE_CRASH: &str = "faults=[{ crash: n0, at: 2s, until: 2500ms }]";
pub(crate) const POLL: &str = "until [ -e never ]; do sleep 1; done";
pub(crate) const ASSERT: &str = r#"echo {\"antithesis_assert\":{\"must_hit\":true,\"assert_type\":\"always\",\"message\":\"m\",\"hit\":true,\"condition\":true}} | tr -d '\n' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"#;

pub(crate) fn source(scenario: &str, script: &str, overrides: &[&str]) -> ScenarioSource {
    let script = format!("config.env.RUN={}", serde_json::json!(script));
    let overrides: Vec<String> =
        overrides.iter().map(|it| it.to_string()).chain([script]).collect();
    ScenarioSource::new("test.yaml", scenario)
        .with_overrides(&overrides)
        .expect("the overrides are valid")
}

/// Asserts the verdict for a shell script, and that it mentions `text`.
#[track_caller]
pub(crate) fn expect(scenario: &str, script: &str, overrides: &[&str], verdict: &str, text: &str) {
    let summary = sweep_source(&source(scenario, script, overrides));
    let summary = summary.unwrap_or_else(|errors| panic!("{errors}"));
    assert!(verdict != "passed" || summary.warnings().is_empty(), "{:?}", summary.warnings());
    let found = summary.verdict();
    assert_eq!(found.kind().name(), verdict, "{script}: {found:?}");
    assert!(format!("{found:?}").contains(text), "{script}: {found:?}");
}

#[test]
#[ignore = "needs ptrace"]
fn without_a_client_all_leaves_out_the_properties_of_workloads() {
    for always in ["expect.always=all", "expect.always=[all, not echoes]"] {
        let summary = sweep_source(&source(PROGRAM, "echo right; sleep 1000", &[always]));
        let summary = summary.expect("the scenario is valid");
        assert_eq!(summary.expectations.always, ["stays_up", "assertions"]);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_ending_waits_for_a_program_to_finish() {
    for (rest, verdict, text) in [
        ("sleep 1000", "passed", ""),
        ("sleep 20; echo right; sleep 1000", "passed", ""),
        ("exec sleep infinity", "passed", ""),
        ("exec sleep 1000d", "passed", ""),
        ("sleep 1000; echo wrong", "failed", "assertions"),
        ("sleep 1; printf wrong; exec sleep infinity", "failed", "assertions"),
        ("sleep 1000; kill -SEGV $$", "failed", "stays_up"),
        ("sleep 1000; exit 1", "inconclusive", "it exited with code 1"),
        (POLL, "inconclusive", "may have hung"),
        ("until [ -e never ]; do sleep 600; done", "inconclusive", "may have hung"),
        ("while true; do echo waiting; sleep 1; done", "inconclusive", "may have hung"),
        ("mkfifo $$; read line <$$", "inconclusive", "may have hung"),
        ("sleep infinity; echo wrong", "inconclusive", "may have hung"),
        (&format!("({POLL}) & sleep 5"), "inconclusive", "before its children"),
    ] {
        expect(PROGRAM, &format!("echo up; {rest}"), &[], verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn only_an_explicit_setting_excuses_a_program_that_may_have_hung() {
    for setting in ["run.ending.enabled=false", "expect.evidence=optional"] {
        expect(PROGRAM, &format!("echo up; {POLL}"), &[setting], "passed", "");
    }
    let script = format!("echo up; [ $NODE = n0 ] || {POLL}; sleep 5");
    for (ignore, verdict) in [("n1", "passed"), ("n0", "inconclusive")] {
        let ignore = format!("run.ending.ignore=[{ignore}]");
        expect(PROGRAM, &script, &[TWO_NODES[0], TWO_NODES[1], &ignore], verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn an_endless_program_must_repeat_its_progress_line() {
    let progress = &["config.progress=^round"];
    expect(PROGRAM, "while true; do echo round; sleep 0.5; done", progress, "passed", "");
    expect(PROGRAM, "while true; do echo round; sleep 600; done", progress, "passed", "");
    let slow = "while true; do echo round; for n in $(seq 150); do sleep 0.2; done; done";
    expect(PROGRAM, slow, &[progress[0], "run.for=35s"], "passed", "");
    for rest in [POLL, "exec sleep infinity", "while true; do echo waiting; sleep 1; done"] {
        expect(PROGRAM, &format!("echo round; {rest}"), progress, "failed", "still_works");
    }
    let both = &[progress[0], "config.done=finished"];
    expect(PROGRAM, "echo round; sleep 1; echo finished", both, "passed", "");
    expect(PROGRAM, "while true; do echo round; sleep 1; done", both, "failed", "still_works");
    for (scenario, setting, error) in [
        (PROGRAM, "config.progress=x*", "matches an empty line"),
        (CRASH_TEST, "config.strace=false", "does not apply to a crash test"),
    ] {
        let errors =
            sweep_source(&source(scenario, "true", &[progress[0], setting])).err().unwrap();
        assert!(errors.to_string().contains(error), "{errors}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn an_earlier_assertion_does_not_excuse_a_hang() {
    let sdk = &["config.antithesis=true"];
    expect(PROGRAM, &format!("{ASSERT}; sleep 1000"), sdk, "passed", "");
    expect(PROGRAM, &format!("while true; do {ASSERT}; sleep 1; done"), sdk, "passed", "");
    expect(PROGRAM, &format!("{ASSERT}; {POLL}"), sdk, "inconclusive", "may have hung");
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_server_needs_another_program_to_show_that_it_works() {
    let listen =
        "exec perl -MSocket -e 'socket S, AF_INET, SOCK_STREAM, 0; listen S, 1; sleep 1 while 1'";
    expect(PROGRAM, &format!("echo up; {listen}"), &[], "inconclusive", "the server on n0");
    let connect = r#"perl -MSocket -e 'socket S, AF_INET, SOCK_STREAM, 0; connect S, pack_sockaddr_in(80, inet_aton("10.0.0.1"))'"#;
    for (driver, verdict, text) in [
        (&*format!("sleep 1; {connect}; sleep 20"), "passed", ""),
        (&format!("sleep 1; {connect}; {POLL}"), "inconclusive", "the program on n1 may have hung"),
        ("exec sleep infinity", "inconclusive", "the server on n0"),
    ] {
        let script = format!("echo up; [ $NODE = n1 ] || {listen}; {driver}");
        expect(PROGRAM, &script, &TWO_NODES, verdict, text);
    }
    let script =
        format!("echo up; [ $NODE = n1 ] || {listen}; sleep 1; {connect}; exec sleep infinity");
    for (at, verdict, text) in [
        ("500ms, until: 600ms", "passed", ""),
        ("1500ms, until: 1600ms", "inconclusive", "before the first fault"),
    ] {
        let crash = format!("faults=[{{ crash: n0, at: {at} }}]");
        expect(PROGRAM, &script, &[TWO_NODES[0], TWO_NODES[1], &crash], verdict, text);
    }
    // After its `done` line, a program may be hanging in its shutdown, however well it has served others.
    let done = [TWO_NODES[0], TWO_NODES[1], "config.done=up"];
    let script = format!("echo up; [ $NODE = n1 ] || {listen}; sleep 1; {connect}");
    expect(PROGRAM, &script, &done, "inconclusive", "after its `done` line");
}

#[test]
#[ignore = "needs ptrace"]
fn a_restart_does_not_make_up_for_a_failure() {
    let script =
        "echo up; [ -e tried ] || { sleep 0.5; touch tried; exit 1; }; echo finished; sleep 1000";
    for setting in ["config.done=finished", "config.ready=up"] {
        let overrides = [setting, "expect.always=[assertions]"];
        expect(PROGRAM, script, &overrides, "inconclusive", "list `stays_up`");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_preset_needs_no_clients() {
    let swarm = ["swarm=all", "run={ seeds: 0..4 }", "config.done=finished"];
    expect(PROGRAM, "echo finished; sleep 1000", &swarm, "passed", "");
    // Some runs of the preset are shorter than this, and others restart the program just before their end.
    let long = ["swarm=all", "run={ seeds: 0..8, calm: 1min }", "config.done=finished"];
    expect(PROGRAM, "sleep 45; echo finished", &long, "passed", "");
    expect(PROGRAM, POLL, &swarm, "failed", "still_works");
}

#[test]
#[ignore = "needs ptrace"]
fn a_restarted_program_must_finish_again() {
    let script = format!("echo up; [ ! -e again ] || {POLL}; echo finished; sleep 1000");
    let restart = [
        "config.done=finished",
        "config.actions={ bounce: { restart: 100ms, run: touch again } }",
        "script=[{ at: 1s, through: n0, do: bounce }]",
    ];
    expect(PROGRAM, &script, &restart[..2], "passed", "");
    expect(PROGRAM, &script, &restart, "failed", "still_works");
}

#[test]
#[ignore = "needs ptrace"]
fn one_line_after_a_late_restart_does_not_show_that_a_program_works() {
    let rounds = "while true; do echo round; sleep 1; done";
    for crash in ["{ crash: n0, at: 5s }", "{ crash: n0, at: 8s, until: 9500ms }"] {
        let overrides = ["config.progress=round", "run.for=10s", &format!("faults=[{crash}]")];
        for (recovered, verdict) in [(rounds, "passed"), (POLL, "failed")] {
            let script = format!(
                "[ ! -e again ] || {{ sleep 1; echo round; {recovered}; }}; touch again; sync; {rounds}"
            );
            expect(PROGRAM, &script, &overrides, verdict, "");
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_program_that_gives_up_on_its_disk_in_every_run_does_not_pass() {
    let work = "touch dirty; for n in 1 2 3; do echo $n >file; sync file || exit 1; sleep 1; done";
    let overrides = [
        "config.done=finished",
        "run.for=9s",
        "faults=[{ disk_fails: n0, at: 500ms, until: 1500ms }]",
    ];
    for (recovery, verdict, text) in [("true", "passed", ""), ("exit 1", "inconclusive", "gave up")]
    {
        let script = format!("[ ! -e dirty ] || {recovery}; {work}; echo finished");
        let summary = sweep_source(&source(PROGRAM, &script, &overrides)).unwrap();
        let found = summary.verdict();
        assert_eq!(found.kind().name(), verdict, "{found:?}");
        assert!(format!("{found:?}").contains(text), "{found:?}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_installation_does_not_hide_what_a_program_reports() {
    let first = "[ -e again ] || { : >again; echo wrong; }";
    expect(PROGRAM, &format!("{first}; echo up; sleep 9"), &[], "failed", "assertions");
    // Before its `ready` line, a program is only starting, unless it has a line that shows its work.
    let (script, ready) =
        (format!("{first}; echo up; while sleep 1; do echo round; done"), "config.ready=up");
    expect(PROGRAM, &format!("{first}; echo up; sleep 9"), &[ready], "passed", "");
    expect(PROGRAM, &script, &[ready, "config.progress=round"], "failed", "assertions");
}

#[test]
#[ignore = "needs ptrace"]
fn a_crash_test_loses_neither_a_crashed_child_nor_an_assertion() {
    expect(CRASH_TEST, "echo 1; sh -c 'kill -SEGV $$'; true", &[], "inconclusive", "SIGSEGV");
    expect(CRASH_TEST, &format!("echo 1; {ASSERT}"), &[], "inconclusive", "config.antithesis");
}

#[test]
#[ignore = "needs ptrace"]
fn a_check_is_not_blamed_for_a_fault_during_it() {
    let crash = "{ crash: n0, at: 1s, until: 2s }";
    let pause = format!("faults=[{crash}, {{ pause: n0, at: 2500ms, until: 40s }}]");
    for (check, verdict) in [("sleep 1", "passed"), ("sleep 100", "failed")] {
        let check = format!("config.check=sh -c 'sleep 1; {check}'");
        expect(CRASH_TEST, "echo 1", &[&pause, "run.for=80s", &check], verdict, "");
    }
    let fails = format!("faults=[{crash}, {{ disk_fails: n0, at: 1500ms, until: 2500ms }}]");
    for (check, verdict) in [("echo 1 >marker; sync marker", "inconclusive"), ("false", "failed")] {
        expect(
            CRASH_TEST,
            "echo 1",
            &[&fails, &format!("config.check=sh -c '{check}'")],
            verdict,
            "",
        );
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_verdict_names_a_node_whose_check_never_ran() {
    for (crashed, warnings) in [("n0", 1), ("'n0,n1'", 0)] {
        let faults = format!("faults=[{{ crash: {crashed}, at: 1s, until: 2s }}]");
        let summary =
            sweep_source(&source(CRASH_TEST, "echo 1", &[TWO_NODES[0], &faults])).unwrap();
        assert_eq!(summary.warnings().len(), warnings);
        assert!(summary.warnings().iter().all(|it| it.contains("the `check` on n1 never ran")));
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_line_is_matched_as_its_own_stream_wrote_it() {
    let anchored = ["config.done=^finished", "config.forbid=['^wrong$']"];
    expect(
        PROGRAM,
        "printf checking; echo wrong >&2; echo; echo finished",
        &anchored,
        "failed",
        "",
    );
    expect(PROGRAM, "printf . >&2; echo finished", &anchored, "passed", "");
    expect(PROGRAM, r"printf 'working\rwrong\n'; echo finished", &anchored, "failed", "");
    let running = format!("echo finished; printf wrong; {POLL}");
    expect(PROGRAM, &running, &anchored[..1], "failed", "assertions");
    let restart = [
        "config.actions={ bounce: { restart: 100ms } }",
        "script=[{ at: 1s, through: n0, do: bounce }]",
    ];
    let script = "printf wrong; sleep 2; echo ' answers: 0'; echo finished";
    expect(PROGRAM, script, &[anchored, restart].concat(), "inconclusive", "completed the line");
}

#[test]
#[ignore = "needs ptrace"]
fn an_action_may_be_slow_or_restart_a_program_that_has_finished() {
    let script = "echo x >>n; [ $(wc -l <n) = 1 ] || echo $WORD; echo finished";
    for (action, word, verdict) in [
        ("run: sleep 3", "wrong", "passed"),
        ("restart: 1s", "right", "passed"),
        ("restart: 1s", "wrong", "failed"),
    ] {
        let overrides = [
            "config.done=finished",
            "run.for=5s",
            "script=[{ at: 1s, through: n0, do: go }]",
            &format!("config.actions={{ go: {{ {action} }} }}"),
            &format!("config.env.WORD={word}"),
        ];
        expect(PROGRAM, script, &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_program_whose_node_has_left_need_not_finish() {
    for (nodes, verdict) in [("n1", "passed"), ("'n0,n1'", "inconclusive")] {
        let leave = format!("faults=[{{ leave: {nodes}, at: 1s }}]");
        let overrides = [TWO_NODES[0], "config.done=finished", &leave];
        expect(PROGRAM, "sleep 3; echo finished", &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_program_can_still_fail_after_its_done_line() {
    for (rest, verdict, text) in [
        ("sleep 1", "passed", ""),
        (POLL, "inconclusive", "after its `done` line"),
        (&format!("({POLL}) & sleep 5"), "inconclusive", "before its children"),
        ("(sleep 1.1; false) & sleep 1", "inconclusive", "before its children"),
        ("flock lock flock lock true", "inconclusive", "after its `done` line"),
        ("sleep infinity & flock lock flock lock true", "inconclusive", "after its `done` line"),
        ("mkfifo pipe; cat pipe", "inconclusive", "after its `done` line"),
        ("flock lock sleep infinity", "inconclusive", "after its `done` line"),
        ("sleep infinity; true", "passed", ""),
        ("sleep infinity | cat | cat", "passed", ""),
        ("sleep 1; exit 1", "failed", "stays_up"),
        ("sleep 600; echo wrong", "failed", "assertions"),
    ] {
        let script = format!("sleep 3; echo finished; {rest}");
        expect(PROGRAM, &script, &["config.done=finished"], verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn only_later_progress_excuses_a_program_that_continues_after_its_done_line() {
    let keys = ["config.done=finished", "config.progress=round"];
    for (rest, verdict) in
        [("while sleep 1; do echo round; done", "passed"), (POLL, "inconclusive")]
    {
        let script = format!("sleep 3; echo round; echo finished; {rest}");
        expect(PROGRAM, &script, &keys, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn neither_a_schedule_nor_a_stopped_clock_excuses_a_hang() {
    let schedule = ["schedule=[{ sync: n0#1, is: 1ms }]", "expect.schedule=optional"];
    expect(PROGRAM, "echo up; sync; sleep 5", &schedule, "passed", "");
    expect(PROGRAM, &format!("echo up; sync; {POLL}"), &schedule, "inconclusive", "may have hung");
    expect(PROGRAM, "sleep 5", &schedule, "inconclusive", "logged no line");
    expect(PROGRAM, "sync; sleep 5", &schedule, "inconclusive", "logged no line");
    let sdk =
        [schedule[0], schedule[1], "config.antithesis=true", "config.optional_assertions=[m]"];
    let declare = ASSERT.replace(r#"\"hit\":true"#, r#"\"hit\":false"#);
    expect(PROGRAM, &format!("{ASSERT}; sync; sleep 5"), &sdk, "passed", "");
    expect(PROGRAM, &format!("{declare}; sync; sleep 5"), &sdk, "inconclusive", "no assertion");
    let stop = ["faults=[{ clock_stops: n0, at: 1s }]"];
    expect(PROGRAM, "echo up; sleep 5", &stop, "inconclusive", "its clock is still stopped");
}

#[test]
#[ignore = "needs ptrace"]
fn a_scripted_action_excuses_neither_a_hang_nor_idleness() {
    let action = "config.actions={ go: { run: 'true' } }";
    let on_node =
        [action, "script=[{ at: 1s, through: n0, do: go }]", "schedule=[{ sync: n0#1, is: 1ms }]"];
    let by_client = [action, "script=[{ at: 1s, by: c1, do: go }]", "clients={ count: 1 }"];
    for settings in [&on_node, &by_client] {
        expect(PROGRAM, "echo up; sync; sleep 5", settings, "passed", "");
        expect(
            PROGRAM,
            &format!("echo up; sync; {POLL}"),
            settings,
            "inconclusive",
            "may have hung",
        );
        expect(PROGRAM, "sync; sleep 5", settings, "inconclusive", "logged no line");
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_forbidden_line_does_not_stay_in_a_buffer() {
    // `sed` prints with stdio, and then waits for more input. The output must still not count as a terminal.
    let script = "echo up; [ ! -t 1 ] || exit 1; (sleep 1; echo $WORD; sleep 1000d) | sed -n p";
    expect(PROGRAM, script, &["config.env.WORD=wrong"], "failed", "assertions");
    // A program that asks by itself still sees the pipe.
    let piped = format!("perl -e '-p STDOUT or print STDERR qq(wrong\\n)' | cat; {script} | cat");
    expect(
        PROGRAM,
        &piped,
        &["config.env.WORD=wrong", "config.done=finished"],
        "failed",
        "assertions",
    );
    expect(PROGRAM, &piped, &["config.env.WORD=right", "config.done=right"], "passed", "");
    for rest in ["printf wrong", "printf wrong >&2; exec sleep infinity"] {
        expect(CRASH_TEST, &format!("echo 1; {rest}"), &["config.forbid=[wrong]"], "failed", "");
    }
    expect(PROGRAM, script, &["config.env.WORD=right", "config.done=right"], "passed", "");
}

#[test]
#[ignore = "needs ptrace"]
fn a_workload_that_hangs_in_a_run_without_a_crash_prevents_a_pass() {
    let sometimes = [
        "faults=[{ crash: it, when: { reached: printed, chance: 50%, times: 1 }, lasting: 1s }]",
        "run.seeds=0..8",
    ];
    expect(CRASH_TEST, "echo 1; while sleep 1; do echo 2; done", &sometimes, "passed", "");
    expect(CRASH_TEST, &format!("echo 1; {POLL}"), &sometimes, "inconclusive", "may have hung");
    let with_done = ["faults=[]", "config.done=finished", "expect.always=[assertions, stays_up]"];
    expect(CRASH_TEST, &format!("echo 1; {POLL}"), &with_done, "failed", "still_works");
}

#[test]
#[ignore = "needs ptrace"]
fn a_check_that_reads_an_empty_input_has_verified_nothing() {
    expect(CRASH_TEST, "echo 1 >file", &[], "inconclusive", "flush its standard output");
    expect(CRASH_TEST, "echo 1 >file; sync", &["config.check=grep -q 1 file"], "passed", "");
}

#[test]
#[ignore = "needs ptrace"]
fn slashes_around_a_forbidden_pattern_hide_no_line() {
    for (pattern, line, verdict) in [
        ("/wrong/", "right", "passed"),
        ("/wrong/", "wrong", "inconclusive"),
        ("/^wrong$/i", "WRONG", "inconclusive"),
        ("/wrong/", "/wrong/path", "failed"),
        (r"\/wrong/", "wrong", "passed"),
        (r"\/wrong/", "/wrong/path", "failed"),
        ("/wrong/path", "wrong", "passed"),
    ] {
        let overrides = [&*format!("config.forbid=['{pattern}']"), "config.done=finished"];
        expect(PROGRAM, &format!("echo {line}; echo finished"), &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_check_is_not_blamed_for_a_slow_disk_or_a_partition() {
    let faults = |other| {
        format!("faults=[{{ crash: n0, at: 1s, until: 2s }}, {{ {other}, at: 1s, until: 40s }}]")
    };
    let slow = faults("disk_slow: n0, fsync: 20s");
    for (rest, verdict) in [("sleep 1", "passed"), (POLL, "failed")] {
        let check = format!("config.check=sh -c 'for n in 1 2; do date >f; sync f; done; {rest}'");
        expect(CRASH_TEST, "echo 1", &[&slow, &check, "run.for=90s"], verdict, "");
    }
    let partition = faults("partition: n0|n1");
    for (rest, verdict) in [("true", "passed"), (POLL, "inconclusive")] {
        let nodes = format!(
            "nodes=[{{ name: n0, config: {{ workload: echo 1, check: \"bash -c 'true </dev/tcp/10.0.0.2/9; {rest}'\" }} }}, \
             {{ name: n1, config: {{ command: sleep infinity }} }}]"
        );
        let overrides = ["config={}", &nodes, &partition, "run.for=90s"];
        expect(CRASH_TEST, "", &overrides, verdict, "");
        let without_ending = [&overrides[..], &["run.ending.enabled=false"]].concat();
        let text = if rest == POLL { "did not end in time" } else { "" };
        expect(CRASH_TEST, "", &without_ending, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_grace_of_a_restart_begins_after_the_pause_of_an_action() {
    let overrides = [
        "config.done=finished",
        "run.for=10s",
        "config.actions={ bounce: { restart: 1s }, freeze: { pause: 5s } }",
        "script=[{ at: 500ms, through: n0, do: freeze }, { at: 1s, through: n0, do: bounce }]",
    ];
    let work = "for n in $(seq 9); do sleep 0.9; done; echo finished";
    expect(PROGRAM, &format!("trap 'exit 0' TERM; {work}"), &overrides, "passed", "");
    expect(PROGRAM, &format!("trap '' TERM; {work}"), &overrides, "inconclusive", "killed it");
}

#[test]
#[ignore = "needs ptrace"]
fn the_ending_makes_up_for_a_pause() {
    let fault = &["faults=[{ pause: n0, at: 500ms, until: 6s }]"][..];
    let action = &[
        "config.actions={ freeze: { pause: 5500ms } }",
        "script=[{ at: 500ms, through: n0, do: freeze }]",
    ];
    for pause in [fault, action] {
        for (word, verdict) in [("right", "passed"), ("wrong", "failed")] {
            let script =
                format!("while sleep 1; do echo round; [ $((n += 1)) != 5 ] || echo {word}; done");
            expect(
                PROGRAM,
                &script,
                &[pause, &["config.progress=round", "run.for=7s"]].concat(),
                verdict,
                "",
            );
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_disk_error_only_excuses_giving_up() {
    let full = "{ disk_full: n0, at: 500ms, until: 1500ms }";
    for (scenario, faults) in [
        (PROGRAM, format!("faults=[{full}]")),
        (CRASH_TEST, format!("faults=[{full}, {{ crash: n0, at: 6s, until: 7s }}]")),
    ] {
        for (reaction, reason) in [
            ("sleep 1; exit 1", None),
            ("kill -ABRT $$", None),
            ("kill -SEGV $$", Some("crashed after an error of its disk")),
            ("sleep 3; exit 1", Some("failed long after")),
        ] {
            let script =
                format!("echo 1; sleep 1; seq 9999 >f || {{ {reaction}; }}; echo finished");
            let overrides = [&*faults, "config.done=finished", "run.for=9s"];
            let found = sweep_source(&source(scenario, &script, &overrides)).unwrap().verdict();
            assert_eq!(
                found.kind().name(),
                reason.map_or("passed", |_| "inconclusive"),
                "{script}: {found:?}"
            );
            assert!(format!("{found:?}").contains(reason.unwrap_or("")), "{found:?}");
        }
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_port_does_not_excuse_a_program_that_has_stopped_asserting() {
    let listen = "(perl -MIO::Socket -e '$s = IO::Socket::INET->new(Listen => 9); sleep' &)";
    let send = "bash -c 'echo >/dev/udp/10.0.0.3/9'";
    let settings = [
        "nodes=[n0, n1, { name: n2, config: { command: sleep infinity } }]",
        TWO_NODES[1],
        "config.antithesis=true",
    ];
    let peers = format!("{listen}; {send}");
    let unused_port = format!("[ $NODE = n1 ] || {listen}; {send}");
    for start in [peers, unused_port] {
        for (rest, verdict, text) in [("true", "passed", ""), (POLL, "inconclusive", "on n0")] {
            let script =
                format!("{start}; while sleep 1; do {ASSERT}; [ $NODE = n1 ] || {rest}; done");
            expect(PROGRAM, &script, &settings, verdict, text);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_workload_that_sleeps_forever_needs_a_done_line() {
    let script = "echo saved; exec sleep infinity";
    expect(CRASH_TEST, script, &[], "inconclusive", "may have hung");
    expect(CRASH_TEST, script, &["config.done=saved"], "passed", "");
}

#[test]
#[ignore = "needs ptrace"]
fn a_program_that_starts_in_the_ending_is_still_tested() {
    for (rest, verdict) in [("true", "passed"), ("echo wrong", "failed"), ("sleep 9d", "failed")] {
        let script = format!("echo up; sleep 3; while echo round; do sleep 1; {rest}; done");
        expect(PROGRAM, &script, &["config.progress=round"], verdict, "");
        let restarted = format!(
            "echo up; sleep 0.5; mkdir once && while echo round; do sleep 0.1; done; {script}"
        );
        let kill = "faults=[{ kill: n0, at: 1s, until: 1500ms }]";
        expect(
            PROGRAM,
            &restarted,
            &["config.progress=round", "config.ready=up", kill],
            verdict,
            "",
        );
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_lone_thread_may_yield_often_or_wait_in_that_way() {
    for condition in ["for 1..10000", "until time > $^T + 3"] {
        let script = format!("perl -e 'syscall 24 {condition}'; echo finished");
        expect(PROGRAM, &script, &["config.done=finished"], "passed", "");
    }
}
