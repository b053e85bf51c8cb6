//! Describes a cluster that has stopped making progress. No single step violates a liveness property, so the best
//! evidence is the state in which each node is stuck, and the inputs that keep failing to get it out.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use sim_core::history::Outcome;
use sim_core::internal::plan::Endpoint;
use sim_core::report::FailureKind;
use sim_core::{MachineId, Time};
use sim_run::report::RunReport;
use sim_run::seed::capture::DetailedTrace;
use sim_run::seed::options::RunOptions;
use sim_run::seed::tail::{FinalProcess, RunTail, Tail};
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, RunTrace};
use sim_run::trace::state::{StateHistory, outline};

use super::abbreviation::Abbreviator;
use super::evidence::{
    EvidenceSelector, RankedText, StepDescriber, StepDetails, kind_of_input, kind_of_message,
};
use super::final_stacks::final_stacks;
use super::handlers::{HandlerPositions, SourcePosition};
use super::recorded::RecordedRun;
use super::{ExplainOptions, StepText};

/// The number of events at the end of a long run that are traced before the whole run is.
const TAIL_EVENTS: usize = 2_000;
/// The most steps to show from these events.
const MAX_LAST_STEPS: usize = 8;

/// What a cluster was doing when it missed a deadline.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Stall {
    /// The final state of each node.
    pub nodes: Vec<FinalState>,
    /// If the run is slow to record, its last step for each kind of input, in chronological order. The latest ranks best.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub last_steps: Vec<StepDetails>,
    /// The start of the period in which repetitions were counted.
    pub since_ns: u64,
    /// The messages and timers that repeated in this period. Those that achieve the least come first.
    pub repeated: Vec<RepeatedInput>,
}

/// The state of a node at the end of a run.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct FinalState {
    /// The name of the node.
    pub who: String,
    /// The node's role, which is `down` if it is not running.
    pub role: &'static str,
    /// The fields, as `path = value`, except for those that have their initial value on every node. Short values
    /// that few nodes share rank best.
    pub fields: Vec<RankedText>,
    /// Where the threads of the node's Linux processes are, if it has any.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub stacks: String,
}

/// A kind of message that a node or client keeps sending, or a timer that keeps firing without sending anything.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct RepeatedInput {
    /// The sender of the message, or `None` for a timer.
    pub from: Option<String>,
    /// The nodes for which the input is meant.
    pub to: Vec<String>,
    /// The input without its data.
    #[serde(skip)]
    pub kind: String,
    /// The latest message that had this result, or the name of the timer.
    pub what: StepText,
    /// The least number of times that the input occurred for any of the nodes.
    pub times: usize,
    /// What the input achieved.
    pub result: RepetitionResult,
    /// The code that handles the input.
    pub handler: Option<SourcePosition>,
}

/// What a repeated input achieves.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RepetitionResult {
    /// The node neither sends a message nor changes its visible state.
    Ignored,
    /// The message does not arrive, for this reason.
    Undelivered(&'static str),
    /// The node sends these kinds of messages, and changes these fields.
    Handled {
        /// The paths of the fields that change, or `None` if the states were not recorded.
        changes: Option<BTreeSet<String>>,
        /// The kinds of messages that are sent.
        sends: BTreeSet<&'static str>,
    },
}

impl Stall {
    /// Describes the end of a run without recording the rest of it, and so without the changes that its steps make.
    pub(super) fn of_tail(options: &ExplainOptions<'_>, detected: Time) -> Self {
        options.progress.is_at(|| String::from("recording the end of the run"));
        let capture = RunOptions::capturing(Tail { events: TAIL_EVENTS });
        let RunTail { from, trace, lines, processes } =
            options.scenario.run(options.seed, capture).captured;
        let trace = DetailedTrace { trace, lines, states: StateHistory::default() };
        let recorded = RecordedRun::from_trace(options.scenario, trace, false);
        let abbreviator = Abbreviator::of(&recorded.run);
        let since = settled_at(&recorded.run, detected).max(from);
        Self {
            nodes: final_states(&recorded.run, &processes, &abbreviator, BTreeMap::new()),
            last_steps: last_steps(&recorded),
            since_ns: since.as_nanos(),
            repeated: repeated_inputs(&recorded, &abbreviator, since),
        }
    }

