//! Connects a compiled scenario to the engine.

mod description;
mod evidence_rule;
pub mod expectations;
mod exploration;
mod fault_watch;
pub mod fault_windows;
pub(crate) mod hidden;
pub(crate) mod late_clients;
pub(crate) mod machines;
mod settings;
mod slow_load;
mod start;
pub(crate) mod startup;
pub mod usage;
mod writing;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;
use std::sync::{Mutex, PoisonError};

use sim_core::NodeId;
use sim_core::internal::check::builtin;
use sim_core::internal::engine::{
    PropertyKind, ProtocolMetadata, RequiredProperty, RunInputs, Simulator, TaskSource, ValueStore,
};
use sim_core::internal::id::TaskId;
use sim_core::internal::plan::RequestPacing;
use sim_core::internal::report::Warning;
use sim_core::internal::schedule::{DecisionSchedule, ScheduledDecision};
use tracing::Level;

use self::late_clients::Line;
pub(crate) use self::start::RunSetup;
use crate::measures::measure::{MeasuredQuantity, QuantityKind};
use crate::process::watch;
use crate::recording::{DecisionLog, EventLogRecorder};
use crate::scenario::expectations::VerdictContext;
use crate::trace::named_environment::EnvironmentWithNames;
use sim_scenario::rules::{RequiredWork, RunRules};
use sim_scenario::vocabulary::{LONGEST_OUTAGE, RECOVERY, is_fact};
use sim_scenario::{Case, CompiledScenario, ScenarioSettings};
use sim_text::names::NodeNames;

/// A compiled scenario with its engine, which holds the protocol-specific values that the scenario refers to.
///
/// [`run`](Self::run) runs one seed, and a [`worker`](Self::worker) runs many.
pub struct RunnableScenario {
    pub(crate) scenario: CompiledScenario,
    pub(crate) values: Box<dyn ValueStore + Send + Sync>,
    /// What the protocol declares, with the names that the scenario adds.
    pub metadata: ProtocolMetadata,
    pub(crate) seeds_hash_maps: bool,
    /// Whether the command will also run variations of this scenario.
    pub(crate) relies_on_variations: bool,
    /// The scripted operations of each client.
    listed: Vec<Vec<TaskId>>,
    /// The lines of the script that the engine sends.
    engine_lines: Vec<Line>,
    /// Those that have `late_client`.
    late_lines: Vec<Line>,
}

impl RunnableScenario {
    pub(crate) fn new(
        scenario: CompiledScenario,
        values: Box<dyn ValueStore + Send + Sync>,
        metadata: ProtocolMetadata,
    ) -> Self {
        let metadata = sim_scenario::with_declared_names(metadata, &*values);
        let asks = scenario.asks.iter();
        let listed = asks.map(|asks| asks.iter().map(|ask| ask.task).collect()).collect();
        let lines = |is_late: bool| {
            let lines = scenario.script.iter().enumerate();
            let lines = lines.filter(|(index, _)| scenario.late_lines.contains(index) == is_late);
            lines.map(|(_, line)| line.clone()).collect()
        };
        let (engine_lines, late_lines) = (lines(false), lines(true));
        Self {
            scenario,
            values,
            metadata,
            seeds_hash_maps: false,
            relies_on_variations: false,
            listed,
            engine_lines,
            late_lines,
        }
    }

    /// The scenario's data.
    pub const fn compiled(&self) -> &CompiledScenario {
        &self.scenario
    }

    /// The settings that do not depend on the protocol.
    pub const fn settings(&self) -> &ScenarioSettings {
        &self.scenario.settings
    }

    /// The rules that all seeds share. Only the ending differs between them: see [`rules_of`](Self::rules_of).
    pub const fn rules(&self) -> &RunRules {
        &self.scenario.rules
    }

    /// The names of the nodes.
    pub const fn names(&self) -> &NodeNames {
        &self.settings().names
    }

    /// Returns the most verbose log level to include in a trace. For services, the default is `INFO`, because debug
    /// output from libraries would drown out the service's own messages.
    pub(crate) fn log_level(&self, everything: bool) -> Level {
        if self.values.is_service() && !everything { Level::INFO } else { Level::TRACE }
    }

