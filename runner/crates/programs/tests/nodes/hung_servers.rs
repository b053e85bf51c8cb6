//! Tests that a server with clients or test commands cannot pass after it has hung, even if a restart cures that.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use crate::completion::{PROGRAM, TWO_NODES, expect, source};
use crate::control_runs::{ACTION, CRASH, KILL, RESTART};
use crate::sweep_source;

pub(crate) const CLIENT: &str =
    concat!("config.client=", env!("CARGO_MANIFEST_DIR"), "/tests/nodes/agreeing_client.sh");

pub(crate) const PING: &str = "config.operations=[ping]";
pub(crate) const READY: &str = "config.ready=up";

/// Each request waits until the server has read it from a FIFO.
const THROUGH_FIFO: &str = "config.env.ON_REQUEST=echo >/tmp/requests";
pub(crate) const LOAD: &str = "clients={ count: 1, think: 500ms, timeout: 1s, mix: { ping: 1 } }";
const CLIENTS: &[&str] = &[CLIENT, THROUGH_FIFO, PING, READY, LOAD, "run.for=5s"];

/// The two ways in which a script names its client, each with the setting that it needs.
const SENDERS: [(&str, &str); 2] =
    [("through: n0", "clients=~"), ("by: c1", "clients={ count: 1 }")];

/// Makes the client report the error in the variable `code`.
pub(crate) const ERROR: &str = r#"printf '{"dest":"%s","body":{"type":"error","code":%s,"in_reply_to":%s}}\n' $(field src) $code $(field msg_id)"#;

fn server(on_request: &str) -> String {
    format!(
        "[ -p /tmp/requests ] || mkfifo /tmp/requests; echo up; while cat /tmp/requests; do {on_request}; done"
    )
}

#[test]
#[ignore = "needs ptrace"]
fn a_server_may_only_log_progress_when_it_gets_a_request() {
    for faults in ["faults=[]", CRASH] {
        let overrides = [CLIENTS, &["config.progress=served", faults]].concat();
        expect(PROGRAM, &server("echo served"), &overrides, "passed", "");
        expect(PROGRAM, &server("true"), &overrides, "inconclusive", "matches `progress`");
    }
}

/// Returns a server whose first start executes `command` after it has served `count` requests.
fn server_that_once(count: u32, command: &str) -> String {
    server(&format!("if [ $((n += 1)) = {count} ] && mkdir once; then sync; {command}; fi"))
}

