//! Tests what a table says about a row of a compose project that has failed.

use super::project;

/// A worker that drops its job if it is started for the second time, and says so.
const WORKER: &str = "command: [sh, -c, 'echo starting; if test -e /job; then rm /job; \
    echo dropping job 7315; else : >/job; fi; sync; echo waiting; sleep 999'], init: true";

fn table(complaint: &str, flags: &[&str]) -> String {
    let sandbox = project(WORKER);
    sandbox.write(
        "a.yaml",
        &format!(
            "protocol: linux\nnodes: [{{ name: db, no_random_faults: false }}]\n\
             config:\n  compose: compose.yaml\n  tests:\n    \
             finally_check: {{ on: db, run: \"sh -c 'test -e /job || ! echo {complaint}'\" }}\n\
             expect: {{ evidence: optional }}\nfaults: each\n"
        ),
    );
    let run = [&["run", "a.yaml", "--seeds=1", "--fail-fast"], flags].concat();
    sandbox.sim(&run).assert_code(1).words()
}

#[test]
#[ignore = "needs ptrace"]
fn a_failed_row_quotes_the_command_and_the_related_log_lines_under_ptrace() {
    for flags in [&[][..], &["--verbose"]] {
        let text = table("7315 is missing", flags);
        let expected =
            "its log ends with: 7315 is missing the services logged these related lines:";
        assert!(text.contains(expected) && text.contains("db: dropping job 7315"), "{text}");
        for noise in ["db: waiting", "db: starting", " events", "triggered by", "anomaly"] {
            assert!(!text.contains(noise), "{noise}: {text}");
        }
        assert_eq!(text.contains("sim shrink"), !flags.is_empty(), "{text}");
    }
}

#[test]
#[ignore = "needs ptrace"]
fn a_failed_row_without_related_lines_quotes_the_last_new_one_under_ptrace() {
    let text = table("oops", &[]);
    assert!(text.contains("oops the last new line that each service logged:"), "{text}");
    assert!(text.contains("db: dropping job 7315"), "{text}");
}
