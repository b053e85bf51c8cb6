//! Compiles the times that only a run can decide: `when.effect`, `run.after_recovery` and `run.load_limit`, and with them
//! `run.rests` and `run.slow_load`.

use std::ops::Range;
use std::sync::Arc;

use sim_core::chance::DelayDistribution;
use sim_core::internal::engine::{ProtocolMetadata, ValueStore};
use sim_core::internal::plan::Plan;
use sim_core::internal::process::host::PACKET_KINDS;
use sim_core::internal::timing::{
    CountedNode, EarlyEnd, EffectTrigger, LoadLimit, TimingPlan, Triggered,
};
use sim_core::internal::trigger::TriggeredFault;
use sim_core::protocol::MessageKindId;
use sim_core::{Duration, Time};

use super::clients::action_name;
use super::diagnostics::{COUNTS_FROM_THE_BEGINNING, Diagnostics, given, section, span};
use super::topology::Topology;
use super::triggers;
use crate::error::suggestion::{remove, set, write};
use crate::model::durations::time_after_load;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::{OneOrMore, Spanned};
use crate::read::schema::{
    ActionTriggerSpec, FaultOptions, LoadLimitSpec, PeriodSpec, ScenarioDocument,
    ScriptedRequestSpec, TriggerSpec,
};

/// The packets that a program sees. The kernel sends the others by itself.
const PAYLOADS: [&str; 2] = ["Data", "Datagram"];

/// Returns a plan that decides nothing yet, and knows which of the protocol's messages are effects.
#[must_use]
pub fn empty_timing(metadata: &ProtocolMetadata) -> TimingPlan {
    let mut plan = TimingPlan::default();
    if metadata.messages == PACKET_KINDS {
        let kinds = (0..).map(MessageKindId).zip(PACKET_KINDS);
        plan.kernel_messages.extend(kinds.filter(|it| !PAYLOADS.contains(it.1)).map(|it| it.0));
    }
    plan
}

/// Combines the `triggers` of the faults with those of the script, and with the keys under `run`. Returns `None` if the
/// scenario has none of these.
pub(super) fn timing(
    diagnostics: &mut Diagnostics<'_>,
    (topology, metadata, values): (&Topology, &ProtocolMetadata, &dyn ValueStore),
    document: &ScenarioDocument,
    plan: &Plan,
    mut triggers: Vec<EffectTrigger>,
) -> Option<Arc<TimingPlan>> {
    let lines = section(&document.script).into_iter().flatten().filter_map(|it| it.value.as_ref());
    triggers.extend(lines.filter_map(|line| of_action(diagnostics, topology, values, line)));
    let early_end = early_end(diagnostics, document, plan);
    let rests = section(&document.run).and_then(|run| section(&run.rests)).into_iter().flatten();
    let rests = Vec::from_iter(rests.filter_map(|entry| period(diagnostics, "a rest", entry)));
    let load_limit = load_limit(diagnostics, document, plan);
    let ends_early = early_end.is_some() || load_limit.is_some();
    (!triggers.is_empty() || ends_early || !rests.is_empty()).then(|| {
        let mut plan = empty_timing(metadata);
        (plan.triggers, plan.early_end, plan.rests) = (triggers, early_end, rests);
        plan.load_limit = load_limit;
        Arc::new(plan)
    })
}

/// Compiles `when.effect` for a fault whose other keys have given `trigger`. The caller sets the index of that.
pub(super) fn of_fault(
    diagnostics: &mut Diagnostics<'_>,
    (topology, vocabulary): (&Topology, &ProtocolVocabulary),
    keys: &FaultOptions,
    trigger: &TriggeredFault,
) -> Option<EffectTrigger> {
    let at = keys.when.as_ref()?;
    let when = at.value.as_ref()?;
    let Some(effect) = &when.effect else {
        let what = "`node` only applies together with `effect`";
        return diagnostics.reject(&span(&when.node)?, what, remove("node"));
    };
    let unused = [
        ("nth", span(&when.nth)),
        ("times", span(&when.times)),
        ("every", span(&when.every)),
        ("mid_step", span(&keys.mid_step)),
    ];
    for (key, span) in unused.into_iter().filter_map(|(key, span)| Some((key, span?))) {
        let help = remove(key).because("`effect` starts the fault once, right after that effect");
        diagnostics.error(&span, format!("cannot specify both `effect` and `{key}`"), help);
    }
    let numbers = numbers(diagnostics, effect);
    let node = counted_node(diagnostics, (topology, vocabulary), when, &at.span);
    // The fault begins just after its effect, and must be over just before `until`.
    let length = trigger.lasting.map_or(Duration::ZERO, DelayDistribution::shortest);
    let needed =
        length.as_nanos().saturating_add(trigger.after.shortest().as_nanos()).saturating_add(3);
    let latest = Time::from_nanos(trigger.until.as_nanos().saturating_sub(needed));
    if latest <= trigger.from {
        let what = format!(
            "this fault cannot begin after {:?} and be over by {:?}",
            trigger.from, trigger.until
        );
        let later = (trigger.from + length + Duration::from_secs(2)).since(Time::ZERO);
        return diagnostics.reject(&at.span, what, set("until", later.to_string()));
    }
    Some(EffectTrigger::new(node?, numbers?, trigger.from..latest, Triggered::Fault(0)))
}

