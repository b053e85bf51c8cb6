//! Compiles the `faults` section, validating the times and keys of each entry.

use std::ops::Range;

use sim_core::chance::DelayDistribution;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::{Endpoint, NetworkSettings};
use sim_core::internal::timing::{EffectTrigger, Triggered};
use sim_core::internal::trigger::{TriggeredAction, TriggeredFault};
use sim_core::{Duration, Time};
use sim_yaml::Node;

use super::ambiguous::{self, AmbiguousName};
use super::diagnostics::{COUNTS_FROM_THE_BEGINNING, Diagnostics, given, section, span, span_of};
use super::fault_entry::FaultEntryCompiler;
use super::topology::Topology;
use super::upgrades::{self, PlannedUpgrade};
use super::{byzantine, timing, triggers};
use crate::draw::behaviours::{BehaviourCycle, WrittenFault};
use crate::error::suggestion::{cut_entry, remove, set, write};
use crate::model::fault_types::{FaultTypeDefinition, KINDS};
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::Spanned;
use crate::read::fault_spec::{FaultClause, FaultOperand, FaultSpec};
use crate::read::schema::{FaultOptions, ScenarioDocument};
use sim_text::suggest;

/// The compiled `faults` section.
#[derive(Default)]
pub(super) struct CompiledFaults {
    /// The faults that start at a fixed time, in the order of their entries.
    pub(super) faults: Vec<SpannedFault>,
    pub(super) triggers: Vec<TriggeredFault>,
    /// For each triggered fault in `triggers`, the scenario entry that defined it.
    pub(super) entries: Vec<TriggeredFaultLocation>,
    /// The configuration changes made by `upgrade` faults, which refer to them by their indices.
    pub(super) upgrades: Vec<PlannedUpgrade>,
    /// The node names that are ambiguous because a role or a placeholder has the same name.
    pub(super) ambiguous: Vec<AmbiguousName>,
    /// The faults that are written as `link: all`, whether timed or triggered.
    pub(super) all_links: Vec<FaultKind>,
    /// The events of the faults in `triggers` that wait for an effect.
    pub(super) effect_triggers: Vec<EffectTrigger>,
    /// The Byzantine faults that list several behaviours.
    pub(super) behaviours: Vec<BehaviourCycle>,
}

/// Where an event-triggered fault is defined in the scenario file, and the name to display for it.
pub(super) struct TriggeredFaultLocation {
    pub(super) line: usize,
    /// The index of the fault's entry in the scenario's `faults` list.
    pub(super) number: usize,
    pub(super) name: String,
}

/// A fault and its position in the source.
pub(super) struct SpannedFault {
    pub(super) fault: Fault,
    pub(super) span: Range<usize>,
    /// The index of the fault's entry in the scenario's `faults` list.
    pub(super) entry: usize,
    /// Whether the fault may overlap other outages of the same node.
    pub(super) allow_overlap: bool,
}

