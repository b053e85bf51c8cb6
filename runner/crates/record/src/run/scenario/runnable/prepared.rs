//! Implements [`PreparedScenario`] for compiled scenarios.

use std::cell::{Cell, RefCell};
use std::io;
use std::ops::{ControlFlow, Range};
use std::rc::Rc;

use sim_core::check::builtin;
use sim_core::decide::SharedDecider;
use sim_core::engine::PropertyKind;
use sim_core::explore::{Counterexample, Exploration};
use sim_core::process::host::TASK_DELAY;
use sim_core::schedule::ScheduledDecision;
use sim_core::subject::FaultModel;
use sim_core::{Duration, Time};

use crate::run::files::fingerprints::FingerprintRecorder;
use crate::run::files::recording::{CompactEventLog, EventLogRecorder, Recording, ReplayResult};
use crate::run::process::{panics, watch};
use crate::run::report::RunReport;
use crate::run::scenario::explicit_choices::{ChoiceRecorder, ExplicitChoices, GeneratedOperation};
use crate::run::scenario::exploration::exploration;
use crate::run::scenario::prepared::{PreparedScenario, SimulationWorker, WorkerOptions};
use crate::run::scenario::rehearsal;
use crate::run::scenario::runnable::{RunSetup, RunnableScenario};
use crate::run::scenario::variation::{DecisionRecorder, RandomDecision, RunVariation};
use crate::run::seed::chained::chained;
use crate::run::seed::history::{self, Operation};
use crate::run::seed::inspection::Inspection;
use crate::run::seed::seed_runner::SeedRunner;
use crate::trace::json_log::JsonLogRecorder;
use crate::trace::log_capture;
use crate::trace::run_trace::{
    EffectSourceLocations, RunTrace, StateAllowance, TraceCaptureOptions, TraceRecorder,
};
use crate::trace::state::StateHistory;
use crate::trace::text_trace::{TextTrace, build_header};
use crate::trace::text_trace_options::TextTraceOptions;
use crate::verdict::summary::{Expectations, SweepSummary};
use sim_scenario::each::{EachFault, Rehearsal, RowTemplate};
use sim_scenario::regression::RegressionSettings;
use sim_scenario::rules::{DefaultLimit, RunRules};
use sim_scenario::vocabulary::ProtocolVocabulary;
use sim_scenario::{ConfigUsage, ScenarioErrors, schedule_entry};

impl PreparedScenario for RunnableScenario {
    fn about(&self) -> &str {
        &self.outline().about
    }

