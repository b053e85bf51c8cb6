//! Breaks the systems that `sim new` generates, and tests that their own scenarios notice.
//!
//! `.ci/steps/sabotage.sh` does the same for programs and real servers, and `runner/tokio/examples/tests/sabotage.rs` for
//! the tokio starter. `protocols/workloads/tests/sabotage` tries more sabotages and faults without building a crate.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::sandbox::{CommandOutput, Sandbox};

/// Lets one build of a starter be broken in any of the ways.
const SWITCH: &str = r#"
fn is(sabotage: &str) -> bool {
    std::env::var("SABOTAGE").is_ok_and(|chosen| chosen == sabotage)
}

fn ignores(is_read: bool, has_restarted: bool, executed: usize) -> bool {
    is(if is_read { "reads_fail" } else { "writes_fail" })
        || is("hangs_after_restart") && has_restarted
        || is("stops_halfway") && executed >= 50
}
"#;

const ON_RESTORE: &str = r#"self.has_restarted = true; if is("forgets") { return; }"#;

/// The ways to break a system that has no reads.
const SABOTAGES: [&str; 4] = ["writes_fail", "hangs_after_restart", "stops_halfway", "forgets"];

/// A generated crate that can be sabotaged.
struct Starter {
    sandbox: Sandbox,
    name: &'static str,
}

fn workspace() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is in the workspace")
}

impl Starter {
    /// Generates and builds a crate. Each insertion is a text in `file`, and the code to put in front of it.
    fn build(name: &'static str, flags: &[&str], file: &str, insertions: &[(&str, &str)]) -> Self {
        let sandbox = Sandbox::new();
        let checkout = workspace().display().to_string();
        sandbox.sim(&[&["new", name, "--path", &checkout], flags].concat()).assert_code(0);
        let file = format!("{name}/src/{file}");
        let mut source = sandbox.read(&file);
        for (place, code) in insertions {
            let at = source.find(place).unwrap_or_else(|| panic!("{file} lacks `{place}`"));
            source.insert_str(at, code);
        }
        sandbox.write(&file, &(source + SWITCH));
        fs::copy(workspace().join("Cargo.lock"), sandbox.at(name).join("Cargo.lock"))
            .expect("the lock file can be copied");
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["build", "--target-dir"]).arg(workspace().join("target/starters"));
        CommandOutput::run(cargo.current_dir(sandbox.at(name))).assert_code(0);
        Self { sandbox, name }
    }

    fn sweep(&self, sabotage: &str, arguments: &[&str]) -> CommandOutput {
        let program = workspace().join("target/starters/debug").join(self.name);
        let mut command = self.sandbox.command(&program, &["run", "--seeds=40"]);
        command.args(arguments).env("SABOTAGE", sabotage).current_dir(self.sandbox.at(self.name));
        CommandOutput::run(&mut command)
    }

    /// `stuck_code` is the exit code for a system that does not answer. Losing data is always a violation.
    #[track_caller]
    fn passes_only_intact(&self, arguments: &[&str], sabotages: &[&str], stuck_code: i32) {
        self.sweep("intact", arguments).assert_code(0);
        for sabotage in sabotages {
            let output = self.sweep(sabotage, arguments);
            let code = if *sabotage == "forgets" { 1 } else { stuck_code };
            assert_eq!(output.code, Some(code), "{sabotage}: {}", output.out);
        }
    }
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn a_broken_state_machine_does_not_pass() {
    let insertions = [
        ("config: Config,", "has_restarted: bool,"),
        ("ledger: Vec::new(),", "has_restarted: false,"),
        ("for record in found.records()", ON_RESTORE),
        (
            "if cx.me() != SENDER",
            "if ignores(false, self.has_restarted, self.ledger.len()) { return; }",
        ),
    ];
    let starter = Starter::build("broken_bank", &[], "bank.rs", &insertions);
    starter.passes_only_intact(&["lossy"], &SABOTAGES, 1);
    starter.passes_only_intact(&["swarm"], &SABOTAGES, 1);
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn a_broken_async_node_does_not_pass() {
    let forget = r#"if is("forgets") { break; }"#;
    let insertions = [
        ("match record {", forget),
        ("if let Record::Entry(payment) = record", forget),
        (
            "if accepted.insert(id)",
            "if ignores(false, node.has_crashed(), accepted.len()) { continue; }",
        ),
    ];
    let starter = Starter::build("broken_async_bank", &["--async"], "bank.rs", &insertions);
    starter.passes_only_intact(&["lossy"], &SABOTAGES, 1);
    starter.passes_only_intact(&["swarm"], &SABOTAGES, 1);
}

#[test]
#[ignore = "builds the simulator again: `.ci/run starters`"]
fn a_broken_register_does_not_pass_even_if_only_safety_is_checked() {
    let ignore = "if ignores(matches!(request, Request::Read), self.has_restarted, self.replies.len()) { return; }";
    let insertions = [
        ("/// The reply to each executed request", "has_restarted: bool,"),
        ("state: StateMachine::default(),", "has_restarted: false,"),
        ("for (id, request) in disk.records()", ON_RESTORE),
        ("if cx.me() == SERVER", ignore),
        ("let reply = self.execute(cx, id, request);\n                cx.send", ignore),
    ];
    let starter =
        Starter::build("broken_register", &["--workload=register"], "main.rs", &insertions);
    let sabotages = [&SABOTAGES[..], &["reads_fail"]].concat();
    starter.passes_only_intact(&["swarm"], &sabotages, 1);
    starter.sandbox.write(
        "broken_register/safety.yaml",
        "protocol: broken_register\nnodes: [A, B]\nnetwork: { latency: 5ms }\nclients: { count: 2, think: 100ms }\n\
         faults: [{ crash: A, at: 1s, until: 2s }]\nrun: { for: 9s }\nexpect: { always: [linearizable] }\n",
    );
    starter.passes_only_intact(&["safety.yaml"], &sabotages, 1);
}
