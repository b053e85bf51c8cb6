//! Protocols of your own, with their scenarios and their flaws: `examples/lock.rs`, as the README describes it, and the
//! payments that `sim new` writes.

use std::fs;
use std::panic::catch_unwind;
use std::path::Path;
use std::process::Command;

use sim_runner::{Catalogue, assert_passes};

use super::place::{Place, Said, example};

const SCENARIO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/lock.yaml");
const FLAWED: &str = "--set=config.flaw=lease";

#[test]
fn the_lock_is_held_by_one_at_a_time_and_with_the_flaw_by_two() {
    let place = Place::new();
    let run = |more: &[&str]| place.lock(&[&["run", SCENARIO, "--seeds=200"], more].concat());
    let correct = run(&[]).ends_with(0).out;
    assert!(correct.contains("one_holder  held in 200 runs"), "{correct}");
    let flawed = run(&[FLAWED]).ends_with(1).out;
    assert!(flawed.contains("one_holder  VIOLATED in "), "{flawed}");
    let told = place.lock(&["replay", SCENARIO, FLAWED, "--seed=0"]).ends_with(1).out;
    assert!(told.contains(" both hold the lock"), "{told}");
}

/// The programs of the two crates are examples here, and so are built already.
#[test]
fn a_new_crate_is_swept_and_its_flaws_are_found() {
    for (style, program, flaw) in [
        (&[][..], "payments", "credits_copies"),
        (&["--async"], "async_payments", "await_after_check"),
    ] {
        let place = Place::new();
        let said = place.sim(&[&["new", "ledger"], style].concat()).ends_with(0);
        assert!(said.out.contains("\n  cd ledger\n"), "{}", said.out);
        let sim = |arguments: &[&str]| {
            Said::by(place.command(&example(program), arguments).current_dir(place.at("ledger")))
        };
        for scenario in ["lossy", "swarm"] {
            let said = sim(&["run", scenario, "--seeds=30", "--verify-determinism"]).ends_with(0);
            assert!(!said.err.contains("warning"), "{}", said.err);
        }
        for (flaw, property) in [(flaw, "credited_once"), ("early_ack", "all_credited")] {
            let set = format!("--set=config.flaw={flaw}");
            let flawed = sim(&["run", "lossy", "--seeds=30", &set]).ends_with(1);
            assert!(flawed.words().contains(&format!("FAILED: {property}")), "{}", flawed.out);
        }
        let said = sim(&["zoo", "--fast", "--searches=2"]).ends_with(0);
        assert!(
            said.last_line().starts_with("PASSED: every search found its flaw (2 flaws)"),
            "{}",
            said.out
        );
    }
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn a_new_crate_builds_and_passes_its_tests() {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("a folder above");
    for style in [&[][..], &["--async"]] {
        let place = Place::new();
        let checkout = workspace.display().to_string();
        place.sim(&[&["new", "ledger", "--path", &checkout], style].concat()).ends_with(0);
        fs::copy(workspace.join("Cargo.lock"), place.at("ledger/Cargo.lock")).expect("versions");
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["test", "--target-dir"]);
        cargo.arg(workspace.join("target/starters")).current_dir(place.at("ledger"));
        let said = Said::by(&mut cargo).ends_with(0);
        assert!(said.out.contains("3 passed"), "{said:#?}");
    }
}

#[test]
fn a_new_crate_depends_on_the_source_of_this_build_unless_another_is_named() {
    let place = Place::new();
    place.sim(&["new", "here", "--workload", "set"]).ends_with(0);
    let manifest = place.read("here/Cargo.toml");
    assert!(manifest.contains("/protocols/workloads\" }") && !manifest.contains("git ="));
    assert!(place.read("here/src/main.rs").contains("workload = set, guarantees = [fresh_reads]"));
    place.sim(&["new", "there", "--git", "https://example.com/sim", "--rev", "1a"]).ends_with(0);
    let source = "git = \"https://example.com/sim\", rev = \"1a\"";
    assert_eq!(place.read("there/Cargo.toml").matches(source).count(), 3);
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn the_crate_of_every_workload_builds_and_passes_its_test() {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("a folder above");
    let place = Place::new();
    for workload in ["register", "kv", "counter", "set", "log", "transactions"] {
        place.sim(&["new", workload, "--workload", workload]).ends_with(0);
        let folder = place.at(workload);
        fs::copy(workspace.join("Cargo.lock"), folder.join("Cargo.lock")).expect("versions");
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["test", "--target-dir"]).arg(workspace.join("target/starters"));
        let said = Said::by(cargo.current_dir(folder)).ends_with(0);
        assert!(said.out.contains("1 passed") && !said.err.contains("warning"), "{said:#?}");
    }
}

