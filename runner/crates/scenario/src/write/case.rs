//! Converts one run into a standalone scenario that explicitly lists the faults and settings that were randomly
//! generated for the run. The new scenario uses the same seed, so all other random choices stay the same and the run is
//! reproduced exactly.

use sim_core::adversary::ByzantineBehaviour;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::check::builtin;
use sim_core::engine::{AdminRequests, ProtocolMetadata};
use sim_core::fault::{
    AvailabilityChange, DiskFault, Fault, FaultCategory, FaultEffect, FaultKind, FaultPlan,
    FaultTargets,
};
use sim_core::id::{MachineId, NodeId};
use sim_core::rng::RootRngKeys;
use sim_core::time::{Duration, Time};
use sim_core::trap::{MessageTampering, Trigger, TriggeredAction, TriggeredFault};
use sim_core::world::{Endpoint, EnvironmentSettings, LinkSettings, RequestPacing};
use sim_yaml::{Node, Value, document, list, map, scalar};

use crate::compile::{FaultTypeDefinition, merged};
use crate::draw::tactics::LongOutage;
use crate::draw::{GeneratedRequest, may_stop_serving};
use crate::read::spelling;
use crate::read::yaml;
use crate::write::schedule_entry::{ScheduleEntryFields, step_name};
use crate::{CompiledScenario, ending};
use sim_text::names::NodeNames;

/// Rewrites the scenario in `text` so that it explicitly lists the faults and settings that were randomly generated for
/// one run. Also adds `decisions` to the scenario's schedule.
///
/// # Panics
/// If the text is not a valid scenario.
pub fn explicit(
    text: &str,
    (scenario, facts): (&CompiledScenario, &ProtocolMetadata),
    seed: u64,
    decisions: &[ScheduleEntryFields],
) -> String {
    let drawn = scenario.draw(seed);
    let world = &drawn.to_released();
    let (names, base) = (&scenario.outline.names, &scenario.outline.world);
    let mut tree = match &scenario.preset {
        Some(preset) => preset.tree.clone(),
        None => yaml::parse(text).expect("the text has been parsed before"),
    };
    spelling::to_identifiers(&mut tree, facts.renames);
    let drawn_config = scenario.outline.knobs.drawn(seed);
    let grace = LongOutage::grace(&drawn.plan);
    let mut builder = ScenarioBuilder { tree, names, world };
    let about = builder.get("about").and_then(Node::text).map(|about| scalar(about.trim()));
    builder.set("about", about);
    builder.nodes(&RootRngKeys::new(seed));
    if builder.get("swarm").is_some() {
        builder.set("swarm", None);
        if !drawn_config.entries().is_empty() {
            builder.set("config", Some(merged(builder.get("config"), &drawn_config)));
        }
        builder.set("disk", Some(disk(world)));
        builder.limit_triggers();
        builder.faults(&drawn.plan, &world.traps[base.traps.len()..], facts);
        builder.workload(base, facts.operations);
        if let (Some(admin), None) = (&drawn.admin, &scenario.admin) {
            builder.admin(admin, facts);
        }
        builder.script(&scenario.generated_requests(&drawn, seed));
        builder.core(drawn.skips_liveness);
        builder.deadlines(scenario.generators.actions.disruption(&drawn).0, grace);
    }
    for key in ["clock", "explore", "matrix", "measure"] {
        builder.set(key, None);
    }
    if scenario.seeded_resume {
        builder.set("resume", Some(scalar("seeded")));
    }
    builder.schedule(decisions);
    let lasting = world.end.since(Time::ZERO).to_string();
    let seeds = match seed.checked_add(1) {
        Some(next) => format!("{seed}..{next}"),
        None => format!("{}..{seed}", seed - 1),
    };
    let until = builder.get("run").and_then(|run| run.get("until")).cloned();
    let run = [Some(("for", scalar(lasting))), until.map(|value| ("until", value))];
    let run = run.into_iter().flatten().chain([("seeds", scalar(seeds))]);
    let ending = builder.ending(scenario, facts, grace);
    builder.set("run", Some(map(run.chain(ending.map(|section| ("ending", section))))));
    builder.expect();
    spelling::to_current(&mut builder.tree, facts.renames);
    let mut entries = builder.tree.entries().to_vec();
    entries.sort_by_key(|(key, _)| key_order(key));
    document(&entries)
}

