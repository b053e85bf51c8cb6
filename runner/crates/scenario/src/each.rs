//! Implements `faults: each`, which stands for a table of ordinary scenarios with one fault each.
//!
//! The table is built in three steps:
//!
//! 1. [`EachFault::base`] removes what belongs to another fault schedule, and lets `swarm: all` supply the defaults.
//! 2. The compiled base yields a [`RowTemplate`], which can write the scenario for any timing and fault.
//! 3. The caller runs the template without a fault. From that [`Rehearsal`], [`RowTemplate::table`] chooses the nodes and
//!    the moments.

mod rows;
mod template;

use std::ops::Range;

use sim_core::time::Duration;
use sim_text::suggest;
use sim_text::words::listed;
use sim_yaml::{Node, Value, list, map, scalar, with_span};

pub use self::rows::{FaultTable, NodePresence, ObservedNode, Rehearsal};
pub use self::template::RowTemplate;
use crate::compile::swarm_all::{ALL, EXTENDS, Requester};
use crate::error::suggestion::{cut, limit, write};
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::read::splice::follow;
use crate::{ParsedScenario, ScenarioSource};

/// The value of `faults` that asks for the table, and the key under `faults` that also sets the length of a fault.
pub(crate) const EACH: &str = "each";

const LONGEST_FAULT: Duration = Duration::from_secs(24 * 60 * 60);

/// The keys that describe another fault schedule, or what that schedule must achieve. The report names them.
const IGNORED: [&[&str]; 11] = [
    &["script"],
    &["schedule"],
    &["matrix"],
    &["measure"],
    &["regression"],
    &["rules"],
    &["run", "until"],
    &["expect", "sometimes"],
    &["expect", "often"],
    &["expect", "measured"],
    &["expect", "violated"],
];

/// The keys that each row sets for itself.
const REPLACED: [&[&str]; 6] = [
    &["clients", "from"],
    &["clients", "until"],
    &["run", "for"],
    &["run", "chaos"],
    &["run", "calm"],
    &["run", "seeds"],
];

/// A scenario that has `faults: each`.
pub struct EachFault<'s> {
    written: ParsedScenario<'s>,
    /// The position of the word `each`.
    span: Range<usize>,
    /// How long each fault lasts, if the scenario says so.
    length: Option<Duration>,
}

impl<'s> EachFault<'s> {
    /// Returns `None` if the scenario does not have `faults: each`.
    ///
    /// # Errors
    /// Fails if the length of the faults is invalid.
    pub fn of(source: &'s ScenarioSource) -> Result<Option<Self>, ScenarioErrors> {
        // Syntax errors are reported when the scenario is compiled.
        let Ok(written) = ParsedScenario::new(source) else { return Ok(None) };
        let Some(word) = requested(&written.tree) else { return Ok(None) };
        let span = word.span.clone();
        let faults = written.tree.get("faults").map_or(&[][..], Node::entries);
        let mut length = None;
        for (key, value) in faults {
            length = Some(parse_length(key, value).map_err(|it| source.errors(vec![it]))?);
        }
        Ok(Some(Self { written, span, length }))
    }

    /// Returns the scenario from which the rows take everything but their faults and times. Its errors point to the
    /// user's file.
    #[must_use]
    pub fn base(&self) -> ParsedScenario<'s> {
        let mut tree = self.written.tree.clone();
        check_violated_properties(&mut tree);
        for path in IGNORED.iter().chain(&REPLACED) {
            remove(&mut tree, path);
        }
        tree.set("faults", None);
        tree.set("explore", None);
        // Every row has its own `run`, so a null there has nothing to remove.
        if tree.get("run").is_some_and(|run| run.value == Value::Null) {
            tree.set("run", None);
        }
        let null = || Node { value: Value::Null, ..scalar("") };
        let removed = ["node_count", "config", "faults"].map(|key| (key, null()));
        let mut swarm =
            with_span(map(removed.into_iter().chain([(EXTENDS, scalar(ALL))])), &self.span);
        if let Value::Map(entries) = &mut swarm.value {
            // An error about the entry quotes its key, so that keeps its position too.
            let startup = tree.get("swarm").and_then(|written| written.entry("startup"));
            entries.extend(startup.map(|(key, value)| (key.clone(), value.clone())));
        }
        tree.set("swarm", Some(swarm));
        ParsedScenario { tree, requester: Requester::Table, ..self.written.clone() }
    }

    /// Names the keys of the scenario that have no effect on the table.
    fn remark_on_ignored_keys(&self) -> Option<String> {
        let tree = &self.written.tree;
        let is_set = |path: &&&[&str]| follow(tree, path).is_some_and(has_value);
        let mut keys = Vec::from_iter(IGNORED.iter().filter(is_set).map(|path| path.join(".")));
        // With `--set faults=each`, the times and seeds in the file were not meant for the table.
        let is_overridden = |key: &str| {
            let paths = self.written.source.overrides.iter().filter_map(|it| it.split_once('='));
            paths
                .map(|(path, _)| path.trim())
                .any(|path| path == key || path.split('.').next() == Some(key))
        };
        let replaced = REPLACED.iter().filter(is_set).map(|path| path.join("."));
        keys.extend(replaced.filter(|key| is_overridden(key) || !is_overridden("faults")));
        // The other keys of a swarm are about its faults, which the table obviously replaces.
        let ranges = ["node_count", "config", "network", "disk", "clock", "clients"];
        let has_range = |key: &&str| follow(tree, &["swarm", key]).is_some_and(has_value);
        keys.extend(ranges.into_iter().filter(has_range).map(|key| format!("swarm.{key}")));
        let keys = Vec::from_iter(keys.iter().map(|key| format!("`{key}`")));
        (!keys.is_empty()).then(|| format!("`faults: each` ignores {}", listed(&keys)))
    }

    fn error(&self, what: &str, help: &str) -> ScenarioErrors {
        let problem = ScenarioDiagnostic::at(self.span.clone(), what).help(help);
        self.written.source.errors(vec![problem])
    }
}

