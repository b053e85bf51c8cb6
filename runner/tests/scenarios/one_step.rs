//! Takes one step away from the two-line `swarm: all` scenario of every protocol. The correct protocol must not fail,
//! the written value must be used, and no property may be dropped. `one_step.txt` lists the exceptions.
//!
//! `SIM` names the binary, `SHARD=K/N` selects a part of the cases, and `ONLY` selects those that contain its text.

#![expect(clippy::disallowed_methods, reason = "CI selects the cases through the environment")]
#![expect(clippy::print_stdout, reason = "the log of CI lists the cases that did not pass")]

mod common_steps;
mod steps;

use std::collections::BTreeSet;
use std::process::{Command, Output};
use std::sync::LazyLock;
use std::{env, fs};

use serde_json::Value;
use sim_core::Duration;
use sim_core::internal::engine::{PropertyKind, ProtocolMetadata};
use sim_core::internal::hash::content;
use sim_yaml::Node;

use crate::shard;

/// Every protocol checks liveness on at least two of these seeds.
const SEEDS: &str = "0..33";
const PAIRS_PER_PROTOCOL: u64 = 10;

/// What an entry of `one_step.txt` allows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Exception {
    Refused,
    Weaker,
    Stalls,
    Unsafe,
}

/// Returns the protocol, step and exception of each entry in `one_step.txt`.
fn exceptions() -> impl Iterator<Item = (&'static str, &'static str, Exception)> {
    static LIST: LazyLock<String> = LazyLock::new(|| {
        fs::read_to_string(crate::root().join("runner/tests/one_step.txt"))
            .expect("the list exists")
    });
    let lines = LIST.lines();
    lines.filter(|line| !line.is_empty() && !line.starts_with('#')).flat_map(|line| {
        let columns: Vec<&str> = line.split('|').map(str::trim).collect();
        let (exception, step, protocols) = match columns[..] {
            ["refused", step, protocols] => (Exception::Refused, step, protocols),
            ["weaker", step, protocols] => (Exception::Weaker, step, protocols),
            ["stalls", step, protocols] => (Exception::Stalls, step, protocols),
            ["unsafe", step, protocols] => (Exception::Unsafe, step, protocols),
            _ => panic!("invalid entry: {line}"),
        };
        protocols.split(' ').map(move |protocol| (protocol, step, exception))
    })
}

fn exception(protocol: &str, step: &str) -> Option<Exception> {
    exceptions().find(|it| (it.0, it.1) == (protocol, step)).map(|it| it.2)
}

pub(crate) fn sim() -> Command {
    Command::new(env::var_os("SIM").unwrap_or_else(|| env!("CARGO_BIN_EXE_sim").into()))
}

/// Returns each protocol that has a default workload, with its steps.
fn protocols() -> Vec<(ProtocolMetadata, Vec<String>)> {
    let schema = sim().arg("schema").output().expect("sim runs").stdout;
    let schema: Value = serde_json::from_slice(&schema).expect("the schema is JSON");
    let engines = sim_protocols::engines();
    let all = engines.iter().map(|engine| engine.metadata());
    let with_steps = |metadata| {
        let steps = steps::of(&metadata, &schema);
        (metadata, steps)
    };
    all.filter(|metadata| !metadata.fault_model.needs_workload).map(with_steps).collect()
}

fn split(step: &str) -> (&str, &str) {
    step.split_once('=').expect("a step is an override")
}

struct Case<'a> {
    metadata: &'a ProtocolMetadata,
    steps: Vec<&'a str>,
    allowed: Vec<Exception>,
}

impl Case<'_> {
    fn name(&self) -> String {
        format!("{} {}", self.metadata.name, self.steps.join(" "))
    }

    /// Checks the case, and returns the exit code of its sweep.
    fn check(&self) -> Result<i32, String> {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let text = format!("protocol: {}\nswarm: all\n", self.metadata.name);
        fs::write(folder.path().join("all.yaml"), text).expect("the folder is writable");
        let run = |arguments: &[&str]| -> Output {
            let mut command = sim();
            command.current_dir(&folder).args(arguments).arg("all.yaml");
            let overrides = self.steps.iter().flat_map(|step| common_steps::overrides(step));
            command.args(overrides.map(|it| format!("--set={it}")));
            command.output().expect("sim runs")
        };
        let output = run(&["run", "--seeds", SEEDS, "--fail-fast", "--jobs=1", "--out=out"]);
        let code = match output.status.code() {
            Some(2) if self.allowed.contains(&Exception::Refused) => return Ok(2),
            Some(code @ (0 | 1 | 3)) => code,
            _ => {
                return Err(format!(
                    "{}: {}",
                    output.status,
                    String::from_utf8_lossy(&output.stderr)
                ));
            }
        };
        let summary = fs::read(folder.path().join("out/all/summary.json")).expect("a summary");
        self.check_properties(code, &serde_json::from_slice(&summary).expect("it is JSON"))?;
        for seed in 0..3 {
            let text = run(&["replay", "--as-scenario", &format!("--seed={seed}")]).stdout;
            let plan = sim_yaml::read(&String::from_utf8_lossy(&text)).expect("a scenario");
            if let Some(step) = self.steps.iter().find(|step| !is_used(step, &plan, seed == 0)) {
                return Err(format!("seed {seed} does not use `{step}`"));
            }
        }
        Ok(code)
    }

    fn check_properties(&self, code: i32, summary: &Value) -> Result<(), String> {
        let names = |list: &str, key: &str| -> BTreeSet<&str> {
            let entries = summary[list].as_array().into_iter().flatten();
            entries.filter_map(|entry| entry[key].as_str()).collect()
        };
        let ProtocolMetadata { properties, operations, fault_model, opt_in_properties, .. } =
            self.metadata;
        let reply = (!operations.is_empty()).then_some(("reply", PropertyKind::Eventually));
        let known = properties.iter().map(|it| (it.name, it.kind)).chain(reply);
        let of_ending =
            [("still_works", PropertyKind::Eventually), ("durable", PropertyKind::History)];
        // A panic is not among the known properties, so no exception allows it.
        let may_fail = |name: &&str| {
            known.clone().chain(of_ending).filter(|it| it.0 == *name).any(|(_, kind)| {
                self.allowed.contains(&Exception::Unsafe)
                    || kind == PropertyKind::Eventually && self.allowed.contains(&Exception::Stalls)
            })
        };
        let violated = names("failures", "property");
        if code == 1 && (violated.is_empty() || !violated.iter().all(may_fail)) {
            return Err(format!("violates {violated:?}"));
        }
        let checked = names("properties", "name");
        let mut guaranteed = known
            .clone()
            .map(|it| it.0)
            .filter(|it| !fault_model.unguaranteed.contains(it) && !opt_in_properties.contains(it));
        // The preset foresees some stalls, and then leaves out the liveness properties.
        let may_stall = |name| {
            self.allowed.contains(&Exception::Stalls)
                && known.clone().any(|it| it == (name, PropertyKind::Eventually))
        };
        match guaranteed.find(|name| !checked.contains(name) && !may_stall(*name)) {
            Some(name) if !self.allowed.contains(&Exception::Weaker) => {
                Err(format!("drops `{name}`"))
            }
            _ => Ok(()),
        }
    }
}

