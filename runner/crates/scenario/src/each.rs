//! Implements `faults: each`, which stands for a table of ordinary scenarios with one fault each.
//!
//! The table is built in three steps:
//!
//! 1. [`EachFault::base`] removes what belongs to another fault schedule, and lets `swarm: all` supply the defaults.
//! 2. The compiled base yields a [`RowTemplate`], which can write the scenario for any timing and fault.
//! 3. The caller runs the template without a fault. From that [`Rehearsal`], [`RowTemplate::table`] chooses the nodes and
//!    the moments. For a kill during a restart, it has the caller rehearse that [`Restart`] too.

mod bounds;
mod moments;
mod rehearsal;
mod row;
mod rows;
mod selection;
mod setup;
mod single_fault;
mod targets;
mod template;

use std::ops::Range;

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_text::words::listed;
use sim_yaml::{Node, Value, list, map, scalar, with_span};

use self::bounds::ColumnBound;
pub use self::rehearsal::{NodePresence, NodeTraits, ObservedNode, Rehearsal, Restart};
pub use self::rows::{FaultTable, RowSubject};
use self::selection::{RowSelection, RowSelector};
pub use self::template::RowTemplate;
use crate::error::suggestion::{cut, limit, write};
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::model::preset::{ALL, EXTENDS, requested as requested_swarm};
use crate::model::requester::Requester;
use crate::model::table::{ADD, EACH, EXPECT, ONLY, REMOVE, requested};
use crate::read::parsed::ParsedScenario;
use crate::read::source::ScenarioSource;
use crate::read::splice::follow;

/// The length with which a scenario that needs the other keys under `faults` leaves the choice to the table.
const DEFAULT_LENGTH: &str = "default";

const LONGEST_FAULT: Duration = Duration::from_secs(24 * 60 * 60);

/// The keys that describe another fault schedule, or what that schedule must achieve. The report names them.
const IGNORED: [&[&str]; 10] = [
    &["script"],
    &["schedule"],
    &["matrix"],
    &["measure"],
    &["regression"],
    &["rules"],
    &["run", "until"],
    &["expect", "sometimes"],
    &["expect", "often"],
    &["expect", "violated"],
];

/// The keys that each row sets for itself.
const REPLACED: [&[&str]; 9] = [
    &["clients", "from"],
    &["clients", "until"],
    &["run", "for"],
    &["run", "after_recovery"],
    &["run", "load_limit"],
    &["run", "slow_load"],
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
    selection: RowSelection,
    bounds: Vec<ColumnBound>,
}

impl<'s> EachFault<'s> {
    /// Returns `None` if the scenario does not have `faults: each`.
    ///
    /// # Errors
    /// Fails if a key under `faults` is invalid, or if the rows would have no property to check.
    pub fn of(source: &'s ScenarioSource) -> Result<Option<Self>, ScenarioErrors> {
        // Syntax errors are reported when the scenario is compiled.
        let Ok(written) = ParsedScenario::new(source) else { return Ok(None) };
        let Some(word) = requested(&written.tree) else { return Ok(None) };
        let span = word.span.clone();
        let faults = written.tree.get("faults").map_or(&[][..], Node::entries).to_vec();
        let (length, selection, bounds) = Default::default();
        let mut each = Self { written, span, length, selection, bounds };
        for (key, value) in &faults {
            each.read_key(key, value).map_err(|problem| source.errors(vec![problem]))?;
        }
        if each.only_expects_violations() {
            return Err(each.error(
                "`faults: each` does not check an expected violation, and this scenario lists no other property",
                "list the properties that must hold under `expect.always`",
            ));
        }
        Ok(Some(each))
    }

    fn read_key(&mut self, key: &Node, value: &Node) -> Result<(), ScenarioDiagnostic> {
        match key.text() {
            Some(EACH) => self.length = parse_length(value)?,
            Some(ADD) => self.selection.added = RowSelector::parse_list(value)?,
            Some(REMOVE) => self.selection.removed = RowSelector::parse_list(value)?,
            Some(ONLY) if matches!(&value.value, Value::List(items) if items.is_empty()) => {
                let problem = ScenarioDiagnostic::at(value.span.clone(), "this selects no row");
                return Err(problem.help("list a node or a fault, or remove `only`"));
            }
            Some(ONLY) => self.selection.only = RowSelector::parse_list(value)?,
            Some(EXPECT) => self.bounds = ColumnBound::parse_all(value)?,
            _ => {
                let what = "`each` allows no other key than `add`, `remove`, `only` and `expect`";
                let help = cut().because("`each` chooses the faults and their times itself");
                return Err(ScenarioDiagnostic::at(key.span.clone(), what).help(help));
            }
        }
        Ok(())
    }

