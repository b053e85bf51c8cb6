//! The smallest scenario for each flaw of the catalogue: `scenarios/PROTOCOL/flaws/FLAW.yaml`, which `sim shrink` made
//! from a run of the flaw's own scenario.
//!
//! `BLESS=1 cargo test --workspace --test scenarios flaws` regenerates the files that are missing or no longer fail as
//! expected. `BLESS=NAME` regenerates the file of one flaw.

use std::fs;
use std::ops::{ControlFlow, Range};
use std::process::Command;
use std::sync::Once;
use std::sync::atomic::AtomicBool;

use sim_core::check::Violation;
use sim_core::subject::Flaw;
use sim_runner::Catalogue;
use sim_runner::catalogue::{Entry, Notes, Prepared};
use sim_runner::outcome::Verdict;
use sim_runner::scenario::Source;
use sim_runner::sweep::{Plan, sweep};

use crate::root;

/// A shrunk scenario must fail on every seed. It has almost no randomness, so ten seeds are enough to check that.
const SEEDS: Range<u64> = 0..10;

/// The path of a flaw's shrunk scenario.
fn file(entry: &dyn Entry, flaw: &Flaw) -> String {
    format!("scenarios/{}/flaws/{}.yaml", entry.name(), flaw.name)
}

fn prepare(path: &str, overrides: &[String]) -> Result<Box<dyn Prepared>, String> {
    let source = Source::read(root().join(path)).map_err(|errors| errors.to_string())?;
    let source = source.with_overrides(overrides).map_err(|errors| errors.to_string())?;
    Catalogue::standard().prepare(&source).map_err(|errors| errors.to_string())
}

/// Whether the message of a violation names a node of this scenario, a key, a client or an operation.
fn names_its_subject(message: &str, scenario: &str) -> bool {
    fn words(text: &str) -> impl Iterator<Item = &str> {
        text.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
            .filter(|it| !it.is_empty())
    }
    let (_, nodes) = scenario.split_once("\nnodes:").expect("a shrunk scenario lists its nodes");
    let (in_line, below) = nodes.split_once('\n').unwrap_or((nodes, ""));
    let entries = below.lines().take_while(|line| line.starts_with(' '));
    let entries = entries.filter_map(|line| line.strip_prefix("  - "));
    let named = entries.filter_map(|entry| words(entry).find(|word| *word != "name"));
    let nodes: Vec<&str> = words(in_line).chain(named).collect();
    let is_numbered = |word: &str| {
        let mut numbers = ["c", "k", "key_"].into_iter().filter_map(|it| word.strip_prefix(it));
        numbers.any(|number| number.parse::<u32>().is_ok())
    };
    let is_name =
        |word| nodes.contains(&word) || ["x", "y", "z"].contains(&word) || is_numbered(word);
    words(message).any(is_name)
}

/// Checks that a flaw's scenario violates the declared property on every seed, that the message names a node, key or
/// operation, and that the scenario passes without the flaw.
fn check(entry: &dyn Entry, flaw: &Flaw) -> Result<(), String> {
    let path = file(entry, flaw);
    let flawed = prepare(&path, &[])?;
    let expected = flawed.expectations();
    if expected.violated != [flaw.breaks] {
        return Err(format!("{path} expects {:?}, not {}", expected.violated, flaw.breaks));
    }
    let text = fs::read_to_string(root().join(&path)).map_err(|error| error.to_string())?;
    if !text.starts_with(&format!("# {} does not hold under the flaw {}:", flaw.breaks, flaw.name))
    {
        return Err(format!("{path} does not begin with what it shows"));
    }
    let seeds = flawed.seeds();
    let mut worker = flawed.worker();
    for seed in seeds.clone().chain(SEEDS) {
        match worker.run(seed).verdict {
            Verdict::Violated(Violation { property, message, .. }) if property == flaw.breaks => {
                if !names_its_subject(&message, &text) {
                    return Err(format!("{path}: no node, key or operation in `{message}`"));
                }
            }
            verdict => return Err(format!("{path}, seed {seed}: {verdict:?}")),
        }
    }
    // Without the flaw, the shrunk scenario must satisfy all invariants of the original scenario.
    let finder = prepare(&format!("scenarios/{}.yaml", flaw.scenario), &[])?;
    let always = format!("expect={{ always: [{}] }}", finder.expectations().always.join(", "));
    let correct = prepare(&path, &["config.flaw=none".into(), always])?;
    let mut worker = correct.worker();
    for seed in seeds.chain(SEEDS) {
        let verdict = worker.run(seed).verdict;
        if !matches!(verdict, Verdict::Passed) {
            return Err(format!("{path} without the flaw, seed {seed}: {verdict:?}"));
        }
    }
    Ok(())
}

/// Returns the scenario that a flaw's file was shrunk from, or the flaw's declared scenario if there is no file yet.
fn shrunk_from(entry: &dyn Entry, flaw: &Flaw) -> String {
    let text = fs::read_to_string(root().join(file(entry, flaw))).unwrap_or_default();
    let mut words = text.split_whitespace().skip_while(|word| *word != "Shrunk");
    let named = words.find(|word| word.starts_with("scenarios/") && root().join(word).exists());
    named.map_or_else(|| format!("scenarios/{}.yaml", flaw.scenario), String::from)
}