/// Converts the faults of a run into scenario entries.
pub fn fault_entries(
    names: &NodeNames,
    world: &EnvironmentSettings,
    faults: &[Fault],
) -> Vec<Node> {
    let builder = ScenarioBuilder { tree: map([]), names, world };
    let spell = |fault: &Fault| {
        let mut node = builder.fault(fault, &fault.kind.clone().into());
        node.set("regardless", (!outages(fault).is_empty()).then(|| scalar("true")));
        node
    };
    faults.iter().map(spell).collect()
}

/// Returns the position of a top-level scenario key in `ORDER`, for sorting. Unknown keys sort last.
pub fn key_order(key: &Node) -> usize {
    ORDER.iter().position(|known| key.text() == Some(known)).unwrap_or(ORDER.len())
}

/// The usual order of a scenario's keys.
const ORDER: [&str; 21] = [
    "about",
    "protocol",
    "nodes",
    "groups",
    "config",
    "network",
    "disk",
    "clock",
    "clients",
    "script",
    "faults",
    "down",
    "schedule",
    "swarm",
    "explore",
    "run",
    "ties",
    "resume",
    "try_every_node",
    "limits",
    "expect",
];

/// Sets `allow_overlap: true` on each fault that starts or ends an outage. This allows the fault to target a node that is
/// already affected by another fault.
pub(crate) fn allow_overlapping_outages(faults: &mut [Node]) {
    for fault in faults {
        let mut kinds =
            fault.entries().iter().filter_map(|(key, _)| FaultTypeDefinition::called(key.text()?));
        // A triggered fault (one with a `when` key) does not need it, because it is always allowed to overlap
        // other faults.
        let is_set =
            ["allow_overlap", "regardless", "when"].iter().any(|key| fault.get(key).is_some());
        if kinds.any(|kind| kind.family.outage().is_some()) && !is_set {
            fault.set("allow_overlap", Some(scalar("true")));
        }
    }
}

/// A scenario under construction.
struct ScenarioBuilder<'a> {
    tree: Node,
    names: &'a NodeNames,
    world: &'a EnvironmentSettings,
}

