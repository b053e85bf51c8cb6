//! Implements `swarm: all`, a preset that randomly injects every fault that the protocol's [`FaultModel`] tolerates.
//!
//! A range under `swarm` takes precedence over a top-level value, which takes precedence over the preset. A written
//! value replaces only its own default, and `~` removes one.
//!
//! The defaults are computed from the typed scenario and the model of the configured cluster. They are then added as
//! ordinary keys, because the standalone scenario of a run must repeat it even after the defaults have changed.

mod adjustments;
mod model;
mod properties;
mod ranges;
mod timing;

use std::ops::Range;

use sim_core::engine::{ConfigId, ProtocolMetadata, ValueStore};
use sim_core::subject::FaultModel;
use sim_core::time::Duration;
use sim_core::world::EnvironmentSettings;
use sim_yaml::{Node, Value, list, map, scalar};

use self::model::ConfiguredModel;
use self::properties::DefaultProperties;
use self::ranges::DefaultRanges;
use self::timing::Timing;
use crate::compile::{given, section};
use crate::error::ScenarioDiagnostic;
use crate::schema::ScenarioDocument;
use crate::{NodeConfigs, de};

/// The name of the preset that injects every tolerated fault.
pub(crate) const ALL: &str = "all";
/// The key with which a `swarm` section inherits the defaults of the [`ALL`] preset.
pub(crate) const EXTENDS: &str = "extends";

/// Returns the weight that determines how often the default workload picks an operation. Administrative operations have
/// a lower weight than ordinary operations.
pub(crate) const fn weight(facts: &ProtocolMetadata, operation: usize) -> u32 {
    if operation < facts.usual_operations { 8 } else { 1 }
}

/// If the scenario has `swarm: all` or `swarm: { extends: all }`, returns the YAML node of the word `all`.
pub(crate) fn requested(tree: &Node) -> Option<&Node> {
    let swarm = tree.get("swarm")?;
    Some(swarm.get(EXTENDS).unwrap_or(swarm)).filter(|word| word.text() == Some(ALL))
}

/// The result of applying `swarm: all` to a scenario.
#[derive(Clone, Debug)]
pub(crate) struct Preset {
    /// The scenario with the defaults filled in.
    pub(crate) tree: Node,
    /// The model of the configured cluster. Its latency is the unit of the faults' times.
    pub(crate) model: FaultModel,
    /// The keys that the preset would vary if the scenario did not set them.
    pub(crate) pinned: Vec<String>,
    /// The warnings for the verdict.
    pub(crate) warnings: Vec<String>,
    /// Whether clients wait for their replies in runs that check liveness, despite a `rate`.
    closes_the_loop: bool,
    /// Whether the settings of regions and links take precedence over those that a seed draws.
    keeps_written_links: bool,
}

impl Preset {
    /// Applies the preset, or returns `None` if the scenario does not use it. `configs` parses the protocol's configs in
    /// a scenario, including those that it varies.
    pub(crate) fn apply(
        written: &Node,
        facts: &ProtocolMetadata,
        terms: &mut dyn ValueStore,
        configs: impl FnOnce(&Node, &mut dyn ValueStore) -> Vec<NodeConfigs<ConfigId>>,
    ) -> Result<Option<Self>, Vec<ScenarioDiagnostic>> {
        let Some(Node { span, .. }) = requested(written) else { return Ok(None) };
        let mut tree = written.clone();
        if written.get("swarm").is_some_and(|swarm| swarm.text().is_some()) {
            tree.set("swarm", None);
        }
        // An invalid value counts as absent here, and is reported when the result is compiled.
        let mut problems = Vec::new();
        let document = &de::read::<ScenarioDocument>(&tree, &mut problems).ok_or(problems)?;
        let mut configured = tree.clone();
        overlay(&mut configured, &map_of([("config", config(&facts.fault_model))]));
        let model = ConfiguredModel::new(document, &configs(&configured, terms), facts, terms);
        let inputs = Inputs { written, document, facts, model };
        inputs.require_workload(span)?;
        Ok(Some(inputs.fill(tree, span)))
    }

    /// Adapts the environment that a seed has drawn from `base`.
    pub(crate) fn adjust(&self, base: &EnvironmentSettings, world: &mut EnvironmentSettings) {
        if self.closes_the_loop {
            adjustments::close_the_loop(world);
        }
        if self.keeps_written_links {
            adjustments::keep_written_links(base, world);
        }
    }
}

