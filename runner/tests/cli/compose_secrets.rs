//! Tests that a variable from the environment reaches a compose project, and no report or stored file.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::containers::project;
use super::sandbox::{CommandOutput, Sandbox};

const VALUE: &str = "dummy-password";

/// Fails after it has printed the value and written it to a file.
const TEST: &str = r#"--set 'config.tests.finally_a={ on: db, run: sh /check }'"#;

fn leaking_project() -> Sandbox {
    let sandbox = project(
        "command: [sh, -c, 'echo uses $$A; sleep 999'], environment: { A: '${DB_PASSWORD}' }, \
         volumes: ['./check:/check']",
    );
    sandbox.write("check", "echo $A >/tmp/a; echo wrong password: x$A; exit ${#A}");
    sandbox
}

fn with_secret(sandbox: &Sandbox, arguments: &str) -> CommandOutput {
    let output =
        sandbox.shell(&format!("DB_PASSWORD={VALUE} SIM_CACHE_DIR=cache $SIM {arguments}"));
    assert!(!output.out.contains(VALUE) && !output.err.contains(VALUE), "{}", output.out);
    output
}

#[test]
#[ignore = "needs ptrace"]
fn a_secret_is_named_but_never_shown_or_stored_under_ptrace() {
    let sandbox = &leaking_project();
    let formats = "--format html=r.html --format junit=r.xml --format markdown=r.md --format human";
    let run = format!("run a.yaml {TEST} --set config.reuse_first_start=true {formats}");
    let report = with_secret(sandbox, &run).assert_code(1).words();
    for part in ["code 14", "password: x${DB_PASSWORD}", "needs the same `DB_PASSWORD`"] {
        assert!(report.contains(part), "{report}");
    }
    let saved = "results/a/failures/assertions-0.json";
    let trace = with_secret(sandbox, &format!("replay {saved} --all")).assert_code(1).words();
    assert!(trace.contains("uses ${DB_PASSWORD}") && !trace.contains("differ"), "{trace}");
    with_secret(sandbox, &format!("replay {saved} --html t.html")).assert_code(1);
    with_secret(sandbox, &format!("explain {saved} --no-shrink --budget 2s"));
    assert_eq!(sandbox.shell(&format!("grep -rl {VALUE} .")).out, "");
    assert_eq!(sandbox.shell("find . -name '*.sim-installation'").out, "");
    assert_eq!(sandbox.json(saved)["image"]["the environment variable DB_PASSWORD"], "set");
}

#[test]
#[ignore = "needs ptrace"]
fn a_stored_run_is_refused_without_its_secret_under_ptrace() {
    let sandbox = &leaking_project();
    let run = format!("run a.yaml {TEST} --set 'faults=[{{ pause: db, at: 1s, until: 2s }}]'");
    sandbox.shell(&format!("$SIM {run}")).assert_code(0);
    with_secret(sandbox, &run).assert_code(1);
    let saved = "results/a/failures/assertions-0.json";
    sandbox.write("b.yaml", &with_secret(sandbox, &format!("replay {saved} --as-scenario")).out);
    with_secret(sandbox, "run b.yaml").assert_code(1);
    for arguments in [["replay", saved], ["run", "b.yaml"]] {
        let error = sandbox.sim(&arguments).assert_code(2).err;
        let error = Vec::from_iter(error.split_whitespace()).join(" ");
        assert!(error.contains("`DB_PASSWORD` is not set"), "{error}");
        assert!(error.contains("in the environment, or in `.env`"), "{error}");
    }
}

/// Sends the value of `A` to the second service.
const SEND: &str = r#"
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
int main(void) {
    struct sockaddr_in to = { AF_INET, htons(9), { inet_addr("10.0.0.2") } };
    char *text = getenv("A");
    sendto(socket(AF_INET, SOCK_DGRAM, 0), text, strlen(text), 0, (struct sockaddr *)&to, sizeof to);
    sleep(1);
    return 1;
}"#;

#[test]
#[ignore = "needs ptrace and cc"]
fn packets_and_the_names_of_files_are_masked_under_ptrace() {
    let sandbox = &leaking_project();
    let services = "services:
  db: { image: tools, command: sleep 999, environment: { A: $DB_PASSWORD }, volumes: ['./$DB_PASSWORD:/check'] }
  web: { image: tools, command: sleep 999 }";
    sandbox.write("compose.yaml", services);
    sandbox.write(VALUE, "send");
    sandbox.write("send.c", SEND);
    sandbox.shell("cc send.c -o images/tools/bin/send").assert_code(0);
    with_secret(sandbox, &format!("run a.yaml {TEST}")).assert_code(1);
    let saved = "results/a/failures/assertions-0.json";
    let trace = with_secret(sandbox, &format!("replay {saved} --all")).assert_code(1).words();
    assert!(trace.contains(r#"Datagram "${DB_PASSWORD}""#) && !trace.contains("differ"), "{trace}");
    assert!(!sandbox.read(saved).contains(VALUE));
}

#[test]
#[ignore = "needs ptrace"]
fn no_word_of_a_passphrase_names_a_failure_under_ptrace() {
    let sandbox = &leaking_project();
    sandbox
        .shell(&format!("DB_PASSWORD='tr0ub4 dummy phrase' $SIM run a.yaml {TEST}"))
        .assert_code(1);
    assert_eq!(sandbox.shell("grep -rl dummy .").out, "");
}