pub(super) fn faults(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    network: &NetworkSettings,
    vocabulary: &ProtocolVocabulary,
    (tree, document): (&Node, &ScenarioDocument),
    (calm, end): (Time, Time),
) -> CompiledFaults {
    let list = section(&document.faults).map_or(&[][..], |list| list);
    let written = tree.get("faults").map_or(&[][..], Node::items);
    let mut plan = CompiledFaults::default();
    for (entry, (at, written)) in list.iter().zip(written).enumerate() {
        let Some(FaultSpec { kinds, keys }) = &at.value else { continue };
        let extent = at.span.start..list.get(entry + 1).map_or(usize::MAX, |next| next.span.start);
        let Some(named) = only_kind(diagnostics, topology, (at, kinds), &extent) else { continue };
        let FaultClause { kind, span, .. } = named;
        check_extra_keys(diagnostics, kind, written);
        let names = kind.may_wait().then(|| names_at(named));
        if let Some(names) = &names {
            plan.ambiguous.extend(ambiguous::names(
                diagnostics,
                topology,
                names,
                keys.when.is_none(),
            ));
        }
        let text = diagnostics.text;
        let triggered = |by: &str| TriggeredFaultLocation {
            line: text[..span.start.min(text.len())].matches('\n').count() + 1,
            number: entry,
            name: format!("{} {by}", kind.key),
        };
        let behaviours = byzantine::behaviours(&vocabulary.forgeries, keys);
        let cycle = |fault| BehaviourCycle::of(fault, &behaviours);
        if keys.when.is_some() {
            let has_receiver = section(&keys.when).is_some_and(|when| when.message.is_some());
            let template =
                triggers::triggered_fault(diagnostics, vocabulary, named, (at, keys), calm);
            let by_effect = (template.as_ref()).and_then(|template| {
                timing::of_fault(diagnostics, (topology, vocabulary), keys, template)
            });
            let topology = &topology.with_placeholders(has_receiver);
            let mut compiler =
                FaultEntryCompiler { diagnostics, topology, network, vocabulary, named, keys };
            plan.all_links.extend(compiler.on_all_links());
            for mut action in compiler.actions() {
                if let TriggeredAction::Fault(kind) = &mut action {
                    upgrades::add(&mut plan.upgrades, topology, kind, (entry, span), None);
                }
                plan.behaviours.extend(cycle(WrittenFault::Triggered(plan.triggers.len())));
                plan.effect_triggers.extend(by_effect.clone().map(|mut trigger| {
                    trigger.starts = Triggered::Fault(plan.triggers.len());
                    trigger
                }));
                plan.triggers
                    .extend(template.clone().map(|template| TriggeredFault { action, ..template }));
                plan.entries.push(triggered("when"));
            }
            continue;
        }
        check_is_timed(diagnostics, vocabulary, named, keys);
        let times = times(diagnostics, at, keys, end);
        let by_role = names.and_then(|names| topology.with_role(&text[names]));
        let has_sides = matches!(named.value, FaultOperand::Sides(_) | FaultOperand::Link(_));
        let with_rest =
            text.get(span.clone()).filter(|_| has_sides).and_then(|it| topology.with_rest(it));
        let topology =
            by_role.as_ref().map(|(it, _)| it).or(with_rest.as_ref()).unwrap_or(topology);
        let mut compiler =
            FaultEntryCompiler { diagnostics, topology, network, vocabulary, named, keys };
        plan.all_links.extend(compiler.on_all_links());
        let kinds = compiler.faults();
        let Some((at, until)) = times else { continue };
        for mut kind in kinds {
            let fixed_time = by_role.is_none().then_some(at);
            upgrades::add(&mut plan.upgrades, topology, &mut kind, (entry, span), fixed_time);
            if let Some((_, role)) = by_role {
                plan.behaviours.extend(cycle(WrittenFault::Triggered(plan.triggers.len())));
                plan.triggers.push(triggers::for_role(role, kind, (at, until)));
                plan.entries.push(triggered(role));
                continue;
            }
            let fault = Fault::new(at, until, kind);
            plan.behaviours.extend(cycle(WrittenFault::Timed(fault.clone())));
            let allow_overlap = given(&keys.allow_overlap).unwrap_or(false);
            plan.faults.push(SpannedFault { fault, span: span.clone(), entry, allow_overlap });
        }
    }
    upgrades::check_order(diagnostics, &plan.upgrades);
    warn_about_ineffective(diagnostics, &plan, network, document.swarm.is_some());
    plan
}

/// Warns about link faults that would be counted as injected although they cannot affect any message.
fn warn_about_ineffective(
    diagnostics: &mut Diagnostics<'_>,
    plan: &CompiledFaults,
    network: &NetworkSettings,
    has_swarm: bool,
) {
    // If anything else changes a link, a fault with the usual settings may be meant to restore them.
    let mut kinds = plan.faults.iter().map(|placed| &placed.fault.kind);
    let links_are_uniform = !has_swarm
        && plan.triggers.is_empty()
        && network.overrides.is_empty()
        && network.regions.of.iter().all(Option::is_none)
        && kinds.all(|kind| !matches!(kind, FaultKind::Link { link, .. } if *link != network.link));
    for SpannedFault { fault, span, .. } in &plan.faults {
        let reason = match &fault.kind {
            FaultKind::Cut { from, to }
            | FaultKind::Clog { from, to }
            | FaultKind::Link { from, to, .. }
                if from.iter().chain(to).all(|end| matches!(end, Endpoint::Client(_))) =>
            {
                "clients only exchange messages with nodes"
            }
            FaultKind::Link { .. } if links_are_uniform => "the link already has these settings",
            _ => continue,
        };
        diagnostics.warn(span, "this fault has no effect", cut_entry().because(reason));
    }
}

/// Returns the span of the scenario text that lists a fault's target nodes.
fn names_at(named: &FaultClause) -> Range<usize> {
    let FaultOperand::Nodes(list) = &named.value else { return named.span.clone() };
    match section(list).map_or(&[][..], |list| &list.0) {
        [first, .., last] => first.span.start..last.span.end,
        [only] => only.span.clone(),
        [] => named.span.clone(),
    }
}

