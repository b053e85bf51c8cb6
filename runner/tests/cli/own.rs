//! Tests user-defined protocols: `examples/lock.rs`, which the README describes, and the crates that `sim new`
//! generates.

use std::fs;
use std::panic::catch_unwind;
use std::path::Path;
use std::process::Command;

use sim_runner::{Catalogue, assert_passes};

use super::sandbox::{CommandOutput, Sandbox, example};

const SCENARIO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/lock.yaml");
const FLAWED: &str = "--set=config.flaw=lease";

#[test]
fn the_lock_is_held_by_one_at_a_time_and_with_the_flaw_by_two() {
    let sandbox = Sandbox::new();
    let run = |more: &[&str]| sandbox.lock(&[&["run", SCENARIO, "--seeds=200"], more].concat());
    let correct = run(&[]).assert_code(0).out;
    assert!(correct.contains("held        in 200 runs: one_holder"), "{correct}");
    let flawed = run(&[FLAWED]).assert_code(1).out;
    assert!(flawed.contains("one_holder was violated in "), "{flawed}");
    let replayed = sandbox.lock(&["replay", SCENARIO, FLAWED, "--seed=0"]).assert_code(1).out;
    assert!(replayed.contains(" both hold the lock"), "{replayed}");
}

/// The crates that `sim new` generates contain the same code as two of our examples. This test runs those examples, to
/// avoid having to build the generated crates.
#[test]
fn a_new_crate_is_swept_and_its_flaws_are_found() {
    for (style, program, flaw) in [
        (&[][..], "payments", "credits_copies"),
        (&["--async"], "async_payments", "await_after_check"),
    ] {
        let sandbox = Sandbox::new();
        let output = sandbox.sim(&[&["new", "ledger"], style].concat()).assert_code(0);
        assert!(output.out.contains("\n  cd ledger\n"), "{}", output.out);
        let sim = |arguments: &[&str]| {
            CommandOutput::run(
                sandbox.command(&example(program), arguments).current_dir(sandbox.at("ledger")),
            )
        };
        for scenario in ["lossy", "swarm"] {
            let output =
                sim(&["run", scenario, "--seeds=30", "--verify-determinism"]).assert_code(0);
            assert!(!output.err.contains("warning"), "{}", output.err);
        }
        for (flaw, property) in [(flaw, "credited_once"), ("early_ack", "all_credited")] {
            let set = format!("--set=config.flaw={flaw}");
            let flawed = sim(&["run", "lossy", "--seeds=30", &set]).assert_code(1);
            assert!(flawed.words().contains(&format!("FAILED: {property}")), "{}", flawed.out);
        }
        let output = sim(&["zoo", "--fast", "--searches=2"]).assert_code(0);
        assert!(
            output.last_line().starts_with("PASSED: every search found its flaw (2 flaws)"),
            "{}",
            output.out
        );
    }
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn a_new_crate_builds_and_passes_its_tests() {
    let workspace =
        Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is inside the workspace");
    for style in [&[][..], &["--async"]] {
        let sandbox = Sandbox::new();
        let checkout = workspace.display().to_string();
        sandbox.sim(&[&["new", "ledger", "--path", &checkout], style].concat()).assert_code(0);
        fs::copy(workspace.join("Cargo.lock"), sandbox.at("ledger/Cargo.lock"))
            .expect("the lock file can be copied");
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["test", "--target-dir"]);
        cargo.arg(workspace.join("target/starters")).current_dir(sandbox.at("ledger"));
        let output = CommandOutput::run(&mut cargo).assert_code(0);
        assert!(output.out.contains("3 passed"), "{output:#?}");
    }
}

#[test]
fn a_new_crate_depends_on_the_source_of_this_build_unless_another_is_named() {
    let sandbox = Sandbox::new();
    sandbox.sim(&["new", "here", "--workload", "set"]).assert_code(0);
    let manifest = sandbox.read("here/Cargo.toml");
    assert!(manifest.contains("/runner/lib\", ") && !manifest.contains("git ="));
    assert!(
        sandbox.read("here/src/main.rs").contains("workload = set, guarantees = [fresh_reads]")
    );
    sandbox
        .sim(&["new", "there", "--git", "https://example.com/sim", "--rev", "1a"])
        .assert_code(0);
    let source = "git = \"https://example.com/sim\", rev = \"1a\"";
    assert_eq!(sandbox.read("there/Cargo.toml").matches(source).count(), 1);
}