    /// Describes a whole run. The final states and the last steps are those of its `tail`, if that is known.
    pub(super) fn of(
        recorded: &RecordedRun,
        tail: Option<&Self>,
        options: &ExplainOptions<'_>,
        detected: Time,
    ) -> Self {
        let run = &recorded.run;
        let (since, abbreviator) = (settled_at(run, detected), Abbreviator::of(run));
        let recorded_states =
            || final_states(run, &final_processes(recorded), &abbreviator, final_stacks(options));
        Self {
            nodes: tail.map_or_else(recorded_states, |tail| tail.nodes.clone()),
            last_steps: tail.map(|tail| tail.last_steps.clone()).unwrap_or_default(),
            since_ns: since.as_nanos(),
            repeated: repeated_inputs(recorded, &abbreviator, since),
        }
    }
}

/// Whether a run's violation is a lack of progress.
pub(super) fn is_stuck(outcome: &RunReport) -> bool {
    outcome.violated().is_some_and(|(_, evidence)| match &evidence.kind {
        FailureKind::Liveness { .. } | FailureKind::LateReply | FailureKind::Stuck => true,
        FailureKind::Script { got, .. } => !matches!(got, Some(Outcome::Ok(_))),
        _ => false,
    })
}

/// Returns the middle of the time for which the cluster was undisturbed. What still repeats then is no longer part of a
/// normal recovery.
pub(super) fn settled_at(run: &RunTrace, end: Time) -> Time {
    let disturbances = run.events.iter().filter(|event| {
        use EventKind::{FaultBegins, FaultEnds, Start};
        event.time < end
            && matches!(event.what, FaultBegins { .. } | FaultEnds { .. } | Start { .. })
    });
    let requests = run.operations.iter().filter(|it| it.is_blamed).map(|it| run.event(it.invoked));
    // A tail lacks the invocations that precede it.
    let requests = requests.filter(|event| matches!(event.what, EventKind::Invoked(_)));
    let last = disturbances.chain(requests).map(|event| event.time.as_nanos()).max();
    Time::from_nanos(last.unwrap_or(0).midpoint(end.as_nanos()))
}

fn last_steps(tail: &RecordedRun) -> Vec<StepDetails> {
    let run = &tail.run;
    let mut kinds = BTreeSet::new();
    let latest = (0..run.events.len()).rev().map(EventId).filter(|step| {
        let event = run.event(*step);
        matches!(event.place, Some(Endpoint::Machine(_)))
            && matches!(event.what, EventKind::Received(_) | EventKind::Timer(_))
            && kinds.insert(kind_of_input(run, *step))
    });
    let describe =
        |(rank, step)| StepDetails { rank, ..EvidenceSelector::describe(tail, step, "") };
    let mut steps = Vec::from_iter(latest.take(MAX_LAST_STEPS).enumerate().map(describe));
    steps.reverse();
    steps
}

fn final_processes(
    RecordedRun { run, states, .. }: &RecordedRun,
) -> BTreeMap<MachineId, FinalProcess> {
    let roles = run.events.iter().filter_map(|event| match event.place? {
        Endpoint::Machine(machine) => Some((machine, event.role)),
        Endpoint::Client(_) => None,
    });
    let process = |(machine, role)| {
        let states =
            states.first_and_last(machine).map(|(first, last)| (first.into(), last.into()));
        (machine, FinalProcess { role, states })
    };
    BTreeMap::from_iter(roles).into_iter().map(process).collect()
}

fn final_states(
    run: &RunTrace,
    processes: &BTreeMap<MachineId, FinalProcess>,
    abbreviator: &Abbreviator<'_>,
    mut stacks: BTreeMap<String, String>,
) -> Vec<FinalState> {
    let (mut nodes, mut changed) = (Vec::new(), BTreeSet::new());
    let mut holders: BTreeMap<(String, String), usize> = BTreeMap::new();
    for (&machine, &FinalProcess { role, ref states }) in processes {
        let known = states.as_ref().filter(|_| role != "down");
        let (first, last) = known.map(|it| (outline(&it.0), outline(&it.1))).unwrap_or_default();
        let first = BTreeSet::from_iter(first);
        for field in &last {
            changed.extend((!first.contains(field)).then(|| field.0.clone()));
            *holders.entry(field.clone()).or_default() += 1;
        }
        nodes.push((run.name(Endpoint::Machine(machine)), role, last));
    }
    let state = |(who, role, fields): (String, _, Vec<(String, String)>)| {
        let fields = fields.iter().filter(|(path, _)| changed.contains(path)).map(|field| {
            let (path, value) = field;
            let text = if path.is_empty() { value.clone() } else { format!("{path} = {value}") };
            RankedText {
                rank: holders[field] * text.len(),
                text: abbreviator.step_text(text.into()),
                is_forged: false,
                position: None,
            }
        });
        let stacks = stacks.remove(&who).unwrap_or_default().trim().to_owned();
        FinalState { who, role, fields: fields.collect(), stacks }
    };
    nodes.into_iter().map(state).collect()
}

