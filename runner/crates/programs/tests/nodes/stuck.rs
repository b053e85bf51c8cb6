//! Tests that deadlocks and crashed child processes are reported, and that similar correct behaviour is not.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::sync::LazyLock;

use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

use crate::compilers::compile;
use crate::{sweep_source, violation};

static PROGRAM: LazyLock<String> = LazyLock::new(|| compile("cc -pthread", "stuck.c"));

fn sweep(protocol: &str, config: &str, property: &str) -> SweepSummary {
    let text = format!(
        "protocol: {protocol}\nnodes: [n0]\nconfig: {{ {config} }}\n\
         script: [{{ at: 1100ms, through: n0, do: generate }}, {{ at: 1200ms, through: n0, do: generate }}]\n\
         run: {{ for: 6s, seeds: 0..1 }}\nexpect: {{ always: [{property}] }}"
    );
    sweep_source(&ScenarioSource::new("test.yaml", text))
        .unwrap_or_else(|errors| panic!("{errors}"))
}

fn program(mode: &str) -> SweepSummary {
    sweep("maelstrom", &format!("program: '{}', args: [{mode}]", *PROGRAM), "no_panic")
}

fn server(mode: &str) -> SweepSummary {
    sweep("linux", &format!("command: \"'{0}' {mode} serve\", client: '{0}'", *PROGRAM), "stays_up")
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_wait_is_a_deadlock_only_if_nothing_can_end_it() {
    for sweep in [program, server] {
        for mode in ["waits", "child-waits"] {
            let found = violation(&sweep(mode));
            assert!(found.contains("it deadlocked"), "{mode}: {found}");
        }
        for mode in ["timeout", "alarm"] {
            assert_eq!(sweep(mode).verdict().kind().name(), "passed", "{mode}");
        }
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_crashed_child_of_a_server_violates_stays_up() {
    let found = violation(&server("child-faults"));
    assert!(
        found.starts_with("stays_up") && found.contains("crashed: it was killed by SIGSEGV"),
        "{found}"
    );
    assert_eq!(server("child-is-terminated").verdict().kind().name(), "passed");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_verdict_lists_declined_calls_and_crashed_children() {
    let declined = "declined `socket` with AF_KEY (EAFNOSUPPORT)";
    for sweep in [program, server] {
        assert!(sweep("child-faults").warnings().concat().contains("SIGSEGV"));
        let summary = sweep("probes");
        assert_eq!(summary.verdict().kind().name(), "passed");
        assert!(summary.warnings().concat().contains(declined));
        let verdict = crate::described_verdict(&sweep("gives-up"));
        assert!(verdict.starts_with("inconclusive") && verdict.contains(declined), "{verdict}");
    }
}

/// Returns the verdict for one node without clients, which crashes once.
fn verdict_alone(config: &str) -> &'static str {
    let text = format!(
        "protocol: linux\nnodes: [n0]\nconfig: {{ {config} }}\ndisk: {{ lose_unsynced: 100% }}\n\
         faults: [{{ crash: n0, at: 1s, until: 2s }}]\n\
         run: {{ for: 5s, seeds: 0..1 }}\nexpect: {{ always: [assertions, stays_up] }}"
    );
    let summary = sweep_source(&ScenarioSource::new("test.yaml", text));
    summary.unwrap_or_else(|errors| panic!("{errors}")).verdict().kind().name()
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_stuck_program_does_not_pass_for_lack_of_a_request() {
    let kinds =
        ["done: finished, command", "forbid: [wrong], command", "check: /bin/true, workload"];
    for (mode, verdicts) in [
        ("finishes", ["passed", "passed", "inconclusive"]),
        ("finishes-and-joins", ["failed", "failed", "failed"]),
        ("finishes-and-waits", ["inconclusive", "inconclusive", "inconclusive"]),
        ("finishes-and-parks", ["inconclusive", "inconclusive", "inconclusive"]),
        ("joins-until-signal", ["inconclusive", "inconclusive", "inconclusive"]),
        ("joins", ["failed", "failed", "failed"]),
        ("waits", ["failed", "inconclusive", "inconclusive"]),
        ("sleeps", ["failed", "inconclusive", "inconclusive"]),
        ("parks", ["failed", "inconclusive", "inconclusive"]),
        ("spins", ["failed", "inconclusive", "inconclusive"]),
        ("polls", ["failed", "inconclusive", "inconclusive"]),
        ("misses-a-signal", ["failed", "inconclusive", "inconclusive"]),
        ("is-silent", ["failed", "inconclusive", "inconclusive"]),
    ] {
        let found =
            kinds.map(|keys| verdict_alone(&format!("{keys}: \"'{}' {mode} alone\"", *PROGRAM)));
        assert_eq!(found, verdicts, "{mode}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_crash_does_not_hide_a_deadlock_after_the_done_line() {
    for (first, verdict) in [("finishes", "passed"), ("joins-until-signal", "inconclusive")] {
        let script = format!(
            "[ -e again ] && exec $0 finishes alone; touch again; sync; exec $0 {first} alone"
        );
        let config =
            format!("done: finished, command: \"sh -c '{script}' {0}\", image: ['{0}']", *PROGRAM);
        assert_eq!(verdict_alone(&config), verdict, "{first}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_signal_from_an_action_may_end_a_wait_after_the_done_line() {
    for (signal, verdict) in [("TERM", "passed"), ("0", "inconclusive")] {
        let text = format!(
            "protocol: linux\nnodes: [n0]\nconfig:\n  done: finished\n  image: ['{0}']\n  \
             command: sh -c 'echo $$ >pid; exec $0 ends-on-signal alone' '{0}'\n  \
             actions: {{ wake: {{ run: kill -{signal} $(cat pid) }} }}\n\
             script: [{{ at: 1s, through: n0, do: wake }}]\n\
             run: {{ for: 3s, seeds: 0..1 }}\nexpect: {{ always: [stays_up] }}",
            *PROGRAM
        );
        let found = sweep_source(&ScenarioSource::new("test.yaml", text)).unwrap().verdict();
        assert_eq!(found.kind().name(), verdict, "{found:?}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_pipe_does_not_hide_a_deadlock() {
    for (mode, verdict) in [("finishes", "passed"), ("finishes-and-joins", "failed")] {
        let command = format!("sh -c '\\\"$0\\\" {mode} alone | tee log' '{}'", *PROGRAM);
        let config = format!("done: finished, command: \"{command}\", image: ['{}']", *PROGRAM);
        assert_eq!(verdict_alone(&config), verdict, "{mode}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn the_work_of_a_prepare_script_is_never_lost() {
    for (script, verdict) in [
        ("trap true EXIT; echo finished >file", "passed"),
        ("(sleep 0.1; echo finished >file) & true & wait $!", "inconclusive"),
        ("true", "failed"),
    ] {
        let config =
            format!("prepare: '{script}', command: sh -c 'cat file; sleep 99', done: finished");
        assert_eq!(verdict_alone(&config), verdict, "{script}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_server_that_only_starts_in_the_ending_does_not_pass() {
    for (delay, verdict) in [(1, "passed"), (6, "inconclusive")] {
        let text = format!(
            "protocol: linux\nnodes: [n0]\nconfig: {{ command: sh -c 'echo up; sleep 99', prepare: sleep {delay}, forbid: [wrong] }}\n\
             run: {{ for: 5s, seeds: 0..1 }}\nexpect: {{ always: [stays_up] }}"
        );
        let found = sweep_source(&ScenarioSource::new("test.yaml", text)).unwrap().verdict();
        assert_eq!(found.kind().name(), verdict, "{found:?}");
    }
}
