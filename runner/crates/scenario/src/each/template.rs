//! Writes the scenario of a row.
//!
//! ```text
//! | start-up | warm-up | wait | fault | recovery | the replicas settle |
//!            ^ `serving`              ^ `calm`   ^ the clients stop
//! ```
//!
//! These are the latest times. A run moves on as soon as it has reached its moment, and again when its service has resumed.

use std::collections::BTreeMap;
use std::ops::Range;

use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::check::builtin;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::plan::{ClientSettings, Endpoint, RequestPacing};
use sim_core::subject::FaultModel;
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_text::names::NodeNames;
use sim_yaml::{Node, document, list, map, scalar};

use super::bounds::ColumnBound;
use super::selection::RowSelection;
use super::single_fault::SingleFault;
use super::{EachFault, setup};
use crate::draw::CompiledScenario;
use crate::error::suggestion::cut;
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::model::durations::{percent, rest_margin};
use crate::model::node_kind::NodeKind;
use crate::model::preset::{AdminSource, Preset, requested};
use crate::model::quantity::ExpectedRange;
use crate::model::rules::RunRules;
use crate::model::tree::configs;
use crate::model::vocabulary::is_fact;
use crate::read::source::ScenarioSource;
use crate::read::splice::follow;
use crate::write::case;
use crate::write::rules::RulesWriter;

/// The times for test commands, whose timeouts and requests `sim` cannot see. Their run begins when the services are ready.
const WARM_UP_OF_TESTS: Duration = Duration::from_secs(1);
const FAULT_OF_TESTS: Duration = Duration::from_secs(10);
const RECOVERY_OF_TESTS: Duration = Duration::from_secs(10);
/// The interval between test commands, unless the scenario has one. They take most of the real time of a row.
const INTERVAL_OF_TESTS: Duration = Duration::from_secs(1);
/// How long a smoke test is repeated after a fault.
const SMOKE_TESTS_AFTER_FAULT: Duration = Duration::from_secs(5);

/// How long the clients continue once each of them has succeeded again.
const LOAD_AFTER_RECOVERY: Duration = Duration::from_secs(2);

/// The number of seeds of a row, unless the nodes are Linux programs. Those take seconds for each run, and get one seed for
/// each moment. So does a long row of any program.
pub(super) const SEEDS: u64 = 20;

/// What all rows of a table have in common.
#[derive(Clone)]
pub struct RowTemplate {
    /// The scenario, without faults and times.
    tree: Node,
    /// The rules of a row, apart from the start of its facts.
    rules: RunRules,
    rules_writer: RulesWriter,
    pub(super) system: System,
    pub(super) selection: RowSelection,
    pub(super) bounds: Vec<ColumnBound>,
    /// The user's file, for the errors that only the rehearsal reveals.
    pub(super) source: ScenarioSource,
    /// How long each fault lasts.
    pub(super) length: Duration,
    /// How long a fault waits for its moment.
    pub(super) wait: Duration,
    /// The time between two test commands.
    interval: Duration,
    pub(super) has_smoke_test: bool,
    /// The seeds of every row, unless they have their default.
    seeds: Option<Range<u64>>,
    /// The clients' timeout, unless the workload consists of test commands alone.
    timeout: Option<Duration>,
    /// The time that the start-up may take.
    startup_limit: Duration,
    /// How long the clients continue after the fault.
    load: Duration,
    /// How long the run continues after the fault.
    tail: Duration,
    /// A description of the cluster, the network and the load.
    pub(super) setup: String,
    /// The settings that have no effect, and the properties that are left out.
    pub(super) remarks: Vec<String>,
    pub(super) disabled_checks: Vec<String>,
    /// The error for a table with too many rows.
    pub(super) too_large: ScenarioErrors,
}