/// Everything that the defaults depend on.
struct Inputs<'a> {
    /// The scenario as YAML, for what `document` does not hold: the protocol's settings, and the keys that are `~`.
    written: &'a Node,
    document: &'a ScenarioDocument,
    facts: &'a ProtocolMetadata,
    model: ConfiguredModel,
}

impl Inputs<'_> {
    fn fill(&self, mut tree: Node, span: &Range<usize>) -> Preset {
        let (document, model) = (self.document, &self.model.faults);
        let properties = DefaultProperties::new(self);
        let timing = Timing::new(document, model, &properties);
        let (swarm, mut pinned) = DefaultRanges::build(self, &timing);
        let defaults = map_of([
            ("nodes", Some(scalar(self.model.sizes[0].to_string()))),
            ("config", config(model)),
            ("network", Some(map([("latency", range(model.latency, 1, 10))]))),
            ("disk", Some(map([("fsync", time(self.disk_time(2)))]))),
            ("clients", self.has_clients().then(|| self.clients(&timing))),
            ("swarm", Some(swarm)),
            ("resume", document.ties.is_none().then(|| scalar("seeded"))),
            ("run", Some(map([("chaos", time(timing.chaos)), ("calm", time(timing.calm))]))),
            ("expect", Some(properties.expect(&timing))),
        ]);
        overlay(&mut tree, &with_span(defaults, span));
        if let Some(expect) = tree.get_mut("expect") {
            properties.complete(expect, self);
        }

        let mut warnings = properties.warnings;
        let calm = section(&document.run).and_then(|run| given(&run.calm));
        if let Some(calm) = calm.filter(|calm| !calm.is_zero() && *calm < timing.calm)
            && let Some(run) = tree.get_mut("run")
        {
            run.set("calm", Some(with_span(time(timing.calm), span)));
            warnings.push(format!(
                "`run.calm: {calm}` is too short for the default liveness limits, so {} is used; \
                 to keep it, set or remove the limits under `expect.eventually`",
                timing.calm
            ));
        }
        let closes_the_loop = !properties.is_explicit
            && at(&tree, &["expect", "eventually"]).is_some()
            && section(&document.clients).is_some_and(|clients| clients.rate.is_some());
        if closes_the_loop {
            pinned.push("clients.rate (a closed loop in runs that check liveness)".into());
        }
        let ranges = section(&document.swarm);
        let keeps_written_links = section(&document.network)
            .is_some_and(|network| network.links.is_some() || network.regions.is_some())
            && ranges.is_none_or(|ranges| {
                let network = section(&ranges.network);
                ranges.priorities.is_none() && network.is_none_or(|it| it.latency.is_none())
            });
        if keeps_written_links {
            pinned.push("the settings of links and regions".into());
        }
        let model = model.latency_up_to(timing.fault_unit);
        Preset { tree, model, pinned, warnings, closes_the_loop, keeps_written_links }
    }

    /// Fails if the scenario leaves out a workload that the protocol has no default for.
    fn require_workload(&self, span: &Range<usize>) -> Result<(), Vec<ScenarioDiagnostic>> {
        let lacks_mix = section(&self.document.clients).is_none_or(|it| it.mix.is_none());
        let lacks_properties = section(&self.document.expect).is_none_or(|it| {
            it.always.is_none() && it.eventually.is_none() && it.violated.is_none()
        });
        let keys = match (self.has_clients() && lacks_mix, lacks_properties) {
            _ if !self.model.faults.needs_workload => return Ok(()),
            (false, false) => return Ok(()),
            (true, false) => "`clients.mix`",
            (false, true) => "`expect.always`",
            (true, true) => "`clients.mix` and `expect.always`",
        };
        let message =
            "`swarm: all` cannot tell which operations and properties these nodes support";
        let help = format!("add {keys}; `sim list {}` shows the choices", self.facts.name);
        Err(vec![ScenarioDiagnostic::at(span.clone(), message).help(help)])
    }

    /// Whether the scenario sets this key, or a section around it, to `~`.
    fn removes(&self, path: &[&str]) -> bool {
        let mut nodes = (1..=path.len()).filter_map(|length| at(self.written, &path[..length]));
        nodes.any(|node| node.value == Value::Null)
    }

    /// Returns `hundredths` percent of the model's latency, but at most `hundredths` milliseconds, because a slow network
    /// does not imply slow disks.
    fn disk_time(&self, hundredths: u64) -> Duration {
        percent(self.model.faults.latency, hundredths).min(Duration::from_millis(hundredths))
    }

    /// Returns whether clients should send random requests. If the scenario has a `script`, they only do so if it also
    /// has a `clients` section and no script line is assigned to a client with `by`.
    fn has_clients(&self) -> bool {
        let ScenarioDocument { clients, script, .. } = self.document;
        if clients.is_some() {
            let mut lines = section(script).into_iter().flatten();
            return lines.all(|line| line.value.as_ref().is_none_or(|line| line.by.is_none()));
        }
        script.is_none() && !self.removes(&["clients"]) && !self.facts.operations.is_empty()
    }

    /// Builds the default `clients` section.
    fn clients(&self, timing: &Timing) -> Node {
        let written = section(&self.document.clients);
        let sent = self.facts.operations.iter().enumerate().filter(|it| self.model.sends(it.1));
        let mix =
            map(sent.map(|(index, name)| (*name, scalar(weight(self.facts, index).to_string()))));
        let needs_mix = written.is_none_or(|it| it.mix.is_none()) && !mix.entries().is_empty();
        map_of([
            ("count", Some(scalar("4"))),
            (
                "think",
                written.is_none_or(|it| it.rate.is_none()).then(|| range(timing.unit, 10, 100)),
            ),
            ("timeout", Some(time(timing.timeout))),
            ("retry", Some(time(percent(timing.unit, 200)))),
            ("mix", needs_mix.then_some(mix)),
            ("until", Some(time(timing.chaos.saturating_add(timing.clients_stop)))),
        ])
    }
}