/// A service without the simulator in mind.
fn service(place: &Place) {
    place.write("shop/Cargo.toml", "[package]\nname = \"web-shop\"\nedition = \"2021\"\n");
    place.write("shop/src/main.rs", "fn main() {}\n");
}

#[test]
fn a_simulation_is_written_beside_a_service() {
    let place = Place::new();
    service(&place);
    let said = place.sim(&["new", "shop", "--tokio"]).ends_with(0);
    assert!(said.out.contains("which simulates a placeholder for web-shop"), "{}", said.out);
    assert!(said.out.contains("Your service needs a library target"), "{}", said.out);
    let manifest = fs::read_to_string(place.at("shop/simulation/Cargo.toml")).expect("it is there");
    assert!(manifest.contains("web-shop = { path = \"..\" }"), "{manifest}");
    for (arguments, why) in [
        (&["new", "shop", "--tokio"][..], "simulation is not empty"),
        (
            &["new", "scenarios", "--tokio"],
            "scenarios has no Cargo.toml: name the folder of your service",
        ),
        (&["new", "shop", "--tokio", "--async"], "cannot be used with"),
    ] {
        let said = place.sim(arguments).ends_with(2);
        assert!(said.err.contains(why), "{}", said.err);
    }
}

#[test]
#[ignore = "builds the simulator again: `.ci/run nightly starters`"]
fn the_simulation_of_a_service_builds_and_passes_its_tests() {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("a folder above");
    let place = Place::new();
    service(&place);
    let checkout = workspace.display().to_string();
    place.sim(&["new", "shop", "--tokio", "--path", &checkout]).ends_with(0);
    let lock = workspace.join("runner/tokio/Cargo.lock");
    fs::copy(lock, place.at("shop/simulation/Cargo.lock")).expect("versions");
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--target-dir"]).arg(workspace.join("target/starters"));
    let said = Said::by(cargo.current_dir(place.at("shop/simulation"))).ends_with(0);
    assert!(said.out.contains("3 passed"), "{said:#?}");
}

#[test]
fn a_crate_is_written_only_to_an_empty_folder_whose_name_it_can_have() {
    let place = Place::new();
    for (arguments, why) in [
        (&["new", "scenarios"][..], "scenarios is not empty"),
        (&["new", "7th"], "the folder name `7th` is not a valid crate name"),
        (&["new", "scenarios/ring.yaml"], "is not a valid crate name"),
        (&["new", "mine", "--path", "scenarios"], "scenarios is not a checkout of sim"),
        (&["new", "mine", "--git", "sim"], "cannot use `sim` as a git URL"),
        (&["new", "mine", "--workload", "stack"], "register, kv, counter, set, log"),
    ] {
        let said = place.sim(arguments).ends_with(2);
        assert!(said.err.contains(why), "{}", said.err);
    }
    assert!(!place.at("mine").exists());
}

#[test]
fn a_test_sweeps_a_scenario_in_one_call_and_fails_with_the_story() {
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
fn a_model_of_your_own_judges_histories_that_call_its_functions() {
    let place = Place::new();
    for (read, code) in [(3, 0), (2, 1)] {
        let history = format!(
            "{{:process 0, :type :invoke, :f :add, :value [:x 3]}}
{{:process 0, :type :ok, :f :add, :value [:x 3]}}
{{:process 1, :type :invoke, :f :read, :value [:x nil]}}
{{:process 1, :type :ok, :f :read, :value [:x {read}]}}
"
        );
        place.write("history.edn", &history);
        for arguments in
            [&["check", "history.edn"][..], &["check", "history.edn", "--model=counter"]]
        {
            let said = place.counter(arguments).ends_with(code);
            assert!(said.out.contains("history.edn: counter, 2 operations"), "{}", said.out);
        }
    }
    let unknown = place.sim(&["check", "history.edn", "--model=stack"]).ends_with(2).err;
    assert!(unknown.contains("unknown model `stack`"), "{unknown}");
}