fn counted_node(
    diagnostics: &mut Diagnostics<'_>,
    (topology, vocabulary): (&Topology, &ProtocolVocabulary),
    when: &TriggerSpec,
    section: &Range<usize>,
) -> Option<CountedNode> {
    match (&when.node, &when.role) {
        (Some(node), None) => {
            let word = diagnostics.word(&node.span, node.value.as_deref()?);
            topology.node(diagnostics, &word).map(CountedNode::Named)
        }
        (None, Some(role)) => {
            triggers::named(diagnostics, role, role.value.as_deref()?, vocabulary.roles, "role")
                .map(CountedNode::Role)
        }
        (Some(_), Some(role)) => {
            let help = remove("role").or(remove("node"));
            diagnostics.reject(&role.span, "cannot specify both `node` and `role`", help)
        }
        (None, None) => {
            let help = set("node", topology.first()).or("name its `role`");
            diagnostics.reject(section, "`effect` needs the node whose effects count", help)
        }
    }
}

/// Compiles the `when` of a line of the script. Errors in its other keys are reported with the script.
fn of_action(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    values: &dyn ValueStore,
    line: &ScriptedRequestSpec,
) -> Option<EffectTrigger> {
    let at = line.when.as_ref()?;
    let ActionTriggerSpec { effect, from } = at.value.as_ref()?;
    if line.by.is_some() || action_name(line.task.as_ref()?, values).is_none() {
        let what = "`when` only applies to an action that goes `through` a node";
        return diagnostics.reject(&at.span, what, remove("when"));
    }
    let Some(effect) = effect else {
        return diagnostics.reject(
            &at.span,
            "`when` is missing the key `effect`",
            set("effect", "1"),
        );
    };
    let numbers = numbers(diagnostics, effect)?;
    let from = diagnostics.instant(from).unwrap_or(Time::ZERO);
    let latest = Time::ZERO.saturating_add(given(&line.at)?);
    if latest <= from {
        let help = "set a later `at`, which is the time of the action if the effect does not occur";
        return diagnostics.reject(&at.span, "`from` must be earlier than `at`", help);
    }
    let node = CountedNode::Named(topology.find(section(&line.through)?)?);
    Some(EffectTrigger::new(node, numbers, from..latest, Triggered::ScriptLine))
}

fn numbers(
    diagnostics: &mut Diagnostics<'_>,
    list: &Spanned<OneOrMore<Spanned<u32>>>,
) -> Option<Vec<u32>> {
    match &list.value.as_ref()?.0[..] {
        [] => diagnostics.reject(&list.span, "expected at least one number", write("[0, 1, 2]")),
        numbers => numbers.iter().map(|number| number.value).collect(),
    }
}

/// Compiles `run.slow_load`.
pub(super) fn slow_load(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
) -> Vec<Range<Time>> {
    let list = section(&document.run).and_then(|run| section(&run.slow_load)).into_iter().flatten();
    list.filter_map(|entry| period(diagnostics, "a period", entry)).collect()
}

fn period(
    diagnostics: &mut Diagnostics<'_>,
    noun: &str,
    entry: &Spanned<PeriodSpec>,
) -> Option<Range<Time>> {
    let PeriodSpec { from, until } = entry.value.as_ref()?;
    if from.is_none() || until.is_none() {
        let help = "write it as `{ from: 5s, until: 60s }`";
        return diagnostics.reject(&entry.span, format!("{noun} needs `from` and `until`"), help);
    }
    let period = diagnostics.instant(from)?..diagnostics.instant(until)?;
    if period.is_empty() {
        let what = "`until` must be later than `from`";
        return diagnostics.reject(&entry.span, what, COUNTS_FROM_THE_BEGINNING);
    }
    Some(period)
}

fn early_end(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    plan: &Plan,
) -> Option<EarlyEnd> {
    let field = &section(&document.run)?.after_recovery;
    if let Some(span) = span(field).filter(|_| document.swarm.is_some()) {
        let help = remove("after_recovery").because("`run.calm` sets the time after its faults");
        return diagnostics.reject(&span, "`after_recovery` cannot be used with a `swarm`", help);
    }
    let load = diagnostics.positive(field, "`after_recovery`", write("2s"))?;
    Some(EarlyEnd::new(load, time_after_load(plan)))
}

fn load_limit(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    plan: &Plan,
) -> Option<LoadLimit> {
    let at = section(&document.run)?.load_limit.as_ref()?;
    let LoadLimitSpec { successes, attempts, back_off } = at.value.as_ref()?;
    if document.swarm.is_some() {
        let help = remove("load_limit").because("`run.chaos` sets the length of its load");
        return diagnostics.reject(&at.span, "`load_limit` cannot be used with a `swarm`", help);
    }
    if successes.is_none() && attempts.is_none() {
        let what = "`load_limit` needs `successes` or `attempts`";
        return diagnostics.reject(&at.span, what, set("successes", "1000"));
    }
    let counts = [successes, attempts].map(|field| {
        if let Some(Spanned { value: Some(0), span }) = field {
            diagnostics.error(span, "this limit must be at least 1", write("1"));
        }
        given(field).unwrap_or(u32::MAX)
    });
    let back_off = diagnostics.length(back_off).unwrap_or(Duration::ZERO);
    Some(LoadLimit::new(counts.into(), back_off, time_after_load(plan)))
}
