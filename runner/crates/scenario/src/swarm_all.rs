//! Implements `swarm: all`, a preset that randomly injects every fault that the protocol's [`FaultModel`] tolerates.
//!
//! The preset is expanded into ordinary scenario keys before compilation. Values that the author writes take
//! precedence, so any default can be overridden with the usual syntax, or removed with `~`.

use std::ops::Range;

use sim_core::adversary::ByzantineBehaviour;
use sim_core::check::builtin;
use sim_core::engine::{PropertyKind, ProtocolMetadata};
use sim_core::subject::{FaultClass, FaultModel, PermanentCrashTolerance};
use sim_core::swarm::{OutageTarget, PartitionShape};
use sim_core::time::Duration;
use sim_yaml::{Node, Value, list, map, scalar};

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

/// Returns a copy of the scenario with the defaults of `swarm: all` filled in, or `None` if it does not use that
/// preset.
pub(crate) fn expanded(tree: &Node, facts: &ProtocolMetadata) -> Option<Node> {
    let span = &requested(tree)?.span;
    let defaults = SwarmDefaultsBuilder { written: tree, facts, model: &facts.fault_model };
    let mut expanded = tree.clone();
    if tree.get("swarm").is_some_and(|swarm| swarm.text().is_some()) {
        expanded.set("swarm", None);
    }
    overlay(&mut expanded, &with_span(defaults.scenario(), span));
    let swarm = expanded.get_mut("swarm")?;
    // Triggered faults can crash, pause or isolate any number of nodes, so leave them out by default if the scenario
    // restricts those kinds of faults.
    let is_unbounded =
        |kind| at(swarm, &["faults", kind, "at_most"]).and_then(Node::text) == Some("any");
    let allows_traps = is_unbounded("crash")
        && is_unbounded("pause")
        && at(swarm, &["faults", "partition"]).is_some();
    if !allows_traps
        && at(tree, &["swarm", "faults", "traps"]).is_none()
        && let Some(faults) = swarm.get_mut("faults")
    {
        faults.set("traps", None);
    }
    Some(expanded)
}

/// Returns the keys that the scenario leaves out, and for which `swarm: all` has no default with this protocol.
pub(crate) fn missing_keys(tree: &Node, facts: &ProtocolMetadata) -> Vec<&'static str> {
    if !facts.fault_model.needs_workload {
        return Vec::new();
    }
    let defaults = SwarmDefaultsBuilder { written: tree, facts, model: &facts.fault_model };
    let mix =
        (defaults.has_clients() && defaults.lacks(&["clients", "mix"])).then_some("clients.mix");
    mix.into_iter().chain(defaults.names_no_property().then_some("expect.always")).collect()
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

/// Scales a duration by a percentage.
pub(crate) const fn percent(length: Duration, percent: u64) -> Duration {
    Duration::from_nanos((length.as_nanos() / 100).saturating_mul(percent))
}

/// Computes the default scenario keys that `swarm: all` stands for, based on the protocol's fault model.
struct SwarmDefaultsBuilder<'a> {
    written: &'a Node,
    facts: &'a ProtocolMetadata,
    model: &'a FaultModel,
}