/// Returns the fault type that an entry specifies. Reports an error if the entry specifies no type or more than one
/// type.
fn only_kind<'k>(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    (at, kinds): (&Spanned<FaultSpec>, &'k [FaultClause]),
    extent: &Range<usize>,
) -> Option<&'k FaultClause> {
    // Do not report a missing fault type if the entry already has an error. The type may just be misspelt, in which
    // case it has already been reported as an unknown key.
    if kinds.is_empty() && !diagnostics.has_error_in(extent) {
        let known = suggest::list(KINDS.iter().map(|kind| kind.key), "or");
        let help = set("crash", topology.first()).because(format!("the fault types are {known}"));
        diagnostics.error(&at.span, "this entry does not specify a fault type", help);
    }
    let (first, others) = kinds.split_first()?;
    for FaultClause { kind, span, .. } in others {
        let what = format!(
            "one entry cannot contain both {} and {}",
            first.kind.noun_phrase(),
            kind.noun_phrase()
        );
        let key = kind.key;
        let help = format!("start a separate entry: `- {key}: …`");
        diagnostics.error(span, what, remove(key).or(help));
    }
    Some(first)
}

/// Reports an error for each key in the entry that is only valid for a different kind of fault.
fn check_extra_keys(diagnostics: &mut Diagnostics<'_>, kind: &FaultTypeDefinition, written: &Node) {
    let mut reject = |key: &str, why: &str| {
        if let Some(span) = span_of(diagnostics.written, written, key) {
            diagnostics.error(
                &span,
                format!("{} does not accept the key `{key}`", kind.noun_phrase()),
                remove(key).because(why),
            );
        }
    };
    for key in written.entries().iter().filter_map(|(key, _)| key.text()) {
        let owner = KINDS.iter().find(|owner| owner.extra_keys.contains(&key));
        if let Some(owner) = owner.filter(|_| !kind.extra_keys.contains(&key)) {
            reject(key, &format!("it only applies to {}", owner.noun_phrase()));
        }
    }
    if kind.category.outage().is_none() {
        reject("allow_overlap", "it only applies to faults that stop or start a process");
    }
    // Skip faults that tamper with a single message. These faults must have a `when` key, and the validation of `when`
    // already rejects `until`.
    if !kind.category.has_an_end() && !kind.tampers() {
        reject("until", "this fault is instantaneous");
    }
}

/// Validates an entry that has no `when` trigger, rejecting any fault type or key that requires one.
fn check_is_timed(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    named: &FaultClause,
    keys: &FaultOptions,
) {
    if named.kind.tampers() {
        let what = format!("`{}` requires `when` with a `message` key", named.kind.key);
        let help = triggers::suggest_message_trigger(vocabulary);
        let help = if keys.at.is_some() { help.and(remove("at")) } else { help };
        diagnostics.error(&named.span, what, help);
    }
    if let Some(span) = span(&keys.lasting) {
        let length =
            given(&keys.lasting).map_or(Duration::from_secs(1), DelayDistribution::longest);
        let end = given(&keys.at).and_then(|at| at.as_nanos().checked_add(length.as_nanos()));
        let end = end.map_or(length, Duration::from_nanos);
        let help = set("until", end.to_string()).and(remove("lasting"));
        diagnostics.error(&span, "`lasting` is only allowed together with `when`", help);
    }
}

fn times(
    diagnostics: &mut Diagnostics<'_>,
    fault: &Spanned<FaultSpec>,
    keys: &FaultOptions,
    end: Time,
) -> Option<(Time, Option<Time>)> {
    let Some(at_field) = &keys.at else {
        let help = set("at", "2s").or("add a trigger with `when`");
        diagnostics.error(&fault.span, "this fault must specify either `at` or `when`", help);
        return None;
    };
    let until = diagnostics.instant(&keys.until);
    let at = diagnostics.instant(&keys.at)?;
    if at >= end {
        let what = format!("this fault starts at {at:?}, but the run ends at {end:?}");
        let help = diagnostics
            .suggest_longer_run(at + Duration::from_secs(10))
            .or("start the fault earlier");
        diagnostics.error(&at_field.span, what, help);
    }
    if let (Some(until), Some(field)) = (until, &keys.until)
        && until <= at
    {
        let what = format!("`until` ({until:?}) must be later than `at` ({at:?})");
        let length = until.since(Time::ZERO).max(Duration::from_secs(1));
        let end = (at + length).since(Time::ZERO).to_string();
        diagnostics.error(&field.span, what, write(end).because(COUNTS_FROM_THE_BEGINNING));
    }
    Some((at, until))
}