/// The starters of all workloads come from one template, so every workload must define the names that it imports.
#[test]
fn the_crate_of_every_workload_imports_names_that_exist() {
    let sandbox = Sandbox::new();
    macro_rules! check {
        ($($workload:ident),+) => {$({
            #[expect(unused_imports, reason = "the compiler checks that these names exist")]
            use sim_runner::workloads::$workload::{Reply, Request, StateMachine};
            let name = stringify!($workload);
            sandbox.sim(&["new", name, "--workload", name]).assert_code(0);
            let main = sandbox.read(&format!("{name}/src/main.rs"));
            let import = format!("use sim_runner::workloads::{name}::{{self, Reply, Request, StateMachine}};");
            assert!(main.contains(&import), "{main}");
        })+};
    }
    check!(register, kv, counter, set, log, transactions, appends);
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn the_crate_of_every_workload_builds_and_passes_its_test() {
    let workspace =
        Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is inside the workspace");
    let sandbox = Sandbox::new();
    for workload in WORKLOADS {
        sandbox.sim(&["new", workload, "--workload", workload]).assert_code(0);
        let folder = sandbox.at(workload);
        fs::copy(workspace.join("Cargo.lock"), folder.join("Cargo.lock"))
            .expect("the lock file can be copied");
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["test", "--target-dir"]).arg(workspace.join("target/starters"));
        let output = CommandOutput::run(cargo.current_dir(folder)).assert_code(0);
        assert!(output.out.contains("1 passed") && !output.err.contains("warning"), "{output:#?}");
    }
}

/// Writes a minimal service crate that does not depend on the simulator.
fn service(sandbox: &Sandbox) {
    sandbox.write("shop/Cargo.toml", "[package]\nname = \"web-shop\"\nedition = \"2021\"\n");
    sandbox.write("shop/src/main.rs", "fn main() {}\n");
}

#[test]
fn a_simulation_is_written_beside_a_service() {
    let sandbox = Sandbox::new();
    service(&sandbox);
    let output = sandbox.sim(&["new", "shop", "--tokio"]).assert_code(0);
    assert!(output.out.contains("which simulates a placeholder for web-shop"), "{}", output.out);
    assert!(output.out.contains("Your service needs a library target"), "{}", output.out);
    let manifest =
        fs::read_to_string(sandbox.at("shop/simulation/Cargo.toml")).expect("the file exists");
    assert!(manifest.contains("web-shop = { path = \"..\" }"), "{manifest}");
    for (arguments, why) in [
        (&["new", "shop", "--tokio"][..], "simulation is not empty"),
        (
            &["new", "scenarios", "--tokio"],
            "scenarios has no Cargo.toml: name the folder of your service",
        ),
        (&["new", "shop", "--tokio", "--async"], "cannot be used with"),
    ] {
        let output = sandbox.sim(arguments).assert_code(2);
        assert!(output.err.contains(why), "{}", output.err);
    }
}

const WORKLOADS: [&str; 7] = ["register", "kv", "counter", "set", "log", "transactions", "appends"];

#[test]
fn the_simulation_of_a_service_has_the_client_and_the_guarantee_of_its_workload() {
    for workload in WORKLOADS {
        let sandbox = Sandbox::new();
        service(&sandbox);
        sandbox.sim(&["new", "shop", "--tokio", "--workload", workload]).assert_code(0);
        let read = |path| sandbox.read(&format!("shop/simulation/{path}"));
        assert!(read("src/client.rs").contains(&format!("workloads::{workload}::")));
        assert!(read("src/main.rs").contains(&format!("workload = {workload},")));
        let faults = read("scenarios/faults.yaml");
        assert_eq!(faults.contains("cas"), workload == "kv", "{faults}");
        assert_eq!(faults.contains("linearizable"), read("src/main.rs").contains("linearizable"));
        assert!(!sandbox.at("shop/simulation/clients").exists());
    }
}

