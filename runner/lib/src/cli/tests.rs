//! Gives one protocol to everything that turns a sweep into a verdict.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};

use clap::Parser as _;
use serde_json::Value;
use sim_scenario::ScenarioSource;
use tempfile::TempDir;

use super::execute;
use crate::assets::Assets;
use crate::cli::definition::Cli;
use crate::commands::learn;
use crate::input::failing::FailingRun;
use crate::prelude::*;
use crate::{Catalogue, TestErrorKind, assert_passes};

static GLOBAL_COUNTER: AtomicU64 = AtomicU64::new(0);

/// Each node sends one number to the others.
#[derive(Debug, Subject)]
struct Greeter {
    config: Config,
}

#[derive(Clone, Default, Debug, serde::Deserialize)]
struct Config {
    /// `leaky` takes the number from outside the run. The setting has this name because `sim learn` fills it in.
    program: Option<String>,
    #[serde(default)]
    panics: bool,
    /// Differs each time that a scenario is compiled, so that a standalone scenario is another run.
    #[serde(default, deserialize_with = "next_number")]
    edition: u64,
}

fn next_number<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    <serde::de::IgnoredAny as serde::Deserialize>::deserialize(deserializer)?;
    Ok(GLOBAL_COUNTER.fetch_add(1, Ordering::Relaxed))
}

impl Protocol for Greeter {
    type Config = Config;
    type Message = u64;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self { config: cluster.config(me).clone() }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.broadcast(match self.config.program.as_deref() {
            Some("leaky") => GLOBAL_COUNTER.fetch_add(1, Ordering::Relaxed),
            _ => self.config.edition,
        });
    }

    fn on_timer(&mut self, _: &mut Context<Self>, (): ()) {}

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: u64) {
        assert!(!self.config.panics, "a deliberate bug");
    }
}

/// A scenario of [`Greeter`] in a temporary folder.
struct Case {
    catalogue: Catalogue,
    folder: TempDir,
    scenario: PathBuf,
}

impl Case {
    fn new(program: &str, more: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let scenario = folder.path().join("greeting.yaml");
        let text = format!(
            "protocol: greeter\nnodes: [A, B]\nconfig: {{ program: {program} }}\n\
             run: {{ for: 2s, seeds: 2 }}\nexpect: {{ always: [no_panic] }}\n{more}"
        );
        fs::write(&scenario, text).unwrap();
        Self { catalogue: Catalogue::empty().with::<Greeter>(), folder, scenario }
    }

    fn sim(&self, arguments: &[&str]) -> u8 {
        let arguments = [&["sim"], arguments, &["--out", self.folder.path().to_str().unwrap()]];
        execute(&self.catalogue, &Assets::default(), &Cli::parse_from(arguments.concat()))
    }

    fn run(&self, flags: &[&str]) -> u8 {
        self.sim(&[&["run", self.scenario.to_str().unwrap(), "--quiet"], flags].concat())
    }

    fn json(&self, file: &str) -> Value {
        let file = self.folder.path().join("greeting").join(file);
        serde_json::from_slice(&fs::read(file).unwrap()).unwrap()
    }
}

#[test]
fn no_driver_passes_a_nondeterministic_protocol() {
    for (program, code, kind) in [("pure", 0, "no_violation"), ("leaky", 3, "nondeterministic")] {
        let sweep = Case::new(program, "");
        assert_eq!(sweep.run(&[]), code);
        assert_eq!(sweep.json("summary.json")["reasons"][0]["kind"], kind);

        let grid = Case::new(program, "matrix: { run.for: [2s, 3s] }");
        assert_eq!(grid.run(&[]), code);
        assert_eq!(grid.json("matrix.json")["cells"][1]["reasons"][0]["kind"], kind);

        let shards = Case::new(program, "");
        assert_eq!((shards.run(&["--shard=1/2"]), shards.run(&["--shard=2/2"])), (0, 0));
        assert_eq!(shards.sim(&["merge", shards.folder.path().to_str().unwrap()]), code);
        assert_eq!(shards.json("summary.json")["reasons"][0]["kind"], kind);

        let Case { catalogue, folder, scenario } = Case::new(program, "");
        let test = Test::of::<Greeter>().file(&scenario).regressions(folder.path().join("saved"));
        let expected = (code != 0).then_some(TestErrorKind::Nondeterministic);
        assert_eq!(test.try_run().err().map(|error| error.kind()), expected);

        let mentions_difference = |message: &String| message.contains("two runs of seed 0 differ");
        let expected = (code != 0).then_some(true);
        let panic = catch_unwind(AssertUnwindSafe(|| assert_passes(&catalogue, &scenario, &[])));
        let message = panic.err().map(|panic| *panic.downcast::<String>().unwrap());
        assert_eq!(message.as_ref().map(mentions_difference), expected);

        let source = ScenarioSource::read(&scenario).unwrap();
        let message = learn::grade(&catalogue, source, program.as_ref()).err();
        assert_eq!(message.as_ref().map(mentions_difference), expected);
    }
}

