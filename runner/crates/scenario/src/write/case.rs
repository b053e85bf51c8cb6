//! Writes a [`Case`] as a *standalone scenario*, which lists the faults and settings that a seed has drawn. It has the same
//! seed, so all other random choices stay the same, and the run is reproduced exactly.

use std::ops::Range;

use sim_core::chance::DelayDistribution;
use sim_core::internal::check::builtin;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::plan::{AdminRequests, ClientSettings, DiskSettings, Plan, RequestPacing};
use sim_core::internal::rng::RootRngKeys;
use sim_core::internal::timing::TimingPlan;
use sim_core::internal::trigger::TriggeredFault;
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_text::names::NodeNames;
use sim_yaml::{Node, Value, document, list, map, scalar};

use super::faults::{FaultWriter, allow_overlapping_outages, outages};
use super::rules::RulesWriter;
use super::schedule_entry::ScheduleEntryFields;
use crate::compile::{FROM_ENVIRONMENT, merged};
use crate::draw::{Case, CompiledScenario, GeneratedRequest, may_stop_serving};
use crate::read::yaml;

/// Returns the standalone scenario of a seed, with `decisions` added to its schedule. `text` is that of `scenario`.
///
/// The patterns name every field, so a new field of the plan or the rules does not compile until it is written.
///
/// # Panics
/// If the text is not a valid scenario.
pub fn standalone_scenario(
    text: &str,
    (scenario, metadata): (&CompiledScenario, &ProtocolMetadata),
    seed: u64,
    decisions: &[ScheduleEntryFields],
) -> String {
    let drawn = &scenario.draw(seed);
    let rules = &scenario.rules_of(drawn, metadata);
    // The drawn actions are among the generated requests.
    let Case { plan, actions: _, slow_load, skips_liveness, grace, origin: _ } = drawn;
    let Plan {
        // `ScenarioBuilder::nodes` writes these.
        nodes: _,
        clocks: _,
        // These follow from the faults.
        twins: _,
        // `ScenarioBuilder::faults` writes these.
        faults: _,
        // No seed changes these, so the text already has them.
        late: _,
        network: _,
        until: _,
        seeded_ties: _,
        limits: _,
        traffic: _,
        crash_limit: _,
        begins_when_free: _,
        spare_clients: _,
        tries_every_node: _,
        // These are set when a run starts, from its rules or by a command.
        reply_within: _,
        seeds_hash_maps: _,
        reseeds: _,
        swaps_a_reply: _,
        // `ScenarioBuilder::deadlines` makes up for the missing phase.
        chaos: _,
        disk,
        clients,
        triggers,
        core,
        safety_only,
        end,
        seeded_resume,
        timing,
        admin,
    } = plan;

    let (names, base) = (&scenario.settings.names, &scenario.settings.plan);
    let tree = match &scenario.preset {
        Some(preset) => preset.tree.clone(),
        None => yaml::parse(text).expect("the text has been parsed before"),
    };
    let mut builder = ScenarioBuilder { tree, names, plan };
    let about = builder.get("about").and_then(Node::text).map(|about| scalar(about.trim()));
    builder.set("about", about);
    builder.nodes(&RootRngKeys::new(seed));
    if let Some(names) = scenario.inherited_variables.clone() {
        builder.config(&map([(FROM_ENVIRONMENT, names)]));
    }
    let has_swarm = builder.get("swarm").is_some();
    if has_swarm {
        builder.set("swarm", None);
        builder.config(&scenario.settings.config_variations.drawn(seed));
        builder.set("disk", Some(disk_section(disk)));
        builder.limit_triggers();
        builder.faults(&triggers[base.triggers.len()..], metadata);
        builder.workload(&base.clients, clients, metadata.operations);
        if let (Some(admin), None) = (admin, &base.admin) {
            builder.admin(admin, metadata);
        }
        builder.script(&scenario.generated_requests(drawn, seed));
        builder.core(core, *safety_only || *skips_liveness);
        builder.deadlines(scenario.generators.actions.disruption(drawn).0, *grace);
    }
    for key in ["clock", "explore", "matrix", "measure"] {
        builder.set(key, None);
    }
    if *seeded_resume {
        builder.set("resume", Some(scalar("seeded")));
    }
    builder.schedule(decisions);
    builder.run(*end, seed, slow_load);
    if let Some(timing) = timing.as_deref().filter(|_| has_swarm) {
        builder.timing(timing);
    }
    // Any other scenario still has all the keys from which its rules derive.
    if has_swarm {
        RulesWriter::new(scenario).write(&mut builder.tree, rules, true);
    }
    builder.expect();
    let mut entries = builder.tree.entries().to_vec();
    entries.sort_by_key(|(key, _)| key_order(key));
    document(&entries)
}