impl SwarmDefaultsBuilder<'_> {
    fn scenario(&self) -> Node {
        let (chaos, calm) = self.phases();
        let run = map([("chaos", scalar(chaos.to_string())), ("calm", scalar(calm.to_string()))]);
        let config = map(self.model.config.iter().map(|(key, value)| (*key, scalar(*value))));
        let nodes = self.model.sizes.first().copied().unwrap_or(USUAL_NODES);
        map_of([
            ("nodes", Some(scalar(nodes.to_string()))),
            ("config", (!config.entries().is_empty()).then_some(config)),
            ("network", Some(map([("latency", self.range(1, 10))]))),
            ("disk", Some(map([("fsync", scalar(self.disk_time(2).to_string()))]))),
            ("clients", self.has_clients().then(|| self.clients(chaos, calm))),
            ("swarm", Some(self.swarm())),
            ("run", Some(run)),
            ("expect", self.names_no_property().then(|| self.expect(calm))),
        ])
    }

    fn names_no_property(&self) -> bool {
        ["always", "eventually", "violated"].iter().all(|key| self.lacks(&["expect", key]))
    }

    fn lacks(&self, path: &[&str]) -> bool {
        at(self.written, path).is_none()
    }

    /// Returns `hundredths` percent of the latency in the protocol's fault model. The default latency is 100 ms, so by
    /// default the result is `hundredths` milliseconds.
    const fn time(&self, hundredths: u64) -> Duration {
        percent(self.model.latency, hundredths)
    }

    fn range(&self, from: u64, to: u64) -> Node {
        scalar(format!("{}..{}", self.time(from), self.time(to)))
    }

    /// Like `time`, but never longer than `hundredths` milliseconds, because a slow network does not imply slow disks.
    fn disk_time(&self, hundredths: u64) -> Duration {
        self.time(hundredths).min(Duration::from_millis(hundredths))
    }

    fn timeout(&self) -> Duration {
        self.model.timeout.unwrap_or_else(|| self.time(2_000))
    }

    fn phases(&self) -> (Duration, Duration) {
        let written = |key| at(self.written, &["run", key])?.text()?.parse().ok();
        let recovery = self.model.recovery.unwrap_or_else(|| self.time(5_000).max(self.timeout()));
        let calm = written("calm").unwrap_or_else(|| percent(recovery, 400));
        (written("chaos").unwrap_or_else(|| self.time(10_000)), calm)
    }

    /// Returns whether clients should send random requests. If the scenario has a `script`, they only do so if it also
    /// has a `clients` section and no script line is assigned to a client with `by`.
    fn has_clients(&self) -> bool {
        let is_scripted = || {
            let lines = self.written.get("script").map_or(&[][..], Node::items);
            lines.iter().any(|line| line.get("by").is_some())
        };
        match self.written.get("clients") {
            Some(clients) => clients.value != Value::Null && !is_scripted(),
            None => self.lacks(&["script"]) && !self.facts.operations.is_empty(),
        }
    }

    /// Builds the default `clients` section.
    ///
    /// `calm` is the length of the fault-free phase at the end of a run. The cluster is given the first quarter of this
    /// phase to recover. Clients keep sending requests for a short while after that, and these must be answered. The
    /// clients then stop, so that the cluster has time to settle.
    fn clients(&self, chaos: Duration, calm: Duration) -> Node {
        let length = |length: Duration| Some(scalar(length.to_string()));
        let weighted = |(index, name): (usize, &&'static str)| {
            let weight = weight(self.facts, index);
            (!self.model.unanswered.contains(name)).then(|| (*name, scalar(weight.to_string())))
        };
        let mix = map(self.facts.operations.iter().enumerate().filter_map(weighted));
        map_of([
            ("count", Some(scalar("4"))),
            ("think", self.lacks(&["clients", "rate"]).then(|| self.range(10, 100))),
            ("timeout", length(self.timeout())),
            ("retry", length(self.time(200))),
            ("mix", (self.lacks(&["clients", "mix"]) && !mix.entries().is_empty()).then_some(mix)),
            ("until", length(chaos.saturating_add(percent(calm, 35)))),
        ])
    }

    fn expect(&self, calm: Duration) -> Node {
        let is_guaranteed = |name: &str| !self.model.unguaranteed.contains(&name);
        let (mut always, mut goals) = (vec![ALL.to_owned()], Vec::new());
        if self.has_clients() && is_guaranteed(builtin::REPLY) {
            goals.push((builtin::REPLY, scalar(percent(calm, 25).to_string())));
        }
        for property in &self.facts.properties {
            match (property.tense == PropertyKind::Eventually, is_guaranteed(property.name)) {
                // Give `converges` a shorter time limit than the other properties. Its limit is measured from the last
                // request rather than the last fault, and must still expire before the run ends.
                (true, true) if property.name == "converges" => {
                    goals.push((property.name, scalar(percent(calm, 55).to_string())));
                }
                (true, true) => goals.push((property.name, scalar(percent(calm, 90).to_string()))),
                (false, false) => always.push(format!("not {}", property.name)),
                (false, true) if builtin::EARLY_WARNINGS.contains(&property.name) => {
                    always.push(property.name.to_owned());
                }
                _ => {}
            }
        }
        let eventually = (!goals.is_empty()).then(|| map(goals));
        map_of([("always", Some(words(always))), ("eventually", eventually)])
    }

    /// Returns `value` if the protocol tolerates this kind of fault.
    fn if_tolerated(&self, hazard: FaultClass, value: Node) -> Option<Node> {
        self.model.tolerates(hazard).then_some(value)
    }

    fn swarm(&self) -> Node {
        let network = map_of([
            ("latency", Some(self.range(1, 100))),
            ("loss", self.if_tolerated(FaultClass::MessageLoss, scalar("0%..20%"))),
            ("duplicate", self.if_tolerated(FaultClass::Duplication, scalar("0%..20%"))),
            ("reorder", self.if_tolerated(FaultClass::Reordering, scalar("0%..30%"))),
        ]);
        let disk = map_of([
            ("fsync", Some(scalar(format!("0s..{}", self.disk_time(20))))),
            ("lose_unsynced", self.if_tolerated(FaultClass::Restarts, scalar("0%..100%"))),
            ("torn_write", self.if_tolerated(FaultClass::Restarts, scalar("0%..50%"))),
        ]);
        let clock = map_of([
            ("skew", self.if_tolerated(FaultClass::ClockSkew, self.range(0, 2_000))),
            ("drift", self.if_tolerated(FaultClass::ClockDrift, scalar("0ppm..200ppm"))),
        ]);
        // `majority_remains` disables a minority of nodes by crashing, pausing or isolating them, so it requires all
        // three kinds of faults.
        let remains = self.model.deaths == PermanentCrashTolerance::Minority
            && [FaultClass::Partitions, FaultClass::Pauses]
                .iter()
                .all(|hazard| self.model.tolerates(*hazard))
            && ["partition", "pause", "crash"].iter().all(|kind| self.keeps_fault(kind));
        map_of([
            ("keep_each", Some(scalar("70%"))),
            ("node_count", Some(words(self.sizes()))),
            ("network", Some(network)),
            ("disk", Some(disk)),
            ("clock", Some(clock)),
            ("clients", self.has_clients().then(|| self.workloads())),
            ("config", Some(self.settings())),
            ("majority_remains", remains.then(|| scalar("25%"))),
            ("faults", Some(self.faults())),
        ])
    }

    /// Whether this kind of fault is still enabled, meaning that the scenario has not removed it with `~`.
    fn keeps_fault(&self, kind: &str) -> bool {
        let is_removed =
            |path| at(self.written, path).is_some_and(|node| node.value == Value::Null);
        !is_removed(&["swarm", "faults"]) && !is_removed(&["swarm", "faults", kind])
    }

    /// Returns the cluster sizes to choose from. Sizes smaller than the scenario's node list are excluded, because the
    /// scenario may refer to any of the listed nodes.
    fn sizes(&self) -> Vec<u32> {
        let written = self.written.get("nodes").and_then(|nodes| match nodes.text() {
            Some(count) => count.replace('_', "").parse().ok(),
            None => u32::try_from(nodes.items().len()).ok(),
        });
        let least =
            written.filter(|count| *count > 0).or_else(|| self.model.sizes.first().copied());
        let least = least.unwrap_or(USUAL_NODES);
        if self.model.sizes.is_empty() {
            return (least..=least.saturating_add(2)).collect();
        }
        let larger = self.model.sizes.iter().copied().filter(|size| *size > least);
        std::iter::once(least).chain(larger).collect()
    }

    /// Builds `swarm.clients`, which varies the workload settings that the scenario does not set itself.
    fn workloads(&self) -> Node {
        let is_free = |key| self.lacks(&["clients", key]);
        map_of([
            ("think", (is_free("think") && is_free("rate")).then(|| self.range(5, 200))),
            ("keys", is_free("keys").then(|| words([1, 2, 3, 10, 30]))),
            // Restrict each run to a random subset of the operations only if nodes start quickly. Some subsets test
            // very little, such as writes without any reads, and runs with a slow startup are too expensive to waste on
            // them.
            ("mix", self.model.startup.is_zero().then(|| scalar("some"))),
        ])
    }

    /// Builds `swarm.config`, which varies the protocol settings that the scenario does not set itself.
    fn settings(&self) -> Node {
        let free = self.model.settings.iter().filter(|(key, _)| self.lacks(&["config", key]));
        map(free.map(|(key, values)| (*key, words(*values))))
    }

    fn faults(&self) -> Node {
        let fault = |every: (u64, u64), lasting: (u64, u64), more: Vec<(&str, Node)>| {
            let every = ("every", self.range(every.0, every.1));
            map([every, ("lasting", self.range(lasting.0, lasting.1))].into_iter().chain(more))
        };
        let any = || ("at_most", scalar("any"));
        let (often, seldom) = ((500, 4_000), (1_000, 5_000));
        let shapes = ("shape", words(PartitionShape::ALL.map(|(name, _)| name)));
        let swizzle = ("swizzle", scalar("50%"));
        let slow = ("fsync", self.range(20, 200));
        let rots = map([("every", self.range(500, 5_000)), ("at_most", scalar("minority"))]);
        let traps = map([
            ("at", scalar("messages")),
            ("count", scalar("3")),
            ("after", self.range(0, 50)),
            ("lasting", self.range(10, 400)),
        ]);
        map_of([
            (
                "partition",
                self.if_tolerated(FaultClass::Partitions, fault(often, (50, 3_000), vec![shapes])),
            ),
            ("crash", self.crashes()),
            (
                "pause",
                self.if_tolerated(FaultClass::Pauses, fault(often, (10, 1_500), vec![any()])),
            ),
            (
                "clog",
                self.if_tolerated(
                    FaultClass::LongDelays,
                    fault(seldom, (50, 2_000), vec![swizzle]),
                ),
            ),
            (
                "clock_stops",
                self.if_tolerated(
                    FaultClass::StoppedClocks,
                    fault(seldom, (10, 1_000), vec![any()]),
                ),
            ),
            (
                "disk_fails",
                self.if_tolerated(FaultClass::DiskErrors, fault(seldom, (1, 500), vec![any()])),
            ),
            (
                "disk_full",
                self.if_tolerated(FaultClass::DiskErrors, fault(seldom, (1, 500), vec![any()])),
            ),
            (
                "disk_slow",
                self.if_tolerated(
                    FaultClass::SlowDisks,
                    fault(seldom, (100, 1_000), vec![any(), slow]),
                ),
            ),
            ("disk_rots", self.if_tolerated(FaultClass::DiskCorruption, rots)),
            ("corrupt", self.if_tolerated(FaultClass::Byzantine, self.byzantine())),
            ("buggify", (!self.facts.sites.is_empty()).then(|| scalar(ALL))),
            ("traps", (!self.facts.messages.is_empty()).then_some(traps)),
        ])
    }

    fn crashes(&self) -> Option<Node> {
        let minority_may_die = self.model.deaths == PermanentCrashTolerance::Minority;
        let (at_most, for_ever) =
            match (self.model.tolerates(FaultClass::Restarts), minority_may_die) {
                (true, true) => ("any", "5%"),
                (true, false) => ("any", "0%"),
                (false, true) => ("minority", "100%"),
                (false, false) => return None,
            };
        Some(map([
            ("every", self.range(300, 4_000)),
            ("lasting", self.range(10, 2_000)),
            ("at_most", scalar(at_most)),
            ("aim", words(OutageTarget::ALL.map(|(name, _)| name))),
            ("mid_step", scalar("50%")),
            ("for_ever", scalar(for_ever)),
        ]))
    }

    fn byzantine(&self) -> Node {
        let forgeries = self.facts.forgeries.iter().map(|[name, _]| *name);
        let how = ByzantineBehaviour::PLAIN
            .map(ByzantineBehaviour::name)
            .into_iter()
            .chain(["late"])
            .chain(forgeries);
        map([("at_most", scalar("f")), ("how", words(how)), ("late", self.range(10, 2_000))])
    }
}

/// The cluster size to use if neither the scenario nor the protocol specifies one.
const USUAL_NODES: u32 = 3;