#[test]
fn every_driver_runs_the_variations_of_a_regression() {
    for (panics, code) in [(false, 0), (true, 1)] {
        let section = format!(
            "regression: {{ variations: 20, vary: [schedule], unpinned: [config.panics={panics}] }}\n"
        );
        let case = |more| Case::new("pure", &format!("{section}{more}"));
        assert_eq!(case("").run(&[]), code);
        assert_eq!(case("matrix: { run.for: [2s, 3s] }").run(&[]), code);

        let shards = case("");
        assert_eq!(shards.run(&["--shard=1/1"]), 0);
        assert_eq!(shards.sim(&["merge", shards.folder.path().to_str().unwrap()]), code);

        let Case { catalogue, folder, scenario } = case("");
        let test = Test::of::<Greeter>().file(&scenario).regressions(folder.path().join("saved"));
        assert_eq!(test.try_run().is_err(), panics);
        let panic = catch_unwind(AssertUnwindSafe(|| assert_passes(&catalogue, &scenario, &[])));
        assert_eq!(panic.is_err(), panics);
        let source = ScenarioSource::read(&scenario).unwrap();
        assert_eq!(learn::grade(&catalogue, source, "pure".as_ref()).is_err(), panics);
    }
}

#[test]
fn a_violation_that_cannot_be_replayed_is_inconclusive_in_a_sweep_and_in_a_merge() {
    let (sweep, shards) = (Case::new("leaky", ""), Case::new("leaky", ""));
    assert_eq!(sweep.run(&["--set=config.panics=true"]), 3);
    assert_eq!(shards.run(&["--set=config.panics=true", "--shard=1/1"]), 0);
    assert_eq!(shards.sim(&["merge", shards.folder.path().to_str().unwrap()]), 3);
    for case in [sweep, shards] {
        let reasons = &case.json("summary.json")["reasons"];
        assert_eq!([&reasons[0]["kind"], &reasons[1]["kind"]], ["nondeterministic", "violation"]);
    }
}

#[test]
fn a_wrong_standalone_scenario_is_a_bug_in_sim_and_the_failure_is_kept() {
    let case = Case::new("pure, panics: true, edition: any", "");
    assert_eq!(case.run(&[]), 1);
    let remark = &case.json("summary.json")["remarks"][0]["text"];
    assert!(remark.as_str().unwrap().starts_with("this is a bug in sim"), "{remark}");
    let saved = case.json("failures/no_panic-0.json");
    assert_eq!(saved["plan"], saved["text"]);
    let file = case.folder.path().join("greeting/failures/no_panic-0.json");
    let replay = Cli::parse_from(["sim", "replay", file.to_str().unwrap()]);
    assert_eq!(execute(&case.catalogue, &Assets::default(), &replay), 1);

    let source = ScenarioSource::read(&case.scenario).unwrap();
    let scenario = case.catalogue.prepare(&source).unwrap();
    let error = FailingRun::of_seed(&case.catalogue, (source, &scenario), 0, None).err().unwrap();
    assert!(error.to_string().starts_with("this is a bug in sim"), "{error}");
}

#[test]
fn a_nondeterministic_failure_is_not_blamed_on_sim() {
    let case = Case::new("leaky, panics: true", "");
    assert_eq!(case.run(&[]), 3);
    assert!(!case.json("summary.json").to_string().contains("bug in sim"));
    let source = ScenarioSource::read(&case.scenario).unwrap();
    let scenario = case.catalogue.prepare(&source).unwrap();
    assert!(FailingRun::of_seed(&case.catalogue, (source, &scenario), 0, None).unwrap().is_ok());
}