    /// Returns the scenario from which the rows take everything but their faults and times. Its errors point to the
    /// user's file.
    #[must_use]
    pub fn base(&self) -> ParsedScenario<'s> {
        let mut tree = self.written.tree.clone();
        exclude_violated_properties(&mut tree);
        let replaces_load = self.replaces_load();
        if replaces_load {
            remove(&mut tree, &["expect", builtin::ANSWERED_WITHIN]);
        }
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
        ParsedScenario {
            tree,
            requester: Requester::Table { replaces_load },
            ..self.written.clone()
        }
    }

    /// Whether the scenario's requests are those of its script, so that the table has to generate others.
    fn replaces_load(&self) -> bool {
        let has = |path| follow(&self.written.tree, path).is_some_and(has_value);
        has(&["script"])
            && !has(&["clients", "mix"])
            && requested_swarm(&self.written.tree).is_none()
    }

    /// Whether the scenario expects a violation, and lists no property that must hold.
    fn only_expects_violations(&self) -> bool {
        let base = self.base().tree;
        let is_property = |name: &Node| name.text().is_some_and(|it| !it.starts_with("not "));
        !listed_under(&self.written.tree, "violated").is_empty()
            && !listed_under(&base, "always").iter().any(is_property)
            && !["eventually", builtin::ANSWERED_WITHIN]
                .into_iter()
                .any(|key| follow(&base, &["expect", key]).is_some_and(has_value))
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
        let mut keys = Vec::from_iter(keys.iter().map(|key| format!("`{key}`")));
        let limits = [
            (builtin::ANSWERED_WITHIN, "`expect.answered_within`"),
            ("eventually", "the time limits in `expect.eventually`"),
        ];
        let is_dropped =
            |key| self.replaces_load() && follow(tree, &["expect", key]).is_some_and(has_value);
        keys.extend(limits.into_iter().filter(|it| is_dropped(it.0)).map(|it| it.1.into()));
        (!keys.is_empty()).then(|| format!("`faults: each` ignores {}", listed(&keys)))
    }

    fn error(&self, what: &str, help: &str) -> ScenarioErrors {
        let problem = ScenarioDiagnostic::at(self.span.clone(), what).help(help);
        self.written.source.errors(vec![problem])
    }
}

fn parse_length(value: &Node) -> Result<Option<Duration>, ScenarioDiagnostic> {
    if value.text() == Some(DEFAULT_LENGTH) {
        return Ok(None);
    }
    let error = |what| ScenarioDiagnostic::at(value.span.clone(), what);
    match value.text().and_then(|text| text.parse::<Duration>().ok()) {
        Some(length) if length > LONGEST_FAULT => {
            Err(error("this fault is too long").help(limit("24h")))
        }
        Some(length) if length >= Duration::from_millis(1) => Ok(Some(length)),
        _ => Err(error("expected the length of a fault, of at least 1ms").help(write("30s"))),
    }
}

/// Returns the names under a key of `expect`, which may have one name or a list.
fn listed_under(tree: &Node, key: &str) -> Vec<Node> {
    match follow(tree, &["expect", key]) {
        Some(name) if name.text().is_some() => vec![name.clone()],
        names => names.map_or_else(Vec::new, |names| names.items().to_vec()),
    }
}

/// Stops checking the properties under `expect.violated`. A row can neither require such a violation, which may need
/// another fault, nor fail because of it.
fn exclude_violated_properties(tree: &mut Node) {
    let mut always = listed_under(tree, "always");
    let has_all = always.iter().any(|it| it.text() == Some(ALL));
    for violated in listed_under(tree, "violated") {
        let Some(name) = violated.text() else { continue };
        let expect = tree.get_mut("expect").expect("it has the key `violated`");
        if let Some(limit) = expect.get_mut("eventually").and_then(|it| it.get_mut(name)) {
            // An absent limit would get its default.
            limit.value = Value::Null;
        } else if name == builtin::ANSWERED_WITHIN {
            expect.set(name, None);
        } else if name == builtin::DURABLE || has_all && name != builtin::SCRIPT {
            // The ending checks `durable` even if it is not listed.
            let exclusion = format!("not {name}");
            if always.iter().all(|it| it.text() != Some(&exclusion)) {
                always.push(with_span(scalar(exclusion), &violated.span));
            }
        }
        always.retain(|it| it.text() != Some(name));
        let names = Node { span: violated.span.clone(), ..list(always.clone()) };
        expect.set("always", Some(names));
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