/// Returns the position of a top-level scenario key in `ORDER`, for sorting. Unknown keys sort last.
pub fn key_order(key: &Node) -> usize {
    ORDER.iter().position(|known| key.text() == Some(known)).unwrap_or(ORDER.len())
}

/// The usual order of a scenario's keys.
const ORDER: [&str; 22] = [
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
    "rules",
];

/// A scenario under construction.
struct ScenarioBuilder<'a> {
    tree: Node,
    names: &'a NodeNames,
    plan: &'a Plan,
}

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
        let nodes = (0..self.plan.nodes).map(|index| {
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

    fn with_clock(&self, node: Node, name: &str, machine: MachineId, keys: &RootRngKeys) -> Node {
        let error = self.plan.clock(machine, keys);
        if self.plan.clocks.fixed.contains_key(&machine)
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

    /// Adds the settings that the seed has drawn.
    fn config(&mut self, drawn: &Node) {
        if !drawn.entries().is_empty() {
            self.set("config", Some(merged(self.get("config"), drawn)));
        }
    }

    /// Limits the scenario to one seed, whose run is scheduled to stop at `end`.
    fn run(&mut self, end: Time, seed: u64, slow_load: &[Range<Time>]) {
        let seeds = match seed.checked_add(1) {
            Some(next) => format!("{seed}..{next}"),
            None => format!("{}..{seed}", seed - 1),
        };
        let written = |key| self.get("run").and_then(|run| run.get(key)).cloned();
        let entries = [
            ("for", Some(scalar(end.since(Time::ZERO).to_string()))),
            ("until", written("until")),
            ("after_recovery", written("after_recovery")),
            ("load_limit", written("load_limit")),
            ("rests", written("rests")),
            ("slow_load", periods(slow_load)),
            ("seeds", Some(scalar(seeds))),
            ("ending", written("ending")),
        ];
        let entries = entries.into_iter().filter_map(|(key, value)| Some((key, value?)));
        self.set("run", Some(map(entries)));
    }

    /// Writes the rests and the end of the load that a seed has drawn.
    fn timing(&mut self, timing: &TimingPlan) {
        let run = self.tree.get_mut("run").expect("the section has just been written");
        run.set("rests", periods(&timing.rests));
        let limit = timing.load_limit.map(|limit| {
            map([
                ("successes", scalar(limit.successes.to_string())),
                ("attempts", scalar(limit.attempts.to_string())),
                ("back_off", scalar(limit.back_off.to_string())),
            ])
        });
        run.set("load_limit", limit);
        run.set("after_recovery", timing.early_end.map(|it| scalar(it.load.to_string())));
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
    fn faults(&mut self, triggers: &[TriggeredFault], metadata: &ProtocolMetadata) {
        let mut faults = self.written("faults");
        if self.plan.drawn_faults().any(|fault| !outages(fault).is_empty()) {
            allow_overlapping_outages(&mut faults);
        }
        let writer = FaultWriter { names: self.names, plan: self.plan };
        faults.extend(self.plan.drawn_faults().map(|fault| writer.fault(fault)));
        faults.extend(triggers.iter().map(|trigger| writer.trigger(trigger, metadata)));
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

    /// Updates the `clients` section with the workload settings that were randomly chosen for this run.
    fn workload(&mut self, was: &ClientSettings, is: &ClientSettings, operations: &[&str]) {
        let ClientSettings { count, pace, mix, keys, timeout, retry, from, until } = is;
        let Some(mut clients) = self.get("clients").cloned() else { return };
        if was.keys != *keys {
            clients.set("keys", Some(scalar(keys.to_string())));
        }
        if let RequestPacing::Closed { think } = pace
            && was.pace != *pace
        {
            clients.set("think", Some(delay(*think)));
            clients.set("rate", None);
        }
        if was.count != *count {
            clients.set("count", Some(scalar(count.to_string())));
        }
        if was.from != *from {
            clients.set("from", Some(scalar(from.since(Time::ZERO).to_string())));
        }
        if was.until != *until {
            clients.set("until", Some(scalar(until.since(Time::ZERO).to_string())));
        }
        if (was.timeout, was.retry) != (*timeout, *retry) {
            clients.set("timeout", Some(scalar(timeout.to_string())));
            clients.set("retry", Some(scalar(retry.to_string())));
        }
        if was.mix != *mix {
            let asked = operations.iter().zip(mix).filter(|(_, weight)| **weight > 0);
            let asked = asked.map(|(name, weight)| (*name, scalar(weight.to_string())));
            clients.set("mix", Some(map(asked)));
        }
        self.set("clients", Some(clients));
    }

    /// Writes the administrative requests that the swarm chose for this run.
    fn admin(&mut self, admin: &AdminRequests, metadata: &ProtocolMetadata) {
        let names = admin.operations.iter().map(|&index| scalar(metadata.operations[index]));
        let until = scalar(admin.until.since(Time::ZERO).to_string());
        let section = map([("operations", list(names.collect())), ("until", until)]);
        if let Some(clients) = self.tree.get_mut("clients") {
            clients.set("admin", Some(section));
        }
        let limits = self.tree.get_mut("expect").and_then(|expect| expect.get_mut("eventually"));
        if let Some(limits) = limits.filter(|_| may_stop_serving(self.plan, metadata)) {
            limits.set(builtin::REPLY, None);
        }
    }

    /// Restricts the liveness properties to the nodes that are required to make progress in this run. If the run only
    /// checks safety or skips them, removes the liveness properties entirely.
    fn core(&mut self, core: &[NodeId], skips_liveness: bool) {
        let Some(mut expect) = self.get("expect").cloned() else { return };
        if skips_liveness {
            expect.set("eventually", None);
        } else if !core.is_empty() {
            let core: Vec<String> = core.iter().map(|&node| self.names.node(node)).collect();
            expect.set("core", Some(scalar(core.join(","))));
        }
        self.set("expect", Some(expect));
    }

    /// Increases the time limits of the liveness properties, so that removing the `swarm` section does not move their
    /// deadlines. With a `swarm` section, a limit is measured from the end of the random-fault phase. Without it, the
    /// limit is measured from the last fault, which may be earlier. `grace` is the time that long faults add.
    fn deadlines(&mut self, actions_end: Time, grace: Duration) {
        let more = self.plan.calm_from().since(self.plan.last_fault().max(actions_end));
        lengthen_limits(&mut self.tree, more.saturating_add(grace), |_| true);
    }
}

/// Adds `more` to the time limit of each liveness property whose name is selected.
pub(crate) fn lengthen_limits(tree: &mut Node, more: Duration, is_selected: impl Fn(&str) -> bool) {
    let liveness_checks = tree.get_mut("expect").and_then(|expect| expect.get_mut("eventually"));
    let Some(Node { value: Value::Map(liveness_checks), .. }) = liveness_checks else { return };
    for (_, within) in
        liveness_checks.iter_mut().filter(|(name, _)| name.text().is_some_and(&is_selected))
    {
        let length: Option<Duration> = within.text().and_then(|text| text.parse().ok());
        if let Some(length) = length {
            *within = scalar(length.saturating_add(more).to_string());
        }
    }
}

/// Formats a signed clock offset, such as `+200ms` or `-200ms`.
pub(super) fn shift(nanos: i64) -> String {
    let length = Duration::from_nanos(nanos.unsigned_abs());
    format!("{}{length}", if nanos < 0 { "-" } else { "+" })
}

fn disk_section(disk: &DiskSettings) -> Node {
    let DiskSettings { fsync, lose_unsynced, torn_write } = *disk;
    map([
        ("fsync", delay(fsync)),
        ("lose_unsynced", scalar(lose_unsynced.to_string())),
        ("torn_write", scalar(torn_write.to_string())),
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

/// The keys of `expect` that apply to the sweep as a whole rather than to each run.
pub(super) const SWEEP_EXPECTATIONS: [&str; 3] = ["sometimes", "often", "measured"];

fn is_counted(key: Option<&str>) -> bool {
    key.is_some_and(|key| SWEEP_EXPECTATIONS.contains(&key))
}

/// Writes an entry of `run.rests` or `run.slow_load`.
pub(crate) fn period(period: &Range<Time>) -> Node {
    let time = |time: Time| scalar(time.since(Time::ZERO).to_string());
    map([("from", time(period.start)), ("until", time(period.end))])
}

fn periods(periods: &[Range<Time>]) -> Option<Node> {
    (!periods.is_empty()).then(|| list(periods.iter().map(period).collect()))
}