/// What determines the faults that a system gets.
#[derive(Clone)]
pub(super) struct System {
    pub(super) names: NodeNames,
    /// The names of the clients.
    pub(super) clients: Vec<String>,
    pub(super) model: FaultModel,
    pub(super) kind: NodeKind,
    pub(super) has_disk: bool,
    /// How long each service of a compose file may take to shut down.
    pub(super) grace_periods: BTreeMap<NodeId, Duration>,
    /// Whether only some nodes may be down at once.
    pub(super) has_crash_limit: bool,
    pub(super) spared: Vec<NodeId>,
    /// The nodes that have settings of their own, and so resemble no other.
    pub(super) special: Vec<NodeId>,
    /// The roles that tell nodes apart, and that a fault can target.
    pub(super) roles: Vec<&'static str>,
    /// Whether the protocol tolerates a Byzantine node in a cluster of this size.
    pub(super) tolerates_byzantine_node: bool,
    /// The protocol's own Byzantine behaviours.
    pub(super) forgeries: Vec<ByzantineBehaviour>,
}

/// The fault of a row, as it is written in a scenario.
pub(super) enum Injection {
    /// Entries of `faults` that have an end.
    Temporary(Vec<Node>),
    /// An entry of `faults` that takes no time.
    Instant(Node),
    /// An entry of `faults` that fills a disk for a while.
    FullDisk(Node),
    /// An entry of `faults` that takes a node away for good.
    Loss(Node),
    /// An entry of `faults` that makes a node Byzantine for the rest of the run.
    Byzantine(Node),
    /// An entry of `config.actions`, and the line of the script that runs it.
    Action { name: &'static str, definition: Node, line: Node },
}

/// The times of a row.
pub(super) struct RowTimes {
    /// The end of the start-up.
    pub(super) serving: Time,
    /// The latest end of the fault.
    pub(super) calm: Time,
    /// The period in which the fault is in progress whatever its moment, if it has a length and an end.
    pub(super) certain: Option<Range<Time>>,
    /// The time by which the limits for the recovery grow.
    pub(super) grace: Duration,
}

impl RowTimes {
    const fn without_fault(serving: Time, calm: Time) -> Self {
        Self { serving, calm, certain: None, grace: Duration::ZERO }
    }
}

impl RowTemplate {
    /// Creates the template from the compiled [base](EachFault::base).
    ///
    /// # Errors
    /// Fails if nothing in the scenario could notice a fault.
    pub fn new(
        each: &EachFault<'_>,
        scenario: &CompiledScenario,
        metadata: &ProtocolMetadata,
    ) -> Result<Self, ScenarioErrors> {
        let preset = scenario.preset.as_ref().expect("the base has `swarm: all`");
        let (settings, programs) = (&scenario.settings, scenario.kind().programs());
        let (plan, clients) = (&settings.plan, &settings.plan.clients);
        let has_tests = programs.has_scheduled_tests || programs.has_awaited_test;
        let timeout = (clients.count > 0).then_some(clients.timeout);
        let load = timeout.map_or(RECOVERY_OF_TESTS, |_| clients.until.since(plan.chaos));
        let usual_length = match timeout {
            _ if has_tests => FAULT_OF_TESTS.max(percent(timeout.unwrap_or_default(), 200)),
            Some(timeout) => percent(timeout, 200),
            None => {
                return Err(each.error(
                    "`faults: each` needs clients or test commands, which show what a fault does",
                    "add `clients` or `config.tests`, or use `swarm: all` instead",
                ));
            }
        };
        if let Some(bound) = each.bounds.iter().find(|it| !is_fact(it.range.name, metadata)) {
            let what = "this protocol uses the name of this column for something else";
            let problem = ScenarioDiagnostic::at(bound.span.clone(), what).help(cut());
            return Err(each.written.source.errors(vec![problem]));
        }
        let usual_length = usual_length.min(preset.model.longest_chaos);
        // A limit that counts from the last fault was written for other clients, which may have stopped long before that.
        let mut tree = shared_tree(each, scenario, metadata, preset);
        let is_written =
            |name: &str| name != builtin::REPLY && !preset.allow_for_load.contains(&name);
        case::lengthen_limits(&mut tree, load, is_written);
        let interval =
            configs(&tree).find_map(|(_, it)| it.get("test_interval")?.text()?.parse().ok());
        if interval.is_none() && programs.has_scheduled_tests {
            set(&mut tree, &["config", "test_interval"], scalar(INTERVAL_OF_TESTS.to_string()));
        }
        let interval = interval.unwrap_or(INTERVAL_OF_TESTS);
        let limits = || settings.expect.eventually.iter().map(|(name, _)| *name);
        let tail = match plan.end.since(plan.chaos) {
            calm if limits().any(is_written) => calm.saturating_add(load),
            calm if limits().any(|name| name != builtin::REPLY) => calm,
            _ => load.saturating_add(timeout.unwrap_or_default()),
        };
        // A scenario that lists its properties, and has not asked for any defaults, misses none.
        let wants_defaults = requested(&each.written.tree).is_some()
            || each.replaces_load()
            || !preset.lists_properties;
        let warnings = preset.warnings.iter().filter(|_| wants_defaults).cloned();
        Ok(Self {
            tree,
            rules: rules_of_rows(scenario, metadata),
            rules_writer: RulesWriter::new(scenario),
            system: System::new(scenario, metadata, preset),
            selection: each.selection.clone(),
            bounds: each.bounds.clone(),
            source: each.written.source.clone(),
            length: each.length.unwrap_or(usual_length),
            wait: wait_for_moment(interval, clients, has_tests),
            interval,
            has_smoke_test: false,
            seeds: None,
            timeout,
            startup_limit: preset
                .recovery
                .saturating_add(scenario.startup.unwrap_or_default()),
            load,
            tail,
            setup: setup::describe(scenario, metadata, load.min(LOAD_AFTER_RECOVERY)),
            remarks: each.remark_on_ignored_keys().into_iter().chain(warnings).collect(),
            disabled_checks: scenario.disabled_checks.clone(),
            too_large: each.error(
                "this table would have more than 1,000 rows",
                "use fewer nodes, or report their roles, so that nodes with the same role share their rows",
            ),
        })
    }