/// Builds the default `config` section, if the model has one.
fn config(model: &FaultModel) -> Option<Node> {
    let entries = model.config.iter().map(|(key, value)| (*key, scalar(*value)));
    (!model.config.is_empty()).then(|| map(entries))
}

/// Follows the keys in `path` through nested YAML maps, and returns the value that they lead to.
pub(crate) fn at<'t>(tree: &'t Node, path: &[&str]) -> Option<&'t Node> {
    path.iter().try_fold(tree, |node, key| node.get(key))
}

/// Recursively copies into `written` the entries of `defaults` that it does not already have. If `written` sets a key
/// to `~` (null), that key is removed instead of getting its default.
fn overlay(written: &mut Node, defaults: &Node) {
    let Value::Map(entries) = &mut written.value else { return };
    for (key, default) in defaults.entries() {
        match entries.iter().position(|(known, _)| known.text() == key.text()) {
            Some(place) if entries[place].1.value == Value::Null => drop(entries.remove(place)),
            Some(place) => overlay(&mut entries[place].1, default),
            None => entries.push((key.clone(), default.clone())),
        }
    }
}

/// Recursively sets the source position of a generated value to `span`, so that errors in it point at `swarm: all`.
fn with_span(node: Node, span: &Range<usize>) -> Node {
    let value = match node.value {
        Value::List(items) => {
            Value::List(items.into_iter().map(|item| with_span(item, span)).collect())
        }
        Value::Map(entries) => {
            let entry = |(key, value)| (with_span(key, span), with_span(value, span));
            Value::Map(entries.into_iter().map(entry).collect())
        }
        value => value,
    };
    Node { value, span: span.clone(), ..node }
}

/// Builds a YAML map, skipping the entries whose value is `None`.
fn map_of<const N: usize>(entries: [(&str, Option<Node>); N]) -> Node {
    map(entries.into_iter().filter_map(|(key, value)| Some((key, value?))))
}

fn words<T: ToString>(words: impl IntoIterator<Item = T>) -> Node {
    list(words.into_iter().map(|word| scalar(word.to_string())).collect())
}

fn time(length: Duration) -> Node {
    scalar(length.to_string())
}

/// Builds a range of durations from two percentages of `unit`. With the default unit, they are milliseconds.
fn range(unit: Duration, from: u64, to: u64) -> Node {
    scalar(format!("{}..{}", percent(unit, from), percent(unit, to)))
}

/// Scales a duration by a percentage.
pub(crate) const fn percent(length: Duration, percent: u64) -> Duration {
    Duration::from_nanos((length.as_nanos() / 100).saturating_mul(percent))
}