/// Returns the word `each` in `faults: each` or `faults: { each: 30s }`.
fn requested(tree: &Node) -> Option<&Node> {
    let faults = tree.get("faults")?;
    let word = faults.entry(EACH).map_or(faults, |(key, _)| key);
    (word.text() == Some(EACH)).then_some(word)
}

/// Returns the error for a scenario that is about to be compiled as a single one, but is a table or is meant to be one.
pub(crate) fn refusal(tree: &Node) -> Option<ScenarioDiagnostic> {
    if let Some(word) = requested(tree) {
        let what = "`faults: each` stands for many scenarios, and this command needs a single one";
        let help =
            "`sim run` saves the scenario of each row in its results folder; use one of those";
        return Some(ScenarioDiagnostic::at(word.span.clone(), what).help(help));
    }
    let faults = tree.get("faults")?;
    let word = if let [only] = faults.items() { only } else { faults };
    let text = word.text()?;
    if !["all", "every"].contains(&text) {
        suggest::closest(text, [EACH])?;
    }
    let what = "`faults` must be a list of faults, or the word `each`";
    Some(ScenarioDiagnostic::at(faults.span.clone(), what).help(write(EACH)))
}

fn parse_length(key: &Node, value: &Node) -> Result<Duration, ScenarioDiagnostic> {
    if key.text() != Some(EACH) {
        let help = cut().because("`each` chooses the faults and their times itself");
        return Err(
            ScenarioDiagnostic::at(key.span.clone(), "`each` allows no other key").help(help)
        );
    }
    let error = |what| ScenarioDiagnostic::at(value.span.clone(), what);
    match value.text().and_then(|text| text.parse::<Duration>().ok()) {
        Some(length) if length > LONGEST_FAULT => {
            Err(error("this fault is too long").help(limit("24h")))
        }
        Some(length) if length >= Duration::from_millis(1) => Ok(length),
        _ => Err(error("expected the length of a fault, of at least 1ms").help(write("30s"))),
    }
}

/// Adds the invariants under `expect.violated` to `expect.always`, so that the table shows which fault violates them.
fn check_violated_properties(tree: &mut Node) {
    let Some(expect) = tree.get_mut("expect") else { return };
    let names = |key| match expect.get(key) {
        Some(name) if name.text().is_some() => vec![name.clone()],
        names => names.map_or_else(Vec::new, |names| names.items().to_vec()),
    };
    let (mut always, violated) = (names("always"), names("violated"));
    let is_invariant = |name: &Node| {
        name.text().is_some_and(|name| {
            follow(expect, &["eventually", name]).is_none() && expect.get(name).is_none()
        })
    };
    let added = Vec::from_iter(violated.into_iter().filter(is_invariant));
    if let Some(first) = added.first() {
        let span = first.span.clone();
        always.extend(added);
        expect.set("always", Some(Node { span, ..list(always) }));
    }
}

/// Whether a value contains anything but `~`.
fn has_value(node: &Node) -> bool {
    match &node.value {
        Value::Null => false,
        Value::Map(entries) => entries.iter().any(|(_, value)| has_value(value)),
        Value::Scalar { .. } | Value::List(_) => true,
    }
}

fn remove(tree: &mut Node, path: &[&str]) {
    match path {
        [] => {}
        [key] => tree.set(key, None),
        [key, rest @ ..] => tree.get_mut(key).into_iter().for_each(|it| remove(it, rest)),
    }
}