/// Runs `cargo test` in `shop/simulation`, with the dependency versions of `runner/tokio`.
fn test_simulation(sandbox: &Sandbox, workspace: &Path) -> CommandOutput {
    let lock = workspace.join("runner/tokio/Cargo.lock");
    fs::copy(lock, sandbox.at("shop/simulation/Cargo.lock")).expect("the lock file can be copied");
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--target-dir"]).arg(workspace.join("target/starters"));
    CommandOutput::run(cargo.current_dir(sandbox.at("shop/simulation"))).assert_code(0)
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn the_simulation_of_a_service_builds_and_passes_its_tests() {
    let workspace =
        Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is inside the workspace");
    let checkout = workspace.display().to_string();
    for workload in WORKLOADS {
        let sandbox = Sandbox::new();
        service(&sandbox);
        let new = ["new", "shop", "--tokio", "--workload", workload, "--path", &checkout];
        sandbox.sim(&new).assert_code(0);
        let output = test_simulation(&sandbox, workspace);
        assert!(output.out.contains("3 passed"), "{output:#?}");
    }
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn the_files_of_the_tokio_guide_pass_their_test() {
    let workspace =
        Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the runner is inside the workspace");
    let guide =
        fs::read_to_string(workspace.join("docs/guides/tokio.md")).expect("the guide exists");
    let first_block = |language: &str| {
        let block = guide
            .split_once(&format!("```{language}\n"))
            .and_then(|(_, rest)| rest.split_once("```"));
        block.expect("the guide has such a block").0
    };
    // A Git URL would test the last commit instead of the working copy.
    let with_path = |line: &str| {
        let folder = match line.split(' ').next() {
            Some("sim-runner") => "runner/lib",
            Some("sim-tokio") => "runner/tokio",
            _ => "runner/tokio/patch/tokio",
        };
        line.replace("git = \"URL\"", &format!("path = {:?}", workspace.join(folder))) + "\n"
    };
    let sandbox = Sandbox::new();
    sandbox.write("shop/Cargo.toml", "[package]\nname = \"my-service\"\nedition = \"2024\"\n");
    sandbox.write("shop/src/lib.rs", "");
    sandbox.write(
        "shop/simulation/Cargo.toml",
        &String::from_iter(first_block("toml").lines().map(with_path)),
    );
    sandbox.write("shop/simulation/tests/service.rs", first_block("rust"));
    let output = test_simulation(&sandbox, workspace);
    assert!(output.out.contains("1 passed"), "{output:#?}");
}

#[test]
fn a_new_crate_needs_an_empty_folder_and_a_valid_name() {
    let sandbox = Sandbox::new();
    for (arguments, why) in [
        (&["new", "scenarios"][..], "scenarios is not empty"),
        (&["new", "7th"], "the folder name `7th` is not a valid crate name"),
        (&["new", "scenarios/ring.yaml"], "is not a valid crate name"),
        (&["new", "mine", "--path", "scenarios"], "scenarios is not a checkout of sim"),
        (&["new", "mine", "--git", "sim"], "cannot use `sim` as a git URL"),
        (&["new", "mine", "--workload", "stack"], "register, kv, counter, set, log"),
    ] {
        let output = sandbox.sim(arguments).assert_code(2);
        assert!(output.err.contains(why), "{}", output.err);
    }
    assert!(!sandbox.at("mine").exists());
}

#[test]
fn assert_passes_panics_with_the_trace() {
    let sweep = |set: &[&str]| {
        assert_passes(&Catalogue::standard(), "../scenarios/raft/lost_vote.yaml", set);
    };
    sweep(&["run.seeds=0..5"]);
    let panic = catch_unwind(|| sweep(&["run.seeds=0..5", "config.flaw=vote_not_durable"]));
    let panic = panic.expect_err("a vote that is not durable is lost");
    let message = panic.downcast_ref::<String>().expect("a message");
    assert!(message.contains("FAILED: one_vote_per_term was broken in "), "{message}");
    assert!(message.contains("VIOLATED: one_vote_per_term"), "{message}");
}

#[test]
fn a_custom_model_checks_histories_that_call_its_functions() {
    let sandbox = Sandbox::new();
    for (read, code) in [(3, 0), (2, 1)] {
        let history = format!(
            "{{:process 0, :type :invoke, :f :add, :value [:x 3]}}
{{:process 0, :type :ok, :f :add, :value [:x 3]}}
{{:process 1, :type :invoke, :f :read, :value [:x nil]}}
{{:process 1, :type :ok, :f :read, :value [:x {read}]}}
"
        );
        sandbox.write("history.edn", &history);
        for arguments in
            [&["check", "history.edn"][..], &["check", "history.edn", "--model=counter"]]
        {
            let output = sandbox.counter(arguments).assert_code(code);
            assert!(output.out.contains("history.edn: counter, 2 operations"), "{}", output.out);
        }
    }
    let unknown = sandbox.sim(&["check", "history.edn", "--model=stack"]).assert_code(2).err;
    assert!(unknown.contains("unknown model `stack`"), "{unknown}");
}