    /// Returns a template whose rows have these seeds, so that the file of a row runs what the table has run. With `None`,
    /// each row has its default.
    #[must_use]
    pub fn with_seeds(&self, seeds: Option<Range<u64>>) -> Self {
        Self { seeds, ..self.clone() }
    }

    /// Returns a template for a system whose slowest smoke test takes this long.
    #[must_use]
    pub fn with_smoke_test(&self, length: Duration) -> Self {
        // One run may just have begun. The start-up has measured it on an ideal network, so each gets twice the time.
        let needed = percent(length, 400).saturating_add(self.interval);
        let wait = self.wait.max(whole_millis(Time::ZERO + needed).since(Time::ZERO));
        Self { wait, has_smoke_test: true, ..self.clone() }
    }

    /// Returns the seeds of a row that has this fault and this many moments.
    pub(super) fn seeds_of(&self, fault: Option<SingleFault>, moments: usize) -> Range<u64> {
        let is_costly = self.system.kind.is_linux() || fault.is_some_and(SingleFault::is_long);
        let count = if is_costly { moments.max(1) as u64 } else { SEEDS };
        self.seeds.clone().unwrap_or(0..count)
    }

    /// Whether clients send requests, so that the start-up and the outages can be measured.
    #[must_use]
    pub const fn has_clients(&self) -> bool {
        self.timeout.is_some()
    }

    /// Returns a scenario without a fault, and the time by which its start-up must be over.
    #[must_use]
    pub fn startup_scenario(&self) -> (String, Time) {
        let limit = Time::ZERO + self.startup_limit;
        let times = RowTimes::without_fault(Time::ZERO, limit);
        (self.write("", None, &times, self.seeds_of(None, 0)), limit)
    }