/// The sender (or `None` for a timer), the kind and the receiver of an input.
type Route = (Option<Endpoint>, String, Endpoint);

/// The inputs on one route that had the same result.
#[derive(Default)]
struct Occurrences {
    times: usize,
    latest: String,
    /// The step that handled the latest one.
    step: Option<EventId>,
}

/// Groups the messages and timers after `since` by their route and result. The contents are ignored, because a retry often
/// has a new sequence number or timestamp.
fn occurrences(
    recorded: &RecordedRun,
    describer: &StepDescriber<'_>,
    since: Time,
) -> BTreeMap<Route, BTreeMap<RepetitionResult, Occurrences>> {
    let run = &recorded.run;
    let mut found = BTreeMap::<Route, BTreeMap<_, Occurrences>>::new();
    let mut add = |route, result, latest, step| {
        let input = found.entry(route).or_default().entry(result).or_default();
        *input = Occurrences { times: input.times + 1, latest, step };
    };
    for message in run.messages.iter().filter(|message| run.event(message.sent).time >= since) {
        if message.end == DeliveryStatus::UnderWay || matches!(message.to, Endpoint::Client(_)) {
            continue;
        }
        let route = (Some(message.from), kind_of_message(message).into(), message.to);
        if let DeliveryStatus::Received(step) = message.end {
            add(route, result(recorded, describer, step), run.said(message), Some(step));
        } else if let Some(trouble) = message.end.trouble() {
            add(route, RepetitionResult::Undelivered(trouble), run.said(message), None);
        }
    }
    for (step, event) in (0..).map(EventId).zip(&run.events).filter(|(_, it)| it.time >= since) {
        if let (EventKind::Timer(timer), Some(node)) = (&event.what, event.place)
            // A timer that sends messages is represented by those messages.
            && !describer.all_effects(step).any(|effect| matches!(effect, Effect::Sent(_)))
        {
            let route = (None, kind_of_input(run, step), node);
            add(route, result(recorded, describer, step), timer.to_string(), Some(step));
        }
    }
    for results in found.values_mut() {
        // Losses only explain a stall if no retry gets through.
        let is_delivered = results.values().any(|input| input.step.is_some());
        results.retain(|_, input| input.times > 1 && input.step.is_some() == is_delivered);
    }
    found
}

fn repeated_inputs(
    recorded: &RecordedRun,
    abbreviator: &Abbreviator<'_>,
    since: Time,
) -> Vec<RepeatedInput> {
    let run = &recorded.run;
    let (describer, handlers) = (StepDescriber::of(run), HandlerPositions::of(recorded));
    let mut merged = BTreeMap::new();
    for ((from, kind, to), results) in occurrences(recorded, &describer, since) {
        for (result, input) in results {
            let handler = input.step.and_then(|step| handlers.get(step));
            let line = handler.as_ref().map(|handler| handler.line.clone());
            let key = (from.is_none(), result.clone(), from, input.latest.clone(), line);
            let repeated = merged.entry(key).or_insert_with(|| RepeatedInput {
                from: from.map(|from| run.name(from)),
                to: Vec::new(),
                kind: kind.clone(),
                what: abbreviator.step_text(input.latest.into()),
                times: input.times,
                result,
                handler,
            });
            repeated.to.push(run.name(to));
            repeated.times = repeated.times.min(input.times);
        }
    }
    merged.into_values().collect()
}

fn result(
    RecordedRun { run, states, .. }: &RecordedRun,
    describer: &StepDescriber<'_>,
    step: EventId,
) -> RepetitionResult {
    let kind = |effect: &Effect| match effect {
        Effect::Sent(id) => Some(run.message(*id).kind),
        _ => None,
    };
    let sends: BTreeSet<&str> = describer.all_effects(step).filter_map(kind).collect();
    let changes = states.changes(describer.end(step));
    let changes: Option<BTreeSet<String>> =
        changes.map(|changes| changes.iter().map(|it| it.field().to_owned()).collect());
    match sends.is_empty() && changes.as_ref().is_some_and(BTreeSet::is_empty) {
        true => RepetitionResult::Ignored,
        false => RepetitionResult::Handled { changes, sends },
    }
}
