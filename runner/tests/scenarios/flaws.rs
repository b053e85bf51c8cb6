//! The smallest scenario for each flaw of the catalogue: `scenarios/PROTOCOL/flaws/FLAW.yaml`, which `sim shrink` made
//! from a run of the flaw's own scenario.
//!
//! `BLESS=1 cargo test --workspace --test scenarios flaws` writes those anew that are missing or do not fail as they
//! say; `BLESS=NAME` writes that one.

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

/// A shrunk scenario must fail on every seed. It leaves next to nothing to chance, so ten of them show it.
const SEEDS: Range<u64> = 0..10;

/// The file of a flaw.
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

/// Checks that the scenario of a flaw fails as it says, on each seed, with a message that names its subject, and only
/// because of the flaw.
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
    // Without the flaw, the same world keeps the invariants of the scenario that finds the flaw.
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

/// The scenario from which the file of a flaw was shrunk; without such a file, the scenario that finds the flaw.
fn shrunk_from(entry: &dyn Entry, flaw: &Flaw) -> String {
    let text = fs::read_to_string(root().join(file(entry, flaw))).unwrap_or_default();
    let mut words = text.split_whitespace().skip_while(|word| *word != "Shrunk");
    let named = words.find(|word| word.starts_with("scenarios/") && root().join(word).exists());
    named.map_or_else(|| format!("scenarios/{}.yaml", flaw.scenario), String::from)
}

/// Writes the scenario of a flaw anew, from the first seed that violates the flaw's property.
fn bless(entry: &dyn Entry, flaw: &Flaw) {
    let found_by = shrunk_from(entry, flaw);
    let flawed = format!("config.flaw={}", flaw.name);
    let scenario = prepare(&found_by, std::slice::from_ref(&flawed)).expect("a scenario");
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
    assert!(status.expect("the tool runs").success(), "{path}");
}

/// The value of `BLESS`: `1` for all scenarios that do not fail as they say, or the name of a flaw. Writes these first.
fn blessed() -> Option<String> {
    #[expect(clippy::disallowed_methods, reason = "a test may be told to bless")]
    let wanted = std::env::var("BLESS").ok();
    // Every test here checks the files after that.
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
fn every_flaw_breaks_what_is_judged_and_is_triggered_by_a_point_or_a_message() {
    for facts in sim_protocols::engines().iter().map(|engine| engine.facts()) {
        // The runner judges `reply` for every protocol.
        let judged = |name: &str| {
            name == "reply" || facts.properties.iter().any(|property| property.name == name)
        };
        for Flaw { name, breaks, or_breaks, trigger, .. } in facts.flaws {
            assert!(judged(breaks) && or_breaks.iter().all(|name| judged(name)), "{name}");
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
    let how = "BLESS=1 cargo test --workspace --test scenarios flaws makes them anew";
    assert!(wrong.is_empty(), "{}\n{how}", wrong.join("\n"));
}

/// The number of entries in a list of a scenario: each is on a line that begins with a dash.
fn entries(text: &str, list: &str) -> usize {
    let lines = text.lines().skip_while(|line| *line != format!("{list}:")).skip(1);
    lines.take_while(|line| line.starts_with(' ')).filter(|line| line.starts_with("  - ")).count()
}

#[test]
fn small_scenarios_can_be_acted_out() {
    let _ = blessed();
    let mut sizes = Vec::new();
    for entry in Catalogue::standard().entries() {
        for flaw in entry.flaws() {
            let path = file(entry, flaw);
            let text = fs::read_to_string(root().join(&path)).unwrap_or_default();
            let (faults, requests) = (entries(&text, "faults"), entries(&text, "script"));
            // A deadlock of three has three locks, and three that wait.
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
    // A store that loses something shows it to one request that writes and one that reads.
    assert!(sizes.len() >= 20 && median(|size| size.0) <= 1 && median(|size| size.1) <= 2);
}

/// Measuring all flaws takes hours, so the table lacks some. It must not have one that is gone.
#[test]
fn the_table_of_the_zoo_has_only_flaws_of_the_catalogue() {
    let page = fs::read_to_string(root().join("results/zoo.md")).expect("it is there");
    let catalogue = Catalogue::standard();
    let known: Vec<&str> = catalogue.entries().flat_map(Entry::flaws).map(|it| it.name).collect();
    let rows = page.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let rows: Vec<&str> = rows.collect();
    assert!(!rows.is_empty() && rows.iter().all(|name| known.contains(name)), "{rows:?}");
}