    fn protocol(&self) -> &'static str {
        self.facts.name
    }

    fn is_special_operation(&self, name: &str) -> bool {
        self.facts.is_special_operation(name)
    }

    fn runs_programs(&self) -> bool {
        self.facts.runs_programs
    }

    fn invariants(&self) -> Vec<&'static str> {
        let mut invariants = self.step_properties();
        invariants.retain(|property| *property != builtin::SCRIPT);
        invariants
    }

    fn roles(&self) -> Option<String> {
        if self.facts.roles.len() < 2 {
            return None;
        }
        let world = &self.outline().world;
        let cluster = self.scenario.configs.cluster(world.nodes);
        let cluster = cluster.with_regions(&world.network.regions.of);
        let mut roles = None;
        // If a node panics while starting, ignore the panic here. Every run of the scenario will report it as a
        // violation.
        panics::quietly(|| {
            let start = || sim_scenario::InitialRoles::announced(&*self.terms, &cluster);
            roles = std::panic::catch_unwind(std::panic::AssertUnwindSafe(start)).ok();
        });
        roles?.describe(self.names())
    }

    fn unvaried(&self) -> &[String] {
        &self.scenario.unvaried
    }

    fn timeout_below_reply_limit(&self) -> Option<Duration> {
        let timeout = self.outline().world.clients.timeout;
        (timeout <= self.outline().expect.within(builtin::REPLY)?).then_some(timeout)
    }

    fn config_usage(&self) -> ConfigUsage {
        self.scenario.config_usage.clone()
    }

    fn ending_section(&self) -> Option<sim_yaml::Node> {
        self.scenario.ending_section()
    }

    fn unchecked_replies(&self) -> Vec<&'static str> {
        let requests = self.facts.unchecked_replies.iter().filter(|_| self.clients() > 0);
        requests.map(|request| request.name).collect()
    }

    fn regression(&self) -> Option<&RegressionSettings> {
        self.scenario.regression.as_ref()
    }

    fn is_shrunk_race(&self) -> bool {
        self.rules().evidence.needs_variations
    }

    fn rely_on_variations(&mut self) {
        self.relies_on_variations = self.regression().is_some_and(|it| it.variations > 0);
    }

    fn row_template(&self, each: &EachFault<'_>) -> Option<Result<RowTemplate, ScenarioErrors>> {
        Some(RowTemplate::new(each, &self.scenario, &self.facts))
    }

    fn rules_of(&self, seed: u64) -> RunRules {
        self.scenario.case(seed, &self.facts).rules
    }

    fn client_retry(&self) -> Duration {
        self.outline().world.clients.retry
    }

    fn rehearse(&self, seed: u64, period: Range<Time>) -> Rehearsal {
        rehearsal::rehearse(self, seed, period)
    }

    fn configured_fault_model(&self) -> FaultModel {
        let cluster = self.scenario.configs.cluster(self.outline().world.nodes);
        self.terms.fault_model(&cluster).unwrap_or(self.facts.fault_model)
    }

    fn drawn_sizes(&self) -> Option<Vec<u32>> {
        Some(self.outline().swarm.as_ref()?.node_count.clone())
    }

    fn pinned(&self) -> &[String] {
        self.scenario.pinned()
    }

    fn default_limits(&self) -> &[DefaultLimit] {
        self.scenario.default_limits()
    }

    fn drawn(&self, seed: u64) -> Option<String> {
        let sizes = &self.outline().swarm.as_ref()?.node_count;
        let size = sim_text::words::many(self.scenario.draw(seed).world.nodes.into(), "node");
        match self.outline().knobs.describe(seed).as_str() {
            "" => (sizes.len() > 1).then_some(size),
            settings => Some(format!("{size}, {settings}")),
        }
    }

    fn seeds(&self) -> Range<u64> {
        self.outline().seeds.clone()
    }

    fn expectations(&self) -> Expectations {
        let words = ProtocolVocabulary::new(&self.facts);
        super::outline::expectations(&self.scenario, words, self.measures(), self.scripted())
    }

    fn summary(&self, seeds: Range<u64>, remembered: usize) -> SweepSummary {
        let summary = SweepSummary::new(self.expectations(), seeds, remembered);
        summary.expecting(self.scenario.measured.clone()).under(self.conditions())
    }

    fn quorum_remains(&self) -> bool {
        self.outline().quorum_remains
    }

    fn worker_noting(&self, notes: WorkerOptions) -> Box<dyn SimulationWorker + '_> {
        Box::new(SeedRunner::new(self).with_options(notes))
    }

    fn check_story(&self, options: &TextTraceOptions) -> Result<(), String> {
        // The ending adds clients as it needs them.
        let clients = if self.rules().ending.is_some() { u32::MAX } else { self.most_clients() };
        options.check(self.names(), clients, self.facts.messages)
    }

    fn as_scenario(&self, text: &str, seed: u64, retraced: Option<&ReplayResult>) -> String {
        let entries = retraced.map_or(&[][..], |retraced| &retraced.entries);
        sim_scenario::standalone_scenario(text, (&self.scenario, &self.facts), seed, entries)
    }

    fn as_editable_scenario(&self, text: &str, seed: u64) -> String {
        let decisions =
            self.draws_task_delays().then(|| self.decisions(seed, &RunVariation::default()));
        let delays = decisions.iter().flatten().map(|decision| &decision.chosen).filter(|chosen| {
            matches!(chosen, ScheduledDecision::Timer { timer, is, .. } if timer == TASK_DELAY && is.as_nanos() > 0)
        });
        let entries: Vec<_> = delays.map(|delay| self.entry(delay)).collect();
        sim_scenario::standalone_scenario(text, (&self.scenario, &self.facts), seed, &entries)
    }

    fn record(&self, text: &str, seed: u64) -> (String, Recording) {
        // There is no need to keep running once the recording is full.
        let (recording, _) = record(self, seed, |recorder| !recorder.is_complete());
        (self.as_scenario(text, seed, None), recording)
    }

    fn record_with_report(&self, seed: u64) -> (Recording, RunReport) {
        let (recording, report) = record(self, seed, |_| false);
        (recording, report.expect("the run is never abandoned"))
    }

    fn spell_out(&self, seed: u64) -> ExplicitChoices {
        let adjust = |setup: &mut RunSetup| {
            let recorder = setup.observe(ChoiceRecorder::new(self.names(), self.facts.messages));
            let schedule = setup.schedule.take().map(|schedule| schedule as SharedDecider);
            setup.decider = chained(Some(Rc::clone(&recorder) as SharedDecider), schedule);
            // For each request, collect its `Debug` output (with node IDs) and a script line that regenerates it.
            let (shown, generated) = (Rc::new(RefCell::new(Vec::new())), Rc::default());
            let (given, names, texts) =
                (Rc::clone(&recorder), self.names().clone(), Rc::clone(&shown));
            setup.plan.on_task = Some(Rc::new(move |id, task| {
                let line = names.format(format_args!("{task:?}"));
                texts.borrow_mut().push(format!("{task:?}"));
                given.borrow_mut().record_operation(id, line);
            }));
            let lines: Rc<RefCell<Vec<String>>> = Rc::clone(&generated);
            setup.plan.on_draw = Some(Rc::new(move |line| lines.borrow_mut().push(line)));
            (recorder, shown, generated)
        };
        let (mut choices, shown, generated) =
            self.run_unchecked(seed, adjust, |run, (recorder, shown, generated)| {
                let mut recorder = recorder.borrow_mut();
                let mut choices = recorder.take_choices();
                choices.sprung =
                    sim_scenario::fault_entries(self.names(), run.world(), &recorder.sprung);
                (choices, shown.take(), generated.take())
            });
        choices.asked = choices.asked.and_then(|requests| {
            let in_script = |(number, request): (usize, GeneratedOperation)| {
                if self.parses_to(&request.what, &shown[number]) {
                    return Some(request);
                }
                Some(GeneratedOperation { what: generated.get(number)?.clone(), ..request })
            };
            requests.into_iter().enumerate().map(in_script).collect()
        });
        choices
    }

    fn retrace(&self, seed: u64, recording: &Recording) -> Result<ReplayResult, String> {
        let adjust = |setup: &mut RunSetup| {
            let tape =
                Rc::new(RefCell::new(self.tape(&setup.plan).replaying(&recording.decisions)));
            setup.decider = Some(Rc::clone(&tape) as SharedDecider);
            (tape, setup.observe(self.event_log_recorder(&setup.plan)))
        };
        let (outcome, (tape, recorder)) =
            watch::event_by_event(|| SeedRunner::new(self).run_with(seed, adjust));
        let departure = recording.departure(recorder.borrow().events())?;
        let tape = tape.borrow();
        let (changed, mut entries) = (tape.changed(), tape.entries().to_vec());
        if self.draws_task_delays() && !entries.is_empty() {
            // Add all of the recorded task delays, even if they did not change. Once a scenario has a schedule, any
            // task delay that is not listed in it is disabled.
            entries.extend_from_slice(tape.task_delays());
        }
        Ok(ReplayResult { outcome, departure, changed, entries })
    }

    fn write_trace(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        options: &TextTraceOptions,
        out: &mut dyn io::Write,
    ) -> io::Result<RunReport> {
        let _notes = log_capture::capture(self.log_level(options.everything));
        let (outcome, mut recorder) = SeedRunner::new(self).run_observed(seed, |setup| {
            setup.replay(self, recording);
            TraceRecorder::for_text_trace(self.named_environment(seed), options)
        });
        if outcome.violated().is_none() {
            recorder.mark_undecided();
        }
        let offending = outcome.offending_requests().iter().copied().collect();
        let outcome = self.on_its_own(outcome);
        let (trace_buffer, environment) = recorder.trace_buffer();
        let (outline, constants) = (self.outline(), self.outline().knobs.describe(seed));
        let often = outline.expect.often.iter().map(|(point, _)| point);
        let expected_points = outline.expect.sometimes.iter().chain(often).map(|name| {
            let declared = self.facts.points.iter().find(|point| point.name == *name);
            (*name, declared.map_or("", |point| point.about))
        });
        let text_trace = TextTrace {
            trace_buffer,
            environment,
            options,
            opening: build_header(
                seed,
                environment,
                &outline.world,
                (&constants, self.facts.operations),
            ),
            messages: self.facts.messages,
            expected_violations: &outline.expect.violated,
            expected_points: expected_points.collect(),
            scripted: self.scripted_clients(),
            offending,
        };
        text_trace.render(&outcome, out)?;
        Ok(outcome)
    }

    fn chronicle(&self, seed: u64, recording: Option<&Recording>) -> RunTrace {
        self.excerpt(seed, recording, &TraceCaptureOptions::default())
            .expect("the excerpt has no size limit")
    }

    fn excerpt(
        &self,
        seed: u64,
        recording: Option<&Recording>,
        excerpt: &TraceCaptureOptions,
    ) -> Option<RunTrace> {
        // Only a finished run tells where its violation is. Running it again costs little, unless it has programs.
        let is_sampled = excerpt.has_states && excerpt.has_highlights && !self.runs_programs();
        let finished = is_sampled
            .then(|| SeedRunner::new(self).run_with(seed, |setup| setup.replay(self, recording)).0);
        // Each attempt at the run has a recorder of its own.
        let is_full = Rc::new(RefCell::new(Rc::<Cell<bool>>::default()));
        let watched = Rc::clone(&is_full);
        let watch = move |_| match watched.borrow().get() {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        };
        let adjust = |setup: &mut RunSetup| {
            setup.replay(self, recording);
            let mut recorder = recorder(self, seed, excerpt);
            if let Some(report) = &finished {
                recorder.allowance = StateAllowance::sampled(report);
            }
            is_full.replace(recorder.is_full());
            recorder
        };
        let (report, recorder) = watch::watched(watch, || record_trace(self, seed, adjust))?;
        Some(recorder.chronicle(self.on_its_own(report)).0)
    }

    fn chronicle_otherwise(&self, seed: u64, variation: &RunVariation) -> RunTrace {
        self.chronicle_with_lines(seed, variation, true).0
    }

    fn chronicle_with_lines(
        &self,
        seed: u64,
        variation: &RunVariation,
        has_states: bool,
    ) -> (RunTrace, EffectSourceLocations) {
        let excerpt = TraceCaptureOptions { has_states, ..TraceCaptureOptions::default() };
        let (report, recorder) = record_trace(self, seed, |setup| {
            setup.vary(self, variation);
            recorder(self, seed, &excerpt)
        });
        recorder.chronicle(report)
    }

    fn trace_with_states(
        &self,
        seed: u64,
        variation: &RunVariation,
    ) -> (RunTrace, EffectSourceLocations, StateHistory) {
        let (outcome, mut recorder) = record_trace(self, seed, |setup| {
            setup.vary(self, variation);
            let mut recorder = recorder(self, seed, &TraceCaptureOptions::default());
            recorder.states = Some(StateHistory::default());
            recorder
        });
        let states = recorder.states.take().unwrap_or_default();
        let (run, lines) = recorder.chronicle(outcome);
        (run, lines, states)
    }

    fn history(&self, seed: u64, recording: Option<&Recording>) -> Vec<Operation> {
        let mut runner = SeedRunner::new(self);
        let (report, ()) = runner.run_with(seed, |setup| setup.replay(self, recording));
        let mut operations = history::operations_of(runner.simulation(), self.names());
        if let Some(run) = runner.simulation().continuation() {
            operations.truncate(report.ending.exported_operations(run));
        }
        operations
    }

    fn local_clients(&self) -> Range<u32> {
        self.outline().world.clients.count..self.clients()
    }

    fn script_history(&self, seed: u64) -> Vec<(String, Operation)> {
        if self.scenario.script.is_empty() && self.scenario.asks.is_empty() {
            return Vec::new();
        }
        let (mut history, scripted) = (self.history(seed, None), self.scripted_clients());
        history.retain(|operation| scripted.contains(&operation.client().0));
        // Each node that receives scripted requests has its own local client. Local clients get their IDs in node
        // order, starting after the workload's clients.
        let beside: Vec<_> = self.nodes_with_local_client().into_iter().collect();
        let sender = |operation: &Operation| {
            let place = operation.client().0.checked_sub(self.outline().world.clients.count);
            match place.and_then(|place| beside.get(place as usize)) {
                Some(node) => self.names().node(*node),
                None => self.names().client(operation.client()),
            }
        };
        history.into_iter().map(|operation| (sender(&operation), operation)).collect()
    }

    fn trace(&self, seed: u64, recording: Option<&Recording>) -> Option<String> {
        let tracer = self.facts.tracer?;
        let (_, recorder) = SeedRunner::new(self).run_observed(seed, |setup| {
            setup.replay(self, recording);
            JsonLogRecorder::new(tracer(), self.names())
        });
        Some(recorder.finish())
    }

    fn decisions(&self, seed: u64, variation: &RunVariation) -> Vec<RandomDecision> {
        let adjust = |setup: &mut RunSetup| {
            setup.vary(self, variation);
            let recorder = setup.observe(DecisionRecorder::default());
            setup.decider = Some(Rc::clone(&recorder) as SharedDecider);
            recorder
        };
        self.run_unchecked(seed, adjust, |_, recorder| recorder.borrow_mut().take_decisions())
    }

    fn inspect(&self, seed: u64, inspection: &Inspection<'_>) -> RunReport {
        inspection.run(self, seed)
    }

    fn entry(&self, chosen: &ScheduledDecision) -> Vec<(&'static str, String)> {
        schedule_entry::entry_of(chosen, self.names(), self.facts.messages)
    }

    fn exploration(&self) -> Result<(Exploration, u32), String> {
        self.exploration_of(&self.explorable())
    }

    fn explorable(&self) -> Vec<&'static str> {
        let mut properties: Vec<&str> = self
            .checked_properties(PropertyKind::EachStep)
            .chain(self.checked_properties(PropertyKind::History))
            .collect();
        // Leave out the early-warning invariants. They need to see the input of each step, and the exhaustive search
        // does not provide that.
        properties.retain(|name| !builtin::EARLY_WARNINGS.contains(name));
        let inapplicable = self.inapplicable();
        properties.retain(|property| !inapplicable.contains(property));
        properties.extend((self.scripted() > 0).then_some(builtin::SCRIPT));
        properties
    }

    fn exploration_of(&self, properties: &[&'static str]) -> Result<(Exploration, u32), String> {
        exploration(&self.scenario, &self.facts, &*self.terms, properties)
    }

    fn retell(&self, text: &str, found: &Counterexample) -> String {
        sim_scenario::counterexample_scenario(text, self.names(), self.facts.messages, found)
    }

    fn fingerprints(&self, seed: u64) -> Vec<(u64, String)> {
        let observe = |setup: &mut RunSetup| setup.observe(FingerprintRecorder::default());
        self.run_unchecked(seed, observe, |_, recorder| recorder.take().into_entries())
    }
}