    /// Returns the scenario of the first row, and the period in which the faults of the other rows may begin. `serving`
    /// is the time at which the start-up is over.
    #[must_use]
    pub fn first_row(&self, serving: Time) -> (String, Range<Time>) {
        self.first_row_until(serving, Time::ZERO)
    }

    /// Like [`first_row`](Self::first_row), for a table whose latest fault ends at `calm`. A smoke test is repeated until
    /// then, so that no fault is blamed if it wears out.
    pub(super) fn first_row_until(&self, serving: Time, calm: Time) -> (String, Range<Time>) {
        // The ending compares each node with what it did before the fault, so a single success is not enough.
        let warm_up = self.timeout.unwrap_or(WARM_UP_OF_TESTS);
        // A smoke test first runs after its interval, and that run shows how long it usually takes.
        let first_test = if self.has_smoke_test { self.interval } else { Duration::ZERO };
        let earliest = whole_millis(serving + warm_up + first_test);
        let about = "The row of `faults: each` that has no fault.";
        let length = if self.has_smoke_test { self.length.max(self.wait) } else { self.length };
        let mut times = RowTimes::without_fault(serving, earliest + length);
        if self.has_smoke_test && calm > times.calm {
            (times.certain, times.calm) = (Some(times.calm..calm), calm);
        }
        (self.write(about, None, &times, self.seeds_of(None, 0)), earliest..earliest + self.wait)
    }

    /// Writes a scenario with a fault and the bounds of its columns, or else with the scenario's own `expect.measured`.
    pub(super) fn write(
        &self,
        about: &str,
        fault: Option<(Injection, &[ExpectedRange])>,
        times: &RowTimes,
        seeds: Range<u64>,
    ) -> String {
        let (calm, grace) = (whole_millis(times.calm), times.grace);
        let mut tree = self.tree.clone();
        tree.set("about", Some(scalar(about)));
        let (injection, bounds) = fault.unzip();
        if let Some(bounds) = bounds {
            super::remove(&mut tree, &["expect", "measured"]);
            for range in bounds {
                set(&mut tree, &["expect", "measured", range.name], scalar(&range.text));
            }
        }
        if self.has_clients() {
            set(&mut tree, &["clients", "until"], time(calm + self.load + grace));
            if follow(&tree, &["clients", "admin", "until"]).is_some() {
                set(&mut tree, &["clients", "admin", "until"], time(calm));
            }
        }
        let end = calm + self.tail + grace;
        set(&mut tree, &["run", "for"], time(end));
        // A Byzantine node need not interrupt the service, and only has as many chances as there are requests.
        if injection.as_ref().is_some_and(|it| !matches!(it, Injection::Byzantine(_))) {
            let load = self.time_after_recovery(grace);
            set(&mut tree, &["run", "after_recovery"], scalar(load.to_string()));
        }
        if self.system.kind != NodeKind::InProcess {
            self.write_pace(&mut tree, times, end);
        }
        let Range { start, end } = seeds;
        set(&mut tree, &["run", "seeds"], scalar(format!("{start}..{end}")));
        let mut rules = RunRules { facts_from: Some(times.serving), ..self.rules.clone() };
        if !grace.is_zero() {
            rules.ending.iter_mut().for_each(|it| it.limit = it.limit.saturating_add(grace));
            case::lengthen_limits(&mut tree, grace, |_| true);
        }
        self.rules_writer.write(&mut tree, &rules, false);
        match injection {
            Some(Injection::Temporary(faults)) => tree.set("faults", Some(list(faults))),
            Some(Injection::Instant(fault)) => tree.set("faults", Some(list(vec![fault]))),
            Some(Injection::FullDisk(fault)) => {
                tree.set("faults", Some(list(vec![fault])));
                // The seeds take these in turn, as they take the moments.
                if follow(&tree, &["config", "full_blocks"]).is_none() {
                    let values = ["true", "false"].map(scalar);
                    set(&mut tree, &["config", "full_blocks"], list(values.into()));
                }
            }
            Some(Injection::Loss(fault)) => {
                tree.set("faults", Some(list(vec![fault])));
                // A liveness property may be about every replica, and `reply` also covers requests to the lost node.
                super::remove(&mut tree, &["expect", "eventually"]);
            }
            Some(Injection::Byzantine(fault)) => {
                tree.set("faults", Some(list(vec![fault])));
                case::lengthen_limits(&mut tree, self.length, |_| true);
            }
            Some(Injection::Action { name, definition, line }) => {
                set(&mut tree, &["config", "actions", name], definition);
                tree.set("script", Some(list(vec![line])));
            }
            // Without a fault, the limits count from time 0.
            None => case::lengthen_limits(&mut tree, calm.since(Time::ZERO), |_| true),
        }
        let mut entries = tree.entries().to_vec();
        entries.sort_by_key(|(key, _)| case::key_order(key));
        document(&entries)
    }

