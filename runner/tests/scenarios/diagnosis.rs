//! Measures `sim shrink` and `sim explain` on the flaws of the catalogue, as if these were unknown bugs: both commands
//! run without a control. The flaw's switch is only used afterwards, to check their results.
//!
//! `.ci/run diagnosis` runs a sample, and `.ci/run nightly diagnosis` all flaws.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

use serde_json::Value;
use sim_core::subject::Flaw;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

use crate::{root, shard};

/// The minimum percentage of held-out flaws whose faulty step must appear in the short explanation. `docs/figures.md`
/// describes the method.
const MIN_PERCENT: usize = 80;
/// Fewer flaws do not give a meaningful percentage.
const MIN_FLAWS: usize = 100;

/// The options that limit shrinking and explaining.
#[derive(Clone, Copy)]
struct Limits {
    shrink: &'static str,
    explain: &'static str,
}

/// The limits that `sim explain` has by default, with which the percentage is measured.
const DEFAULT_LIMITS: Limits = Limits { shrink: "--runs=10000", explain: "--budget=60s" };
/// The limits for a small sample, which only checks that the shrunk scenarios are fair.
const QUICK_LIMITS: Limits = Limits { shrink: "--runs=1500", explain: "--budget=2s" };

/// The result for one flaw.
struct Diagnosis {
    name: String,
    is_held_out: bool,
    /// Why the correct protocol does not pass the shrunk scenario.
    unfair: Option<String>,
    /// Whether the first step that took the flawed branch is in the short explanation.
    shows_faulty_step: bool,
}

fn sim(folder: &Path, arguments: &[&str]) -> Output {
    let sim =
        std::env::var_os("SIM").map_or_else(|| env!("CARGO_BIN_EXE_sim").into(), PathBuf::from);
    let mut command = Command::new(sim);
    command.args(arguments).arg("--jobs=1").current_dir(folder).output().expect("sim starts")
}

fn json(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(&output.stderr)))
}

/// Finds the first failing seed of the flaw's scenario, shrinks it and explains it.
fn diagnose(protocol: &str, flaw: &Flaw, limits: Limits) -> Diagnosis {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let sim = |arguments: &[&str]| sim(folder.path(), arguments);
    let name = format!("{protocol}/{}", flaw.name);
    let file = |name: &str| root().join(format!("scenarios/{name}.yaml"));
    // A grid has no single run to shrink.
    let is_grid =
        ScenarioSource::read(file(flaw.scenario)).is_ok_and(|it| it.text.contains("\nmatrix:"));
    let scenario = file(flaw.swarm.filter(|_| is_grid).unwrap_or(flaw.scenario));
    let scenario = scenario.to_str().expect("the path is UTF-8");
    let flawed = format!("--set=config.flaw={}", flaw.name);

    let swept =
        json(&sim(&["run", scenario, &flawed, "--seeds=0..3000", "--fail-fast", "--format=json"]));
    let seed = swept["failures"][0]["seeds"][0].as_str();
    let seed = format!("--seed={}", seed.unwrap_or_else(|| panic!("{name} was not found")));
    let options = ["--no-control", limits.shrink, "--budget=1h", "--out=small.yaml"];
    let shrunk = sim(&[&["shrink", scenario, &flawed, &seed][..], &options].concat());
    assert!(shrunk.status.success(), "{name}: {}", String::from_utf8_lossy(&shrunk.stderr));

    let correct = ["run", "small.yaml", "--set=config.flaw=none"];
    let runs = [sim(&correct), sim(&[&correct[..], &["--seeds=0..20"]].concat())];
    let failed = runs.iter().find(|run| !run.status.success());
    let unfair = failed.map(|run| String::from_utf8_lossy(&run.stdout).into_owned());

    let explain = ["explain", "small.yaml", "--format=json"];
    // The first difference is found before any of the searches that use up the budget.
    let faulty =
        &json(&sim(&[&explain[..], &["--budget=3s"]].concat()))["first_difference"]["event"];
    let blind = json(&sim(&[&explain[..], &["--no-control", limits.explain]].concat()));
    let is_shown = |step: &&Value| step["rank"].as_u64() < blind["evidence_shown"].as_u64();
    let mut shown = blind["evidence"].as_array().expect("a list of steps").iter().filter(is_shown);
    let shows_faulty_step = shown.any(|step| step["step"] == *faulty);

    Diagnosis { name, is_held_out: is_held_out(flaw), unfair, shows_faulty_step }
}

/// Splits the flaws into two halves. The ranking may only be tuned on those that are not held out.
fn is_held_out(flaw: &Flaw) -> bool {
    flaw.name.bytes().map(usize::from).sum::<usize>() % 2 == 1
}

/// The flaws that `SHARD=K/N` selects.
fn selected() -> Vec<(&'static str, &'static Flaw)> {
    let shard = shard::selected();
    let catalogue = Catalogue::standard();
    let flaws = catalogue
        .entries()
        .flat_map(|it| it.metadata.flaws.iter().map(|flaw| (it.metadata.name, flaw)));
    (0..)
        .zip(flaws)
        .filter_map(|(position, flaw)| shard::contains(shard, position).then_some(flaw))
        .collect()
}

#[test]
#[ignore = "needs a release build: `.ci/run diagnosis`"]
#[expect(clippy::print_stdout, reason = "the counts are the result of the benchmark")]
fn shrunk_scenarios_are_fair_and_explanations_show_the_faulty_step() {
    let (flaws, next, results) = (selected(), AtomicUsize::new(0), Mutex::new(Vec::new()));
    let is_measured = flaws.iter().filter(|(_, flaw)| is_held_out(flaw)).count() >= MIN_FLAWS;
    let limits = if is_measured { DEFAULT_LIMITS } else { QUICK_LIMITS };
    let work = || {
        while let Some((protocol, flaw)) = flaws.get(next.fetch_add(1, Ordering::Relaxed)) {
            let diagnosis = diagnose(protocol, flaw, limits);
            let Diagnosis { name, is_held_out, unfair, shows_faulty_step } = &diagnosis;
            println!(
                "{name}: held out {is_held_out}, fair {}, faulty step shown {shows_faulty_step}",
                unfair.is_none()
            );
            results.lock().expect("no thread has panicked").push(diagnosis);
        }
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| (0..threads).for_each(|_| drop(scope.spawn(work))));
    let results = results.into_inner().expect("no thread has panicked");

    let unfair =
        results.iter().filter_map(|it| Some(format!("{}:\n{}", it.name, it.unfair.as_ref()?)));
    let unfair: Vec<String> = unfair.collect();
    println!(
        "the correct protocol passes {} of {} shrunk scenarios",
        results.len() - unfair.len(),
        results.len()
    );
    let [_, (shown, held_out)] =
        [("tuning", false), ("held-out", true)].map(|(half, is_held_out)| {
            let flaws = || results.iter().filter(|it| it.is_held_out == is_held_out);
            let (shown, all) = (flaws().filter(|it| it.shows_faulty_step).count(), flaws().count());
            println!("explain shows the faulty step for {shown} of {all} {half} flaws");
            (shown, all)
        });
    assert!(unfair.is_empty(), "{}", unfair.join("\n"));
    assert!(!is_measured || 100 * shown >= MIN_PERCENT * held_out);
}