#[test]
#[ignore = "needs ptrace"]
fn no_kind_of_interruption_hides_a_hang() {
    for fault in [&[KILL][..], &[CRASH], &[ACTION, RESTART], &[KILL, "clients.timeout=4s"]] {
        let overrides = [CLIENTS, fault].concat();
        expect(PROGRAM, &server_that_once(4, "sleep 2"), &overrides, "passed", "");
        expect(
            PROGRAM,
            &server_that_once(4, "sleep 9d"),
            &overrides,
            "inconclusive",
            "in a control run",
        );
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_control_run_finds_what_no_request_has_shown() {
    let overrides = [
        CLIENTS,
        &[
            "config.points={ busy: busy }",
            "faults=[{ kill: n0, when: { reached: busy, after: 100ms }, lasting: 1s }]",
        ],
    ]
    .concat();
    for (rest, verdict) in [
        ("sleep 1", "passed"),
        ("sleep 9d", "inconclusive"),
        ("sleep 1; echo wrong", "inconclusive"),
    ] {
        expect(
            PROGRAM,
            &server_that_once(4, &format!("echo busy; {rest}")),
            &overrides,
            verdict,
            "",
        );
    }
}

#[test]
#[ignore = "needs ptrace"]
fn consecutive_seeds_examine_the_interruptions_in_turn() {
    let faults =
        "faults=[{ kill: n0, at: 100ms, until: 200ms }, { kill: n0, at: 3500ms, until: 4s }]";
    for (seeds, verdict) in [("0..1", "passed"), ("1..2", "inconclusive"), ("2..4", "inconclusive")]
    {
        let seeds = format!("run.seeds={seeds}");
        let overrides = [CLIENTS, &[faults, &seeds]].concat();
        expect(PROGRAM, &server_that_once(4, "sleep 9d"), &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_control_run_has_the_final_test_command() {
    let tests =
        "config.tests={ eventually_ping: { on: n0, run: timeout 5 sh -c 'echo >/tmp/requests' } }";
    let overrides = [tests, "config.ready=up", "run.for=5s", KILL];
    for (delay, verdict, text) in
        [("3", "passed", ""), ("9d", "inconclusive", "eventually_ping on n0 failed")]
    {
        let hang = format!("echo up; sleep 1; mkdir once && sleep {delay};");
        expect(PROGRAM, &server("true").replace("echo up;", &hang), &overrides, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn an_outage_of_another_node_does_not_excuse_a_hang() {
    let nodes = "nodes=[n0, { name: n1, config: { client: ~ } }]";
    for outage in ["pause: n1, until: 4s", "leave: n1"] {
        let faults =
            format!("faults=[{{ {outage}, at: 100ms }}, {{ kill: n0, at: 2500ms, until: 3s }}]");
        // Each seed has a control run for one of the two faults.
        let overrides = [CLIENTS, &[nodes, &faults, "run.seeds=0..2"]].concat();
        expect(PROGRAM, &server_that_once(4, "sleep 2"), &overrides, "passed", "");
        expect(
            PROGRAM,
            &server_that_once(4, "sleep 9d"),
            &overrides,
            "inconclusive",
            "control run",
        );
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_swarm_without_calm_runs_has_control_runs() {
    let overrides = [
        "config.tests={ eventually_ping: { on: n0, run: timeout 5 bash -c 'cat </dev/tcp/127.0.0.1/80' } }",
        "config.ready=up",
        "swarm={ enable_chance: 100%, faults: { crash: { every: 3s..4s, lasting: 100ms, at_most: any } } }",
        "run={ chaos: 5s, calm: 3s, seeds: 1..2 }",
    ];
    for (first, verdict, text) in
        [("sleep 4", "passed", ""), ("sleep", "inconclusive", "in a control run")]
    {
        let script = format!(
            "echo up; exec perl -MIO::Socket -e '$s = IO::Socket::INET->new(Listen => 9, LocalPort => 80); \
             IO::Socket::INET->new(q(127.0.0.1:80)); sleep 1; mkdir q(once) and !system q(sync) and {first}; $s->accept while 1'"
        );
        expect(PROGRAM, &script, &overrides, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_node_may_reject_a_kind_of_request_but_must_not_let_it_time_out() {
    for (delay, verdict) in [("0", "passed"), ("0.5", "failed")] {
        let client = format!(
            "if [ {{{{ name }}}}$(field type) = n1poke ]; then sleep {delay}; code=13; {ERROR}; continue; fi"
        );
        let settings = [
            &*format!("config.env.ON_REQUEST={}", serde_json::json!(client)),
            CLIENT,
            "nodes=[n0, n1]",
            "config.ready=up",
            "config.operations=[ping, poke]",
            "clients={ count: 2, think: 500ms, timeout: 1s, mix: { ping: 1, poke: 1 } }",
        ];
        expect(PROGRAM, &server("true"), &settings, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_final_command_waits_for_a_stopped_clock() {
    let tests = "config.tests={ eventually_sleep: { on: n0, run: sleep 1 } }";
    for (until, verdict, text) in
        [(", until: 4s", "passed", ""), ("", "inconclusive", "clock is still stopped")]
    {
        let faults = format!(
            "faults=[{{ clock_stops: n0, at: 1s{until} }}, {{ kill: n0, at: 2s, until: 3s }}]"
        );
        expect(
            PROGRAM,
            &server("true"),
            &[tests, "config.ready=up", "run.for=5s", &faults],
            verdict,
            text,
        );
    }
}

#[test]
#[ignore = "needs ptrace and perl"]
fn a_driver_that_is_killed_in_the_ending_prevents_a_pass() {
    let tests = r#"config.tests={ parallel_driver_a: { on: n0, run: sh -c 'mkdir once || exit 0; eval "$ONCE"' }, eventually_b: { on: n0, run: "true" } }"#;
    let waits_on_futex = "perl -e 'syscall 202, $word = pack(q(l), 0), 128, 0, 0'";
    for (once, verdict, text) in [
        ("true", "passed", ""),
        (waits_on_futex, "failed", "assertions"),
        ("sleep 9d", "inconclusive", "kind: Hang"),
    ] {
        let overrides =
            [tests, "config.ready=up", "run.for=6s", &format!("config.env.ONCE={once}")];
        expect(PROGRAM, &server("true"), &overrides, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_final_command_runs_even_if_evidence_is_optional() {
    for (command, verdict) in [("true", "passed"), ("false", "failed")] {
        let tests = format!("config.tests={{ finally_a: '{command}' }}");
        let overrides = [&tests, READY, "expect.evidence=optional"];
        expect(PROGRAM, &server("true"), &overrides, verdict, "");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_damaged_disk_does_not_excuse_the_hangs_of_other_nodes() {
    let damage = [
        "nodes=[n0, n1, n2]",
        "config.env.NODE='{{ name }}'",
        "config.files={ notes: unused }",
        "config.actions={ flip: { damage: notes } }",
        "script=[{ at: 200ms, through: n0, do: flip }]",
        "clients={ count: 3, think: 300ms, timeout: 1s, mix: { ping: 1 } }",
        "run.ending.needs=majority",
    ];
    for (intact, verdict) in [("$NODE", "passed"), ("n0", "failed")] {
        let script = server_that_once(6, &format!("[ $NODE = {intact} ] || sleep 9d"));
        let summary = sweep_source(&source(PROGRAM, &script, &[CLIENTS, &damage].concat()));
        assert_eq!(summary.unwrap().verdict().kind().name(), verdict);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_server_must_respond_to_its_script() {
    for (delay, second, faults, verdict) in [
        ("1", "at: 2s", "[]", "passed"),
        ("9", "at: 8900ms", "[]", "passed"),
        ("9d", "at: 2s", "[]", "inconclusive"),
        ("9d", "at: 1s", "[]", "inconclusive"),
        ("9d", "at: 8900ms", "[]", "inconclusive"),
        ("9d", "at: 2s", "[{ kill: n0, at: 8s, until: 8100ms }]", "inconclusive"),
        ("9d", "at: 2s", "[{ crash: n0, at: 2100ms, until: 3s }]", "inconclusive"),
        ("2", "at: 2s", "[{ crash: n0, at: 2100ms, until: 3s }]", "passed"),
        ("0", "at: 2s", "[{ crash: n0, at: 1500ms }]", "passed"),
        ("9d", "at: 2s, expect: not_ok", "[]", "passed"),
        ("0", "at: 2s", "[{ pause: n0, at: 1500ms, until: 8s }]", "passed"),
    ] {
        for (sender, clients) in SENDERS {
            let ping = format!("{sender}, do: ping 1 1");
            let script = format!("script=[{{ at: 1s, {ping} }}, {{ {second}, {ping} }}]");
            let faults = format!("faults={faults}");
            let settings =
                [CLIENT, THROUGH_FIFO, PING, READY, "run.for=9s", &script, &faults, clients];
            let text = if verdict == "passed" { "" } else { "the script's request" };
            // The first request is `init`.
            let server = server(&format!("[ $((n += 1)) != 2 ] || sleep {delay}"));
            expect(PROGRAM, &server, &settings, verdict, text);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_request_is_repeated_on_the_node_that_received_it() {
    for (sender, clients) in SENDERS {
        let ping = format!("{sender}, do: ping 1 1");
        let script = format!("script=[{{ at: 1s, {ping} }}, {{ at: 2s, {ping} }}]");
        let nodes = "nodes=[{ name: n0, config: { client: ~ } }, n1, n2]";
        let settings = [CLIENT, THROUGH_FIFO, PING, READY, "run.for=9s", &script, nodes, clients];
        for (delay, verdict, text) in
            [("4", "passed", ""), ("9d", "inconclusive", "a request to n1")]
        {
            let server = server(&format!("[ $((n += 1)) != 2 ] || sleep {delay}"));
            expect(PROGRAM, &server, &settings, verdict, text);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_later_action_does_not_hide_a_hang() {
    let server = server("[ $((n += 1)) != 2 ] || until [ -e /tmp/thawed ]; do sleep 1; done");
    // The node's own clock then differs from that of the run.
    let stop = "faults=[{ clock_stops: n0, at: 1500ms, until: 5900ms }]";
    let action = "config.actions={ thaw: { run: touch /tmp/thawed } }";
    for (second, control_runs, verdict, text) in [
        ("at: 2s", "suspected", "inconclusive", "the script's request at 2000.000ms"),
        ("at: 2s", "none", "passed", ""),
        ("at: 2s, expect: not_ok", "suspected", "passed", ""),
    ] {
        let ping = "through: n0, do: ping 1 1";
        let script = format!(
            "script=[{{ at: 1s, {ping} }}, {{ {second}, {ping} }}, {{ at: 6s, through: n0, do: thaw }}]"
        );
        let control_runs = format!("config.control_runs={control_runs}");
        let settings =
            [CLIENT, THROUGH_FIFO, PING, READY, "run.for=9s", &script, action, &control_runs, stop];
        expect(PROGRAM, &server, &settings, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_request_that_is_never_sent_prevents_a_pass() {
    for (sender, clients) in SENDERS {
        let ping = format!("{{ at: 1900ms, {sender}, do: ping 1 1 }}");
        let script =
            format!("script=[{{ at: 1s, {sender}, do: ping 1 1 }}, {ping}, {ping}, {ping}]");
        for (length, verdict, text) in
            [("run.for=2s", "inconclusive", "never sent"), ("run.for=4s", "passed", "")]
        {
            let settings = [CLIENT, THROUGH_FIFO, PING, READY, length, &script, clients];
            expect(PROGRAM, &server("sleep 0.3"), &settings, verdict, text);
            // An ending that has requests of its own does not make up for those of the script.
            if sender.starts_with("by") {
                let settings =
                    [&settings[..], &["run.ending.limit=10s", "clients.mix={ ping: 1 }"]].concat();
                expect(PROGRAM, &server("sleep 0.3"), &settings, verdict, text);
            }
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_simultaneous_action_does_not_excuse_an_ignored_request() {
    for tasks in [["nap", "ping 1 1"], ["ping 1 1", "nap"]] {
        let [first, second] = tasks.map(|task| format!("{{ at: 2s, through: n0, do: {task} }}"));
        let script = format!("script=[{{ at: 1s, through: n0, do: ping 1 1 }}, {first}, {second}]");
        let action = "config.actions={ nap: { run: sleep 0.1 } }";
        let settings = [CLIENT, THROUGH_FIFO, PING, READY, "run.for=19s", &script, action];
        for (delay, verdict, text) in
            [("0", "passed", ""), ("9d", "inconclusive", "the script's request")]
        {
            let server = server(&format!("[ $((n += 1)) != 2 ] || sleep {delay}"));
            expect(PROGRAM, &server, &settings, verdict, text);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_server_must_respond_to_the_script_of_a_reproduction() {
    let script = "script=[{ at: 1s, by: c1, do: ping 1 1 }, { at: 1900ms, by: c1, do: ping 1 1 }]";
    let regression = "regression={ variations: 0 }";
    for origin in [
        &[regression][..],
        &[regression, "run.ending.limit=9s"],
        &[regression, "faults=[{ kill: n0, at: 1950ms }]"],
        &["schedule=[{ message: 'c1 -> n0 request#1', delay: 2ms }]"],
    ] {
        let settings =
            [&[CLIENT, THROUGH_FIFO, PING, READY, "clients={ count: 1 }", script], origin].concat();
        for (delay, verdict, text) in
            [("4", "passed", ""), ("9d", "inconclusive", "the script's request")]
        {
            let server = server(&format!("[ $((n += 1)) != 2 ] || sleep {delay}"));
            expect(PROGRAM, &server, &settings, verdict, text);
        }
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_request_that_reached_no_node_is_repeated() {
    let nodes = "nodes=[n0, { name: n1, config: { env: { SLOW: 'yes' } } }]";
    let crash = "faults=[{ crash: n1, at: 500ms, until: 1500ms }]";
    let script = "script=[{ at: 1s, by: c1, do: ping 1 1 }, { at: 1s, by: c2, do: ping 1 1 }]";
    let settings =
        [CLIENT, THROUGH_FIFO, PING, READY, "clients={ count: 2 }", script, nodes, crash];
    for (delay, verdict, text) in [("1", "passed", ""), ("9d", "inconclusive", "a request to n1")] {
        // The installation also sends requests, and is the first start.
        let server =
            server(&format!("[ -z $SLOW ] || [ $(wc -l <starts) -lt 3 ] || sleep {delay}"));
        expect(PROGRAM, &format!("echo >>starts; sync; {server}"), &settings, verdict, text);
    }
}

/// Returns the setting that makes the client run the command `request` in the background for each `ping`.
fn concurrent_client(request: &str) -> String {
    let client = format!(
        "if [ $(field type) = ping ]; then (if {request}; then agree; else code=13; {ERROR}; fi) & continue; fi"
    );
    format!("config.env.ON_REQUEST={}", serde_json::json!(client))
}

/// Returns a server whose first handler executes `first`. It keeps its last connection open, which must not count as a hang.
fn forking_server(first: &str) -> String {
    format!(
        "exec perl -MIO::Socket -e '$s = IO::Socket::INET->new(Listen => 9, LocalPort => 80); system q(echo up); \
         $SIG{{PIPE}} = q(IGNORE); while ($c = $s->accept) {{ $n++; next if fork; <$c>; if ($n == 1) {{ {first} }} \
         print $c $/; exit }}'"
    )
}

#[test]
#[ignore = "needs ptrace, bash and perl"]
fn a_driver_that_tolerates_a_timeout_does_not_hide_a_hung_handler() {
    let tests = "config.tests={ serial_driver_a: bash -c 'exec 3<>/dev/tcp/127.0.0.1/80; echo >&3; read -t 1 <&3; true' }";
    for (first, verdict, text) in
        [("sleep 9", "passed", ""), ("sleep", "inconclusive", "not closed")]
    {
        let settings = [tests, READY, "config.test_interval=500ms", "run.for=4s"];
        expect(PROGRAM, &forking_server(first), &settings, verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace, bash and perl"]
fn a_successful_repetition_does_not_hide_a_hung_handler() {
    let script =
        "script=[{ at: 1s, through: n0, do: ping 1 1 }, { at: 2s, through: n0, do: ping 1 1 }]";
    for (timeout, symptom, load) in [
        ("0", "still waiting for the result", &[LOAD][..]),
        ("0.5", "not closed", &[LOAD, KILL]),
        ("12", "not closed", &[LOAD, "faults=[{ pause: n0, at: 0s, until: 1ms }]"]),
    ] {
        // Each request has its own connection. The second `ping` shows that the server works.
        let request = format!(
            "timeout {timeout} bash -c 'exec 3<>/dev/tcp/127.0.0.1/80; echo >&3; read <&3'"
        );
        let client = concurrent_client(&request);
        for (first, verdict, text) in [
            ("sleep 9", "passed", ""),
            ("sleep", "inconclusive", symptom),
            ("print $c 1; sleep", "inconclusive", symptom),
        ] {
            let server = forking_server(first);
            for requests in [&[script, "run.for=8s"][..], &[load, &["run.for=4s"]].concat()] {
                let settings = [&[CLIENT, &client, PING, READY], requests].concat();
                expect(PROGRAM, &server, &settings, verdict, text);
            }
        }
    }
}

#[test]
#[ignore = "needs ptrace, bash and perl"]
fn a_client_may_wait_on_a_connection_that_a_crash_has_cut() {
    let request = "bash -c 'exec 3<>/dev/tcp/n0/80; echo >&3; read <&3'";
    let nodes = "nodes=[{ name: n0, config: { client: ~ } }, n1]";
    let settings =
        [CLIENT, &concurrent_client(request), PING, READY, LOAD, nodes, CRASH, "run.for=8s"];
    expect(PROGRAM, &forking_server("sleep 3"), &settings, "passed", "");
}

#[test]
#[ignore = "needs ptrace, bash and perl"]
fn a_node_that_is_restarted_for_a_slow_handler_must_work() {
    let client = concurrent_client("bash -c 'exec 3<>/dev/tcp/127.0.0.1/80; echo >&3; read <&3'");
    let outage = ["faults=[{ crash: n1, at: 1s }]", "run.ending.needs=[n0]", "run.for=4s"];
    let settings = [&[CLIENT, &client, PING, READY, LOAD][..], &TWO_NODES, &outage].concat();
    for (on_restart, verdict, text) in [
        ("true", "passed", ""),
        ("sleep 9d", "inconclusive", "n1 has not logged"),
        ("echo up; sleep 9d", "inconclusive", "n1 did not respond"),
    ] {
        // The installation is the first start.
        let server = format!(
            "echo >>starts; sync; if [ $(wc -l <starts) = 3 ]; then {on_restart}; fi; {}",
            forking_server("sleep 9")
        );
        expect(PROGRAM, &server, &settings, verdict, text);
    }
}