    /// Returns the environment and the faults of a seed, with the names of the nodes.
    pub(crate) fn named_environment(&self, seed: u64) -> EnvironmentWithNames {
        let drawn = self.scenario.draw(seed);
        EnvironmentWithNames::drawn(self.names(), drawn.plan).with_actions(drawn.actions)
    }

    /// Creates a simulator for this scenario's protocol.
    pub(crate) fn simulator(&self) -> Box<dyn Simulator + '_> {
        self.warm_up();
        self.values.simulator()
    }

    /// If the protocol is a real service or has seeded hash maps, runs seed 0 once before any other seed.
    ///
    /// Some libraries lazily initialise static variables from random bytes or the current time, and these variables
    /// persist across runs. Always running the same seed first ensures that they get the same values in every process.
    ///
    /// Returns warnings about calls that bypass the simulation only during this one-time initialisation, such as
    /// starting a global timer thread. Later runs do not repeat these calls, but the warnings still apply to them.
    pub(crate) fn warm_up(&self) -> Vec<Warning> {
        static WARM: Mutex<BTreeMap<&str, Vec<Warning>>> = Mutex::new(BTreeMap::new());
        if !self.values.is_service() && !self.seeds_hash_maps {
            return Vec::new();
        }
        let run = || {
            let without_schedule = |setup: &mut RunSetup| setup.schedule = None;
            self.start(&mut self.values.simulator(), 0, without_schedule, |run, ()| watch::run(run))
        };
        let mut warm = WARM.lock().unwrap_or_else(PoisonError::into_inner);
        let lasting = warm.entry(self.metadata.name).or_insert_with(|| {
            let mut first = run();
            if !first.is_empty() {
                let second = run();
                first.retain(|entry| second.iter().all(|other| other.topic != entry.topic));
            }
            first
        });
        lasting.clone()
    }

    /// Returns everything that the engine needs to run what a seed has drawn.
    pub(crate) fn inputs(&self, seed: u64, drawn: Case) -> RunInputs {
        let expect = &self.settings().expect;
        let generated = self.scenario.generated_requests(&drawn, seed);
        let grace = drawn.grace;
        let limit = |property| Some(expect.within(property)?.saturating_add(grace));
        let plan = drawn.plan;
        let configs = self.scenario.configs_of(seed);
        let cluster = configs.cluster(plan.nodes).with_regions(&plan.network.regions.of);
        let mut inputs = RunInputs::new(seed, plan, cluster);
        inputs.upgrades = configs.upgrades().to_vec();
        inputs.script.clone_from(&self.engine_lines);
        inputs.script.extend(generated.into_iter().map(|(line, _)| line));
        inputs.script.sort_by_key(|line| line.at);
        inputs.client_expectations.clone_from(&self.scenario.client_expectations);
        inputs.plan.seeds_hash_maps = self.seeds_hash_maps;
        if !self.listed.is_empty() {
            inputs.load = TaskSource::Listed(self.listed.clone().into());
        }
        for property in &self.metadata.properties {
            let within = limit(property.name);
            let is_demanded = match property.kind {
                PropertyKind::EachStep => expect.checks(property.name),
                PropertyKind::Eventually => within.is_some() && !drawn.skips_liveness,
                PropertyKind::History => false,
            };
            if is_demanded {
                inputs.properties.push(RequiredProperty { property: property.name, within });
            }
        }
        let must_serve =
            !drawn.skips_liveness && !sim_scenario::may_stop_serving(&inputs.plan, &self.metadata);
        inputs.plan.reply_within = limit(builtin::REPLY).filter(|_| must_serve);
        inputs.restore_check.clone_from(&self.scenario.restore_check);
        inputs
    }

    /// Returns the decisions that the scenario specifies rather than leaving to chance. These are the entries in its
    /// `schedule` and the times of its scripted requests. Those in `more` take precedence over them.
    fn schedule_with(&self, more: &[ScheduledDecision]) -> Option<Rc<RefCell<DecisionSchedule>>> {
        let asks = self.scenario.asks.iter();
        let times: Vec<Vec<_>> = asks.map(|asks| asks.iter().map(|ask| ask.at).collect()).collect();
        let schedule = settings::schedule_with(self.settings(), &times, more)?;
        if self.values.is_service() && !self.draws_task_delays() {
            schedule.borrow_mut().fix_task_delays();
        }
        Some(schedule)
    }

    /// Whether a service's async tasks are delayed at random.
    ///
    /// A scenario with a `schedule` describes one specific interleaving, so tasks are only delayed where the schedule
    /// says so. This lets the shrinker remove a delay by deleting its schedule entry.
    pub(crate) fn draws_task_delays(&self) -> bool {
        self.values.is_service() && self.settings().schedule.is_empty()
    }

    pub(crate) fn event_log_recorder(&self, inputs: &RunInputs) -> EventLogRecorder {
        EventLogRecorder::new(&self.names_in_recording(inputs), self.metadata.messages)
    }

    /// Creates an empty log of random decisions.
    pub(crate) fn tape(&self, inputs: &RunInputs) -> DecisionLog {
        DecisionLog::blank(&self.names_in_recording(inputs), self.metadata.messages)
    }

    /// A recording calls a twin by its number. It must not get the name of a node that only other seeds have, because the
    /// run's own scenario lacks that name.
    fn names_in_recording(&self, inputs: &RunInputs) -> NodeNames {
        let names = self.names().iter().take(inputs.plan.nodes as usize);
        NodeNames::new(names.map(String::from).collect())
    }

    /// Returns the names of the properties of the given kind that this scenario checks.
    pub(crate) fn checked_properties(
        &self,
        kind: PropertyKind,
    ) -> impl Iterator<Item = &'static str> + '_ {
        let properties =
            self.metadata.properties.iter().filter(move |property| property.kind == kind);
        let expect = &self.settings().expect;
        properties.map(|property| property.name).filter(|property| expect.checks(property))
    }

    /// Returns the information about the scenario that is needed to reach a verdict, in addition to its
    /// [`Expectations`](crate::scenario::expectations::Expectations).
    pub fn conditions(&self) -> VerdictContext {
        let RunRules { evidence, faults, .. } = self.rules();
        VerdictContext {
            inapplicable: self.inapplicable(),
            warnings: self.scenario.warnings.clone(),
            scheduled: faults.kinds.clone(),
            fault_windows: fault_windows::of(self),
            required_actions: faults.actions.iter().copied().collect(),
            may_end_early: !self.settings().plan.until.is_empty(),
            awaits_requests: !self.metadata.runs_programs
                && !self.metadata.operations.is_empty()
                && evidence.work != RequiredWork::Nothing,
            samples_liveness: self.scenario.samples_liveness(),
            run_kinds: self.scenario.run_kinds(),
            tests_administration: self.scenario.tests_administration(),
            is_schedule_optional: faults.are_optional,
            evidence: self.evidence_rule(),
            requires_assertions: evidence.work != RequiredWork::Nothing,
            shares_assertions: !evidence.needs_coverage,
            is_race_without_variations: evidence.needs_variations && !self.relies_on_variations,
            messages: self.message_rule(),
            disabled_checks: self.scenario.disabled_checks.clone(),
            exemptions: (self.scenario.restore_check.iter().flatten())
                .map(ToString::to_string)
                .collect(),
            maximised: [LONGEST_OUTAGE, RECOVERY]
                .into_iter()
                .filter(|it| is_fact(it, &self.metadata))
                .collect(),
            nodes: self.names().iter().map(String::from).collect(),
        }
    }

    /// Returns the properties that `always: all` enables but that cannot be checked, because the scenario has no client
    /// requests.
    pub(crate) fn inapplicable(&self) -> Vec<&'static str> {
        let is_inapplicable =
            |name: &&str| self.clients() == 0 && self.scenario.implied.contains(name);
        self.checked_properties(PropertyKind::History).filter(is_inapplicable).collect()
    }

    /// Returns the properties that are checked against a run's history. Properties that are expected to fail are placed
    /// last, so that they cannot hide an unexpected violation.
    pub(crate) fn history_properties(&self) -> Vec<&'static str> {
        let answers = self.scenario.answered_within.map(|_| builtin::ANSWERED_WITHIN);
        let mut properties: Vec<&str> =
            self.checked_properties(PropertyKind::History).chain(answers).collect();
        properties.sort_by_key(|property| self.settings().expect.violated.contains(property));
        properties
    }

    /// Returns the properties that are checked after every step. A violation stops the run, so all of them held in any
    /// run that finished normally.
    pub(crate) fn step_properties(&self) -> Vec<&'static str> {
        let mut checked: Vec<&str> = self.checked_properties(PropertyKind::EachStep).collect();
        let expect = &self.settings().expect;
        let builtin = [builtin::NO_PANIC, builtin::NO_RUNAWAY];
        checked.extend(builtin.into_iter().filter(|property| expect.checks(property)));
        checked.extend(self.scenario.restore_check.as_ref().map(|_| builtin::STATE_IS_RESTORED));
        if self.scripted() > 0 {
            checked.push(builtin::SCRIPT);
        }
        checked
    }

    /// The number of script lines with an expected result.
    pub(crate) fn scripted(&self) -> u64 {
        let lines = self.scenario.script.iter().filter(|line| line.expect.is_some());
        (lines.count() + self.scenario.client_expectations.len()) as u64
    }

    /// Returns whether the `run.until` condition stopped the run early, while a scripted request with an expected
    /// result was still unfinished.
    pub(crate) fn ended_before_script_finished(&self, simulation: &dyn Simulator) -> bool {
        if self.scripted() == 0 || simulation.plan().end == self.settings().plan.end {
            return false;
        }
        let mut completed = 0;
        simulation.operations(&mut |operation| {
            completed += u64::from(operation.ended.is_some() && operation.has_expectation);
        });
        completed < self.scripted()
    }

    /// The number of clients, including one for each node that the script submits requests to.
    pub(crate) fn clients(&self) -> u32 {
        let late = BTreeSet::from_iter(self.late_lines.iter().map(|line| line.through));
        self.local_clients().end.saturating_add(u32::try_from(late.len()).unwrap_or(u32::MAX))
    }

    /// The IDs of the clients whose requests come from the script, apart from [late ones](crate::report::RunReport::late_clients).
    pub fn scripted_clients(&self) -> Range<u32> {
        if self.scenario.asks.is_empty() { self.local_clients() } else { 0..u32::MAX }
    }

    /// Returns the maximum number of clients in a run. This can be unbounded, because an open-loop workload adds a
    /// client whenever all existing clients are busy.
    pub fn most_clients(&self) -> u32 {
        let is_open = matches!(self.settings().plan.clients.pace, RequestPacing::Open { .. });
        if is_open && !self.scenario.settings.plan.begins_when_free {
            u32::MAX
        } else {
            self.clients()
        }
    }

    /// The nodes that have a co-located client for scripted requests from the start.
    pub(crate) fn nodes_with_local_client(&self) -> BTreeSet<NodeId> {
        if self.scenario.generates_requests() {
            return (0..).map(NodeId).take(self.names().iter().count()).collect();
        }
        self.engine_lines.iter().map(|line| line.through).collect()
    }

    /// Returns the quantities to measure. Their theoretical values are omitted if the scenario randomises its
    /// environment, because the predictions would not apply.
    pub(crate) fn measures(&self) -> Vec<MeasuredQuantity> {
        let plan = &self.settings().plan;
        let cluster = self.scenario.configs.cluster(plan.nodes);
        let measure = |&name: &&'static str| {
            let is_drawn = self.settings().swarm.is_some();
            let prediction =
                if is_drawn { None } else { self.values.prediction(name, plan, &cluster) };
            MeasuredQuantity { name, sort: QuantityKind::of(name, &self.metadata), prediction }
        };
        self.settings().measure.iter().map(measure).collect()
    }

    /// Whether parsing the script line `line` gives an operation whose `Debug` output is `printed`.
    pub(crate) fn parses_to(&self, line: &str, printed: &str) -> bool {
        self.values
            .reprint(line, &|name| self.names().find(name))
            .is_some_and(|parsed| parsed == printed)
    }
}