/// A key and value in a YAML map.
type MapEntry = (&'static str, Node);

impl ScenarioBuilder<'_> {
    fn get(&self, key: &str) -> Option<&Node> {
        self.tree.get(key)
    }

    fn set(&mut self, key: &str, value: Option<Node>) {
        self.tree.set(key, value);
    }

    /// Returns a copy of the items of a top-level list.
    fn written(&self, key: &str) -> Vec<Node> {
        self.get(key).map_or(&[][..], Node::items).to_vec()
    }

    /// Lists every node by name, with any clock skew and drift that the seed generated for it.
    fn nodes(&mut self, keys: &RootRngKeys) {
        let written = self.written("nodes");
        let nodes = (0..self.world.nodes).map(|index| {
            let name = self.names.node(NodeId(index));
            // Find the node's entry by name. Nodes that have a `role` may be reordered, so a node's ID is not always
            // its index in the list.
            let is_match = |node: &&Node| node.get("name").unwrap_or(node).text() == Some(&name);
            let node = written.get(index as usize).filter(is_match);
            let node = node.or_else(|| written.iter().find(is_match));
            let node = node.cloned().unwrap_or_else(|| scalar(&name));
            self.with_clock(node, &name, MachineId(index), keys)
        });
        let nodes: Vec<Node> = nodes.collect();
        self.set("nodes", Some(list(nodes)));
    }

    fn with_clock(&self, node: Node, name: &str, seat: MachineId, keys: &RootRngKeys) -> Node {
        let error = self.world.clock(seat, keys);
        if self.world.clocks.fixed.contains_key(&seat)
            || (error.offset_nanos, error.drift_ppm) == (0, 0)
        {
            return node;
        }
        let skew = (error.offset_nanos != 0).then(|| ("skew", scalar(shift(error.offset_nanos))));
        let drift = format!("{:+}ppm", error.drift_ppm);
        let drift = (error.drift_ppm != 0).then(|| ("drift", scalar(drift)));
        let clock = map([skew, drift].into_iter().flatten());
        let mut entries = match node.value {
            Value::Map(entries) => entries,
            _ => vec![(scalar("name"), scalar(name))],
        };
        entries.retain(|(key, _)| key.text() != Some("clock"));
        entries.push((scalar("clock"), clock));
        Node { value: Value::Map(entries), span: 0..0, borrowed: false }
    }

    fn script(&mut self, generated: &[GeneratedRequest<'_>]) {
        let mut script = self.written("script");
        script.extend(generated.iter().map(|(line, text)| {
            map([
                ("at", scalar(line.at.since(Time::ZERO).to_string())),
                ("through", scalar(self.names.node(line.through))),
                ("do", scalar(*text)),
            ])
        }));
        self.set("script", (!script.is_empty()).then(|| list(script)));
    }

    fn schedule(&mut self, decisions: &[ScheduleEntryFields]) {
        let mut schedule = self.written("schedule");
        let entry = |entry: &ScheduleEntryFields| {
            map(entry.iter().map(|(key, value)| (*key, scalar(value.as_str()))))
        };
        schedule.extend(decisions.iter().map(entry));
        self.set("schedule", (!schedule.is_empty()).then(|| list(schedule)));
    }

    /// Returns the `run.ending` that gives this run the same ending without its swarm.
    fn ending(
        &mut self,
        scenario: &CompiledScenario,
        facts: &ProtocolMetadata,
        grace: Duration,
    ) -> Option<Node> {
        let is_rewritten = scenario.outline.swarm.is_some();
        let section = scenario.ending_section_for(self.world.nodes);
        let Some(mut section) = section.filter(|_| is_rewritten) else {
            return self.get("run")?.get("ending").cloned();
        };
        if self.world.safety_only && !facts.runs_programs {
            if !scenario.ending.is_listed {
                return Some(ending::disabled_section());
            }
            // Like a safety run, such a scenario checks only those properties of the ending that it lists.
            self.tree.get_mut("expect")?.set("evidence", Some(scalar("optional")));
        }
        if let Some(limit) = scenario.ending.limit.filter(|_| !grace.is_zero()) {
            section.set("limit", Some(scalar(limit.saturating_add(grace).to_string())));
        }
        Some(section)
    }

    /// Removes the expectations that are evaluated over many runs, such as coverage requirements. A single run cannot
    /// be expected to meet them.
    fn expect(&mut self) {
        if let Some(Node { value: Value::Map(entries), .. }) = self.tree.get_mut("expect")
            && entries.iter().any(|(key, _)| !is_counted(key.text()))
        {
            entries.retain(|(key, _)| !is_counted(key.text()));
        }
        accept_unreached_assertions(&mut self.tree);
    }

    /// Writes the scenario's original faults, followed by the timed and triggered faults that the seed generated.
    fn faults(&mut self, plan: &FaultPlan, traps: &[TriggeredFault], facts: &ProtocolMetadata) {
        // This leaves out the actions, which are written as lines of the script.
        let drawn: Vec<_> =
            plan.drawn().filter_map(|it| Some((it.to_released()?, &it.effect))).collect();
        let mut faults = self.written("faults");
        if drawn.iter().any(|(fault, _)| !outages(fault).is_empty()) {
            allow_overlapping_outages(&mut faults);
        }
        faults.extend(drawn.iter().map(|(fault, effect)| self.fault(fault, effect)));
        faults.extend(traps.iter().map(|trap| self.trap(trap, facts)));
        self.set("faults", (!faults.is_empty()).then(|| list(faults)));
    }

    /// Sets `until` on each triggered fault to the time at which random faults stop. Without this, removing the `swarm`
    /// section would allow the fault to be triggered at any time until the end of the run.
    fn limit_triggers(&mut self) {
        let chaos = self.get("run").and_then(|run| run.get("chaos")).cloned();
        let Some(Node { value: Value::List(faults), .. }) = self.tree.get_mut("faults") else {
            return;
        };
        for when in faults.iter_mut().filter_map(|fault| fault.get_mut("when")) {
            if when.get("until").is_none() {
                when.set("until", chaos.clone());
            }
        }
    }

    fn trap(&self, trap: &TriggeredFault, facts: &ProtocolMetadata) -> Node {
        let moment = match &trap.when {
            Trigger::Role(role) => ("role", scalar(*role)),
            Trigger::Reached(point) => ("reached", scalar(*point)),
            Trigger::Message(kind) => {
                let embedded = facts.embedded_messages.iter().map(String::as_str);
                let name = facts.messages.iter().copied().chain(embedded).nth(kind.0.into());
                ("message", scalar(name.expect("the trigger is a declared message type")))
            }
            Trigger::Step(step) => ("step", scalar(step_name(step, facts.messages))),
            Trigger::Persisted => ("step", scalar("persisted")),
        };
        let (what, extras) = match &trap.blow {
            TriggeredAction::Fault(kind) => self.effect(&kind.clone().into()),
            TriggeredAction::CutStep => {
                (("crash", scalar("it")), vec![("mid_step", scalar("true"))])
            }
            TriggeredAction::Tamper(MessageTampering::Copy(after)) => {
                (("copy", delay(*after)), Vec::new())
            }
            TriggeredAction::Tamper(MessageTampering::Delay(by)) => {
                (("delay", delay(*by)), Vec::new())
            }
            TriggeredAction::Tamper(MessageTampering::Drop) => {
                (("drop", scalar("true")), Vec::new())
            }
        };
        let strikes_nodes = matches!(trap.blow, TriggeredAction::Fault(_));
        let when = [
            Some(moment),
            (trap.chance != Probability::ALWAYS)
                .then(|| ("chance", scalar(trap.chance.to_string()))),
            strikes_nodes.then(|| ("after", delay(trap.after))),
            (!trap.rest.is_zero()).then(|| ("every", scalar(trap.rest.to_string()))),
            (trap.from > Time::ZERO)
                .then(|| ("from", scalar(trap.from.since(Time::ZERO).to_string()))),
            Some(("until", scalar(trap.until.since(Time::ZERO).to_string()))),
        ];
        let when = ("when", map(when.into_iter().flatten()));
        let lasting = trap.lasting.map(|lasting| ("lasting", delay(lasting)));
        map([what].into_iter().chain(extras).chain([when]).chain(lasting))
    }

    /// Updates the `clients` section with the workload settings that were randomly chosen for this run.
    fn workload(&mut self, base: &EnvironmentSettings, operations: &[&str]) {
        let (was, is) = (&base.clients, &self.world.clients);
        let (keys, think) = (is.keys, is.pace);
        let (new_keys, new_pace) = (was.keys != keys, was.pace != think);
        let Some(mut clients) = self.get("clients").cloned() else { return };
        if new_keys {
            clients.set("keys", Some(scalar(keys.to_string())));
        }
        if let RequestPacing::Closed { think } = think
            && new_pace
        {
            clients.set("think", Some(delay(think)));
            clients.set("rate", None);
        }
        if was.count != is.count {
            clients.set("count", Some(scalar(is.count.to_string())));
        }
        if was.from != is.from {
            clients.set("from", Some(scalar(is.from.since(Time::ZERO).to_string())));
        }
        if was.until != is.until {
            clients.set("until", Some(scalar(is.until.since(Time::ZERO).to_string())));
        }
        if (was.timeout, was.retry) != (is.timeout, is.retry) {
            clients.set("timeout", Some(scalar(is.timeout.to_string())));
            clients.set("retry", Some(scalar(is.retry.to_string())));
        }
        if was.mix != is.mix {
            let asked = operations.iter().zip(&is.mix).filter(|(_, weight)| **weight > 0);
            let asked = asked.map(|(name, weight)| (*name, scalar(weight.to_string())));
            clients.set("mix", Some(map(asked)));
        }
        self.set("clients", Some(clients));
    }

    /// Writes the administrative requests that the swarm chose for this run.
    fn admin(&mut self, admin: &AdminRequests, facts: &ProtocolMetadata) {
        let names = admin.operations.iter().map(|&index| scalar(facts.operations[index]));
        let until = scalar(admin.until.since(Time::ZERO).to_string());
        let section = map([("operations", list(names.collect())), ("until", until)]);
        if let Some(clients) = self.tree.get_mut("clients") {
            clients.set("admin", Some(section));
        }
        let limits = self.tree.get_mut("expect").and_then(|expect| expect.get_mut("eventually"));
        if let Some(limits) = limits.filter(|_| may_stop_serving(Some(admin), facts)) {
            limits.set(builtin::REPLY, None);
        }
    }

    /// Restricts the liveness properties to the nodes that are required to make progress in this run. If the run only
    /// checks safety or skips them, removes the liveness properties entirely.
    fn core(&mut self, skips_liveness: bool) {
        let Some(mut expect) = self.get("expect").cloned() else { return };
        if self.world.safety_only || skips_liveness {
            expect.set("eventually", None);
        } else if !self.world.core.is_empty() {
            let core: Vec<String> =
                self.world.core.iter().map(|&node| self.names.node(node)).collect();
            expect.set("core", Some(scalar(core.join(","))));
        }
        self.set("expect", Some(expect));
    }

    /// Increases the time limits of the liveness properties, so that removing the `swarm` section does not move their
    /// deadlines. With a `swarm` section, a limit is measured from the end of the random-fault phase. Without it, the
    /// limit is measured from the last fault, which may be earlier. `grace` is the time that a long outage adds.
    fn deadlines(&mut self, actions_end: Time, grace: Duration) {
        let more = self.world.calm_from().since(self.world.last_fault().max(actions_end));
        lengthen_limits(&mut self.tree, more.saturating_add(grace), |_| true);
    }

    /// Builds the entry for `effect`, whose times and released form are in `fault`.
    fn fault(&self, fault: &Fault, effect: &FaultEffect) -> Node {
        let since_start = |time: Time| scalar(time.since(Time::ZERO).to_string());
        let (what, extras) = self.effect(effect);
        let mut entries = vec![what, ("at", since_start(fault.at))];
        entries.extend(fault.until.map(|until| ("until", since_start(until))));
        entries.extend(extras);
        let meets = self.may_overlap(fault);
        entries.extend(meets.then(|| ("regardless", scalar("true"))));
        map(entries)
    }

    /// Converts a fault to YAML map entries. Returns the entry that gives its type and targets, such as `crash: A`, and
    /// the entries for its other options.
    fn effect(&self, effect: &FaultEffect) -> (MapEntry, Vec<MapEntry>) {
        let targets = match effect.targets() {
            FaultTargets::Sides(sides) => {
                let sides: Vec<String> = sides.iter().map(|side| self.ends(side)).collect();
                scalar(sides.join(" | "))
            }
            FaultTargets::Link { from, to } => self.arrow(from, to),
            FaultTargets::Nodes(seats) => self.seats(seats),
            FaultTargets::Site(site) => scalar(site),
            FaultTargets::All => scalar("all"),
        };
        let extra_keys = match effect {
            FaultEffect::Basic { kind, .. } => self.extra_keys(kind),
            FaultEffect::Kill { .. } => Vec::new(),
            _ => unreachable!("`{}` cannot be written under `faults`", effect.name()),
        };
        ((effect.name(), targets), extra_keys)
    }

    fn extra_keys(&self, kind: &FaultKind) -> Vec<MapEntry> {
        match kind {
            FaultKind::Link { link, .. } => link_entries(link),
            FaultKind::Crash { mid_step: true, .. } => vec![("mid_step", scalar("true"))],
            FaultKind::Jump { by_nanos, .. } => vec![("by", scalar(shift(*by_nanos)))],
            FaultKind::Disk { ails: DiskFault::Slow { fsync }, .. } => {
                vec![("fsync", delay(*fsync))]
            }
            FaultKind::Disk { ails: DiskFault::Rots { place }, .. } => {
                vec![("place", scalar(place.to_string()))]
            }
            FaultKind::Corrupt { lie, .. } => {
                let mut extra_keys = vec![("how", scalar(lie.how.name()))];
                if let ByzantineBehaviour::Late(late) = lie.how {
                    extra_keys.push(("late", scalar(late.to_string())));
                }
                if let Some(nodes) = &lie.towards {
                    let seats: Vec<MachineId> =
                        nodes.iter().map(|node| MachineId(node.0)).collect();
                    extra_keys.push(("towards", self.seats(&seats)));
                }
                extra_keys
            }
            FaultKind::Upgrade { .. } => {
                unreachable!("upgrades are never generated at random")
            }
            _ => Vec::new(),
        }
    }

    /// Whether any target may already be down, paused, removed or not yet started when this fault occurs.
    fn may_overlap(&self, fault: &Fault) -> bool {
        let end = |fault: &Fault| fault.until.unwrap_or(Time::MAX);
        outages(fault).iter().any(|seat| {
            let meets = |other: &Fault| {
                let overlaps = other.at <= end(fault) && fault.at <= end(other);
                let leaves = other.kind.family() == FaultCategory::Leave;
                (overlaps && outages(other).contains(seat))
                    || (leaves && other.kind.seats().contains(seat))
            };
            let late = self.world.late.contains(&self.world.identity(*seat));
            late || self.world.faults.iter().filter(|other| *other != fault).any(meets)
        })
    }

    fn seats(&self, seats: &[MachineId]) -> Node {
        let ends: Vec<Endpoint> = seats.iter().map(|&seat| Endpoint::Seat(seat)).collect();
        scalar(self.ends(&ends))
    }

    fn arrow(&self, from: &[Endpoint], to: &[Endpoint]) -> Node {
        let all = (self.world.seats() + self.world.clients.count) as usize;
        if from.len() == all && to.len() == all {
            return scalar("all");
        }
        scalar(format!("{} -> {}", self.ends(from), self.ends(to)))
    }

    fn ends(&self, ends: &[Endpoint]) -> String {
        let names = ends.iter().map(|&end| self.names.endpoint(end, self.world));
        names.collect::<Vec<_>>().join(",")
    }
}

/// Adds `more` to the time limit of each liveness property whose name is selected.
pub(crate) fn lengthen_limits(tree: &mut Node, more: Duration, is_selected: impl Fn(&str) -> bool) {
    let goals = tree.get_mut("expect").and_then(|expect| expect.get_mut("eventually"));
    let Some(Node { value: Value::Map(goals), .. }) = goals else { return };
    for (_, within) in goals.iter_mut().filter(|(name, _)| name.text().is_some_and(&is_selected)) {
        let length: Option<Duration> = within.text().and_then(|text| text.parse().ok());
        if let Some(length) = length {
            *within = scalar((length + more).to_string());
        }
    }
}

/// Returns the machines whose processes stop running because of `fault`.
fn outages(fault: &Fault) -> &[MachineId] {
    if fault.kind.family().outage() == Some(AvailabilityChange::Begins) {
        fault.kind.seats()
    } else {
        &[]
    }
}

/// Formats a signed clock offset, such as `+200ms` or `-200ms`.
fn shift(nanos: i64) -> String {
    let length = Duration::from_nanos(nanos.unsigned_abs());
    format!("{}{length}", if nanos < 0 { "-" } else { "+" })
}

fn link_entries(link: &LinkSettings) -> Vec<(&'static str, Node)> {
    vec![
        ("latency", delay(link.latency)),
        ("loss", scalar(link.loss.to_string())),
        ("duplicate", scalar(link.duplicate.to_string())),
        ("reorder", scalar(link.reorder.to_string())),
    ]
}

fn disk(world: &EnvironmentSettings) -> Node {
    map([
        ("fsync", delay(world.disk.fsync)),
        ("lose_unsynced", scalar(world.disk.lose_unsynced.to_string())),
        ("torn_write", scalar(world.disk.torn_write.to_string())),
    ])
}

/// Converts a delay to scenario syntax: a scalar for a fixed value or range, and a map for other distributions.
pub(crate) fn delay(delay: DelayDistribution) -> Node {
    let mut parts = match delay {
        DelayDistribution::Fixed(_) | DelayDistribution::Uniform { .. } => {
            return scalar(delay.to_string());
        }
        DelayDistribution::Exponential { mean, .. } => vec![("mean", mean)],
        DelayDistribution::LogNormal { median, p99, .. } => vec![("median", median), ("p99", p99)],
    };
    if let DelayDistribution::Exponential { max, .. } | DelayDistribution::LogNormal { max, .. } =
        delay
        && max != Duration::MAX
    {
        parts.push(("max", max));
    }
    map(parts.into_iter().map(|(key, length)| (key, scalar(length.to_string()))))
}

/// Makes the assertions of programs optional in each `config` that concerns them.
fn accept_unreached_assertions(node: &mut Node) {
    const KEY: &str = "optional_assertions";
    crate::read::splice::edit_configs(node, &|config| {
        if ["antithesis", "compose", "tests", KEY].iter().any(|key| config.get(key).is_some()) {
            config.set(KEY, Some(list(vec![scalar(".*")])));
        }
    });
}

/// Whether a key of `expect` applies to the sweep as a whole rather than to each run.
fn is_counted(key: Option<&str>) -> bool {
    matches!(key, Some("sometimes" | "often" | "measured"))
}