/// Regenerates a flaw's scenario from the first seed that violates the flaw's property.
fn bless(entry: &dyn Entry, flaw: &Flaw) {
    let found_by = shrunk_from(entry, flaw);
    let flawed = format!("config.flaw={}", flaw.name);
    let scenario =
        prepare(&found_by, std::slice::from_ref(&flawed)).expect("the scenario is valid");
    let stop = AtomicBool::new(false);
    let (seeds, notes) = (0..10_000, Notes::default());
    let plan = Plan { seeds, jobs: 2, fail_fast: false, remembered: 1, notes, stop: &stop };
    let mut seed = None;
    sweep(&*scenario, &plan, |_, outcome| match &outcome.verdict {
        Verdict::Violated(violation) if violation.property == flaw.breaks => {
            seed = Some(outcome.seed);
            ControlFlow::Break(())
        }
        _ => ControlFlow::Continue(()),
    });
    let seed = seed.unwrap_or_else(|| panic!("no seed of {found_by} breaks {}", flaw.breaks));
    let path = file(entry, flaw);
    let status = Command::new(env!("CARGO_BIN_EXE_sim"))
        .args(["shrink", &found_by, "--set", &flawed, "--seed", &seed.to_string()])
        .args(["--lesson", "--budget", "600s", "--out", &path])
        .current_dir(root())
        .status();
    assert!(status.expect("sim runs").success(), "{path}");
}

/// Regenerates the scenarios that `BLESS` selects, and returns its value: `1` for all outdated scenarios, or the name
/// of a flaw.
fn blessed() -> Option<String> {
    #[expect(clippy::disallowed_methods, reason = "BLESS regenerates golden files")]
    let wanted = std::env::var("BLESS").ok();
    // Other tests block here until the files have been written.
    static DONE: Once = Once::new();
    DONE.call_once(|| {
        for entry in Catalogue::standard().entries() {
            for flaw in entry.flaws() {
                let is_named = wanted.as_deref() == Some(flaw.name);
                let is_wrong = || wanted.as_deref() == Some("1") && check(entry, flaw).is_err();
                if is_named || is_wrong() {
                    bless(entry, flaw);
                }
            }
        }
    });
    wanted
}

#[test]
fn every_flaw_names_an_existing_property_and_trigger() {
    for facts in sim_protocols::engines().iter().map(|engine| engine.facts()) {
        // The runner checks `reply` for every protocol.
        let is_checked = |name: &str| {
            name == "reply" || facts.properties.iter().any(|property| property.name == name)
        };
        for Flaw { name, breaks, or_breaks, trigger, .. } in facts.flaws {
            assert!(is_checked(breaks) && or_breaks.iter().all(|name| is_checked(name)), "{name}");
            let is_point = facts.points.iter().any(|point| point.name == *trigger);
            assert!(is_point || facts.messages.contains(trigger), "{name} after {trigger}");
        }
    }
}

#[test]
fn every_flaw_has_a_small_scenario_that_fails_as_it_says() {
    let _ = blessed();
    let mut wrong = Vec::new();
    for entry in Catalogue::standard().entries() {
        wrong.extend(entry.flaws().iter().filter_map(|flaw| check(entry, flaw).err()));
    }
    let how = "BLESS=1 cargo test --workspace --test scenarios flaws regenerates them";
    assert!(wrong.is_empty(), "{}\n{how}", wrong.join("\n"));
}

/// The number of entries in a list of a scenario: each is on a line that begins with a dash.
fn entries(text: &str, list: &str) -> usize {
    let lines = text.lines().skip_while(|line| *line != format!("{list}:")).skip(1);
    lines.take_while(|line| line.starts_with(' ')).filter(|line| line.starts_with("  - ")).count()
}

#[test]
fn shrunk_scenarios_have_few_faults_and_requests() {
    let _ = blessed();
    let mut sizes = Vec::new();
    for entry in Catalogue::standard().entries() {
        for flaw in entry.flaws() {
            let path = file(entry, flaw);
            let text = fs::read_to_string(root().join(&path)).unwrap_or_default();
            let (faults, requests) = (entries(&text, "faults"), entries(&text, "script"));
            // A three-way deadlock needs six requests: three that hold a lock and three that wait.
            assert!(faults <= 3 && requests <= 6, "{path}: {faults} faults, {requests} requests");
            assert!(!text.contains(" rate:"), "{path}: its requests are drawn");
            sizes.push((faults, requests));
        }
    }
    let median = |of: fn(&(usize, usize)) -> usize| {
        let mut sizes: Vec<usize> = sizes.iter().map(of).collect();
        sizes.sort_unstable();
        sizes[sizes.len() / 2]
    };
    // Showing data loss takes two requests: a write and a read.
    assert!(sizes.len() >= 20 && median(|size| size.0) <= 1 && median(|size| size.1) <= 2);
}

/// Measuring all flaws takes hours, so the table may omit some. It must not list a flaw that no longer exists.
#[test]
fn the_table_of_the_zoo_has_only_flaws_of_the_catalogue() {
    let page = fs::read_to_string(root().join("results/zoo.md")).expect("the file exists");
    let catalogue = Catalogue::standard();
    let known: Vec<&str> = catalogue.entries().flat_map(Entry::flaws).map(|it| it.name).collect();
    let rows = page.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let rows: Vec<&str> = rows.collect();
    assert!(!rows.is_empty() && rows.iter().all(|name| known.contains(name)), "{rows:?}");
}