/// Records the decisions and events of a run. There is no report if `is_enough` has stopped the run early.
fn record(
    runs: &RunnableScenario,
    seed: u64,
    is_enough: fn(&EventLogRecorder) -> bool,
) -> (Recording, Option<RunReport>) {
    let adjust = |setup: &mut RunSetup| {
        let tape = Rc::new(RefCell::new(runs.tape(&setup.plan)));
        setup.decider = Some(Rc::clone(&tape) as SharedDecider);
        let recorder = runs.event_log_recorder(&setup.plan).with(Rc::clone(&tape));
        (tape, setup.observe(recorder))
    };
    let (report, (tape, recorder)) =
        SeedRunner::new(runs)
            .run_unless(seed, adjust, |(_, recorder)| is_enough(&recorder.borrow()));
    let (recorder, decisions) = (recorder.borrow(), tape.borrow().decisions());
    let trail = CompactEventLog::of(recorder.events());
    (Recording { is_complete: recorder.is_complete(), decisions, trail }, report)
}

/// Records a structured trace of a run, with the recorder that `adjust` returns.
fn record_trace(
    runs: &RunnableScenario,
    seed: u64,
    adjust: impl FnMut(&mut RunSetup) -> TraceRecorder,
) -> (RunReport, TraceRecorder) {
    let _notes = log_capture::capture(runs.log_level(false));
    SeedRunner::new(runs).run_observed(seed, adjust)
}

fn recorder(runs: &RunnableScenario, seed: u64, excerpt: &TraceCaptureOptions) -> TraceRecorder {
    TraceRecorder::for_causal_trace(runs.named_environment(seed), &runs.facts, excerpt)
}