    /// Returns the value of `run.after_recovery`. Without clients, it counts from the end of the fault.
    fn time_after_recovery(&self, grace: Duration) -> Duration {
        if self.has_clients() {
            self.load.min(LOAD_AFTER_RECOVERY)
        } else if self.has_smoke_test {
            // The ending repeats the test until it passes.
            SMOKE_TESTS_AFTER_FAULT
        } else {
            // A final command gets only one attempt.
            self.load.saturating_add(grace)
        }
    }

    /// Slows the load down in the middle of a long fault, and lets drivers rest while a final command waits for the recovery.
    fn write_pace(&self, tree: &mut Node, times: &RowTimes, end: Time) {
        let Some(certain) = &times.certain else { return };
        let margin = rest_margin(self.timeout.unwrap_or_default().max(self.interval));
        let middle = certain.start + margin..certain.end.max(Time::ZERO + margin) - margin;
        let is_fast = self.has_clients() || self.interval < INTERVAL_OF_TESTS;
        if is_fast && !middle.is_empty() {
            set(tree, &["run", "slow_load"], list(vec![case::period(&middle)]));
        }
        let is_measured = self.has_clients() || self.has_smoke_test;
        if !is_measured && times.calm + margin < end {
            let rest = case::period(&(times.calm + margin..end));
            let written = follow(tree, &["run", "rests"]).map_or(&[][..], Node::items);
            set(tree, &["run", "rests"], list([written, &[rest]].concat()));
        }
    }
}

impl System {
    fn new(scenario: &CompiledScenario, metadata: &ProtocolMetadata, preset: &Preset) -> Self {
        let (plan, names) = (&scenario.settings.plan, &scenario.settings.names);
        let network = &plan.network;
        let is_special = |node: &NodeId| {
            let machine = MachineId(node.0);
            let is_end = |end| end == Endpoint::Machine(machine);
            scenario.configs.own.iter().any(|(owner, _)| owner == node)
                || plan.clocks.fixed.contains_key(&machine)
                || network.regions.of.get(node.index()).is_some_and(Option::is_some)
                || network.overrides.keys().any(|(from, to)| is_end(*from) || is_end(*to))
        };
        // The first role of a program is the one that it has if it reports none.
        let roles = metadata.roles.iter().copied().skip(metadata.runs_programs.into());
        // The hosts of a service are different programs, unless they declare roles that say otherwise.
        let has_roles = !preset.is_service || metadata.roles.len() > 1;
        let is_shadowed = |role: &str| {
            names.find(role).is_some() || follow(&preset.tree, &["groups", role]).is_some()
        };
        let spared = scenario.spared.iter().map(|machine| NodeId(machine.0));
        Self {
            names: names.clone(),
            clients: (1..=plan.clients.count).map(|number| format!("c{number}")).collect(),
            model: preset.model,
            kind: scenario.kind(),
            has_disk: metadata.has_disk,
            grace_periods: scenario.config_usage.grace_periods.clone(),
            has_crash_limit: scenario.settings.plan.crash_limit.is_some(),
            spared: spared.chain(scenario.config_usage.test_nodes.iter().copied()).collect(),
            special: (0..plan.nodes).map(NodeId).filter(is_special).collect(),
            roles: roles.filter(|role| has_roles && !is_shadowed(role)).collect(),
            tolerates_byzantine_node: scenario.tolerated_byzantine_nodes > 0,
            forgeries: metadata.forging_behaviours(),
        }
    }
}

/// Returns a time within which a request begins, and has its effects.
fn wait_for_moment(interval: Duration, clients: &ClientSettings, has_tests: bool) -> Duration {
    // A command is due at any time within its interval, so two can be twice that far apart. It then gets a third.
    let of_tests = percent(interval.max(INTERVAL_OF_TESTS), 300);
    let pause = match clients.pace {
        RequestPacing::Closed { think } => {
            think.shortest().max(think.longest().min(clients.timeout))
        }
        RequestPacing::Open { every } => every,
    };
    let of_clients = (clients.count > 0).then(|| pause.saturating_add(clients.timeout));
    of_clients.max(has_tests.then_some(of_tests)).unwrap_or_default()
}

/// Returns the rules of the base, as they apply to a single fault.
fn rules_of_rows(scenario: &CompiledScenario, metadata: &ProtocolMetadata) -> RunRules {
    let mut rules = scenario.rules.clone();
    // One fault need not lead to every assertion or log line of a program. The table checks that some row does.
    rules.evidence.needs_coverage = !metadata.runs_programs;
    // A table has no calm runs that could replace them.
    rules.evidence.samples_control_runs = true;
    rules
}

/// Returns the base without its swarm, and with the defaults of that written out.
fn shared_tree(
    each: &EachFault<'_>,
    scenario: &CompiledScenario,
    metadata: &ProtocolMetadata,
    preset: &Preset,
) -> Node {
    let (mut tree, plan) = (preset.tree.clone(), &scenario.settings.plan);
    tree.set("swarm", None);
    if tree.get("nodes").is_none() {
        tree.set("nodes", Some(scalar(plan.nodes.to_string())));
    }
    set(&mut tree, &["disk", "fsync"], case::delay(plan.disk.fsync));
    if scenario.settings.plan.seeded_resume {
        tree.set("resume", Some(scalar("seeded")));
    }

    let rests = follow(&tree, &["run", "rests"]).map(|it| ("rests", it.clone()));
    tree.set("run", Some(map([("for", scalar(""))].into_iter().chain(rests))));

    if metadata.runs_programs {
        // For programs, the model's config switches on random pauses of threads, which are faults too.
        let is_written = |key| follow(&each.written.tree, &["config", key]).is_some();
        for (key, _) in preset.model.config.iter().filter(|(key, _)| !is_written(key)) {
            super::remove(&mut tree, &["config", key]);
        }
    }
    if scenario.kind().is_linux() {
        // The first row is the control run of all others.
        set(&mut tree, &["config", "control_runs"], scalar("none"));
    }
    if preset.admin == AdminSource::WrittenMix {
        let operations = list(preset.model.recoverable.iter().copied().map(scalar).collect());
        let admin = map([("operations", operations), ("until", scalar(""))]);
        set(&mut tree, &["clients", "admin"], admin);
    }
    tree
}

/// Sets the value at `path`, and creates the maps on the way.
fn set(tree: &mut Node, path: &[&str], value: Node) {
    let [key, rest @ ..] = path else { return *tree = value };
    let mut child =
        tree.get(key).filter(|it| !it.entries().is_empty()).cloned().unwrap_or_else(|| map([]));
    set(&mut child, rest, value);
    tree.set(key, Some(child));
}

/// Rounds a time up.
fn whole_millis(time: Time) -> Time {
    Time::ZERO + Duration::from_millis(time.as_nanos().div_ceil(1_000_000))
}

pub(super) fn time(time: Time) -> Node {
    scalar(time.since(Time::ZERO).to_string())
}