/// Whether the standalone scenario of a run has the value that `step` wrote.
fn is_used(step: &str, plan: &Node, checks_liveness: bool) -> bool {
    let (key, value) = split(step);
    let at = |path: &str| path.split('.').try_fold(plan, |node, key| node.get(key));
    let items = |key| at(key).map_or(&[][..], Node::items);
    let is_same = |found: Option<&Node>| found.map_or(value == "0%", |it| it.text() == Some(value));
    let covers = |path| {
        let found = at(path).and_then(|node| node.text()?.parse::<Duration>().ok());
        !checks_liveness || found >= value.parse().ok()
    };
    match key.split_once('.') {
        None => value.parse().map_or_else(
            |_| items("nodes").iter().any(|node| node.get("config").is_some()),
            |size: usize| items("nodes").len() == size,
        ),
        Some(("network", name)) if name != "ordered" => {
            let mut links = items("faults").iter().filter(|fault| fault.get("link").is_some());
            is_same(at(key)) && links.all(|link| link.get(name).is_none_or(|it| is_same(Some(it))))
        }
        Some(("clock", name)) => items("nodes")
            .iter()
            .filter_map(|node| node.get("clock"))
            .all(|it| it.get(name).is_none()),
        Some(("run", _)) => covers("run.for"),
        Some(("expect", "always")) => items(key).iter().any(|it| is_same(Some(it))),
        Some(("expect", _)) => covers(key),
        Some(("clients", "rate")) if checks_liveness => at(key).xor(at("clients.think")).is_some(),
        Some(_) => is_same(at(key)),
    }
}

/// Checks the selected cases. A case's shard depends only on its name, so a new case does not move the others.
fn check_all<'a>(cases: impl Iterator<Item = Case<'a>>) {
    let shard = shard::selected();
    let only = env::var("ONLY").unwrap_or_default();
    let is_selected = |name: &str| shard::contains(shard, content(name)) && name.contains(&only);
    let (mut ran, mut problems) = (0, 0);
    for case in cases.filter(|case| is_selected(&case.name())) {
        ran += 1;
        match case.check() {
            Ok(0) => {}
            Ok(code) => println!("{}: exit code {code}", case.name()),
            Err(problem) => {
                println!("{}: WRONG: {problem}", case.name());
                problems += 1;
            }
        }
    }
    println!("{ran} cases");
    assert!(ran > 0 && problems == 0, "{problems} of {ran} cases are wrong");
}

#[test]
#[ignore = "needs a release build: `.ci/run sweeps`"]
fn single_steps_respect_the_scenario() {
    let protocols = protocols();
    for (protocol, step, _) in exceptions() {
        let mut steps = protocols.iter().filter(|it| it.0.name == protocol).flat_map(|it| &it.1);
        assert!(steps.any(|it| it == step), "`{protocol} {step}` is listed, but is not a case");
    }
    check_all(protocols.iter().flat_map(|(metadata, steps)| {
        steps.iter().map(move |step| {
            let allowed = exception(metadata.name, step).into_iter().collect();
            Case { metadata, steps: vec![step], allowed }
        })
    }));
}

/// Two values can conflict although each is harmless, as a short timeout does with a slow link. A pair may therefore be
/// refused or stall, but it must stay safe.
#[test]
#[ignore = "needs a release build: `.ci/run nightly sweeps`"]
fn random_pairs_of_steps_are_safe() {
    let (protocols, salt) = (protocols(), &env::var("SALT").unwrap_or_default());
    check_all(protocols.iter().flat_map(|(metadata, steps)| {
        (0..PAIRS_PER_PROTOCOL).filter_map(move |pair| {
            let mut steps: Vec<&str> = steps.iter().map(String::as_str).collect();
            steps.sort_by_key(|step| content(&(salt, metadata.name, pair, step)));
            steps.truncate(2);
            let listed = steps.iter().filter_map(|step| exception(metadata.name, step));
            let allowed = listed.chain([Exception::Refused, Exception::Stalls]).collect();
            (split(steps[0]).0 != split(steps[1]).0).then_some(Case { metadata, steps, allowed })
        })
    }));
}
