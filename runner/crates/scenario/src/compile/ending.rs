//! Compiles `run.ending`, and what other sections imply for the ending.

use sim_core::Duration;
use sim_core::check::builtin;
use sim_core::engine::ProtocolMetadata;
use sim_core::id::NodeId;
use sim_core::subject::FaultModel;
use sim_text::suggest;

use super::clients::operation;
use super::diagnostics::{Diagnostics, MAX_DURATION, given, section};
use super::expect::listed_properties;
use super::topology::Topology;
use crate::compile::swarm_all::Preset;
use crate::ending::{
    EndingSettings, NeededNodes, STAYS_UP, ServedBy, is_ending_property, is_not_durable,
};
use crate::error::suggestion::{remove, write};
use crate::read::de::{MapEntries, Spanned};
use crate::read::schema::{EndingSpec, NodeList, ScenarioDocument};
use crate::vocabulary::ProtocolVocabulary;
use crate::{ExpectedProperties, NodeKind};

/// Compiles the settings of the ending. `model` is that of the written cluster, which `preset` overrides.
/// `length` is that of the longest run. `has_requests` says whether clients send anything but operators' actions.
pub(super) fn ending(
    diagnostics: &mut Diagnostics<'_>,
    (topology, vocabulary): (&Topology, &ProtocolVocabulary),
    document: &ScenarioDocument,
    (expect, length): (&ExpectedProperties, Duration),
    has_requests: bool,
    (model, preset): (&FaultModel, Option<&Preset>),
    (facts, kind): (&ProtocolMetadata, NodeKind),
) -> EndingSettings {
    let (written, absent) = (written(document), EndingSpec::default());
    let spec = written.and_then(|at| at.value.as_ref()).unwrap_or(&absent);

    let startup = diagnostics.length(&spec.startup);
    let startup = startup.or_else(|| given(&section(&document.swarm)?.startup));
    let usual_startup = preset.map_or(model.startup, |preset| preset.model.startup);
    let startup = startup.or_else(|| Some(usual_startup).filter(|time| !time.is_zero()));

    // The default is resolved here, because a standalone or shrunk scenario lacks the keys from which it derives.
    let reply = expect.within(builtin::REPLY);
    let recovery = preset.map_or_else(|| model.recovery_or_default(), |preset| preset.recovery);
    let limit = diagnostics.positive(&spec.limit, "`limit`", write("10s"));
    // A program may need the whole run to log its `done` or `progress` line. It starts again after a late crash, and some
    // runs of a swarm are short.
    let awaits_line = !has_requests && kind.programs().awaits_line;
    let default_limit = reply
        .unwrap_or(recovery)
        .saturating_add(startup.unwrap_or_default())
        .saturating_add(model.longest_task)
        .saturating_add(if awaits_line { length } else { Duration::ZERO });

    let is_strict_by_default =
        preset.is_some_and(|it| !it.lacks_role) || reply.is_some() || expect.judges(STAYS_UP);
    let has_real_servers = kind.programs().has_client;
    let served_by = match &spec.served_by {
        Some(at) => Some(served_by(diagnostics, (topology, vocabulary), kind, at)),
        None => (section(&document.swarm).is_some() && kind.is_linux() && has_requests)
            .then(ServedBy::new),
    };
    EndingSettings {
        is_written: written.is_some(),
        is_listed: listed_properties(document).any(|name| vocabulary.is_ending_property(name)),
        is_disabled: given(&spec.enabled) == Some(false),
        is_strict: given(&spec.strict).unwrap_or(is_strict_by_default),
        is_lenient: given(&spec.strict) == Some(false),
        allows_data_loss: listed_properties(document).any(is_not_durable)
            && !expect.judges(builtin::DURABLE),
        scripts_membership_change: scripted_operations(document)
            .any(|name| facts.fault_model.changes_members(name)),
        disabled_checks: Vec::new(),
        has_programs_without_requests: facts.runs_programs && !has_requests && !has_real_servers,
        has_real_servers,
        has_mix: section(&document.clients).is_some_and(|it| it.mix.is_some()),
        limit: Some(limit.unwrap_or(default_limit).min(MAX_DURATION)),
        startup,
        served_by,
        needs: spec.needs.as_ref().and_then(|at| needs(diagnostics, topology, at)),
        ignore: spec.ignore.iter().flat_map(|at| ignored(diagnostics, topology, at)).collect(),
    }
}

/// Whether the scenario has `run.ending`, or lists a property of the ending.
pub(super) fn is_mentioned(document: &ScenarioDocument) -> bool {
    written(document).is_some() || listed_properties(document).any(is_ending_property)
}

/// Warns about `run.ending` in a scenario that has `expect.evidence: optional`.
pub(super) fn warn_if_written(diagnostics: &mut Diagnostics<'_>, document: &ScenarioDocument) {
    if let Some(at) = written(document) {
        let what = "`run.ending` has no effect, because `expect.evidence` is `optional`";
        diagnostics.warn(&at.span, what, "remove one of the two keys");
    }
}

/// Returns the name of the operation in each line of the script.
fn scripted_operations(document: &ScenarioDocument) -> impl Iterator<Item = &str> {
    let lines = section(&document.script).into_iter().flatten();
    lines.filter_map(|line| section(&line.value.as_ref()?.task)?.split_whitespace().next())
}

fn written(document: &ScenarioDocument) -> Option<&Spanned<EndingSpec>> {
    section(&document.run)?.ending.as_ref()
}

fn needs(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    at: &Spanned<NodeList>,
) -> Option<NeededNodes> {
    const CHOICES: &str = "`needs` accepts `all`, `majority`, a number or a list of nodes";
    let list = at.value.as_ref()?;
    let word = match &list.0[..] {
        [] => {
            let help = write("majority").because(CHOICES);
            return diagnostics.reject(&at.span, "`needs` does not list any node", help);
        }
        [only] => Some(only.value.as_ref()?.0.as_str()),
        _ => None,
    };
    let Some(word) = word.filter(|word| !word.contains(',') && !topology.has(word)) else {
        return Some(NeededNodes::Nodes(topology.nodes(diagnostics, list)));
    };
    let fewest = fewest_nodes(topology);
    match (word, word.replace('_', "").parse::<u32>()) {
        ("all", _) => Some(NeededNodes::All),
        ("majority", _) => Some(NeededNodes::Majority),
        (_, Ok(count)) if (1..=fewest).contains(&count) => Some(NeededNodes::AtLeast(count)),
        (_, Ok(_)) => {
            let what = format!("`needs` must be between 1 and {fewest}, the number of nodes");
            diagnostics.reject(&at.span, what, write("majority").or(write("all")))
        }
        (_, Err(_)) => {
            let known = ["all", "majority"].into_iter().chain(topology.names.iter());
            let help = write(suggest::closest(word, known).unwrap_or("majority")).because(CHOICES);
            diagnostics.reject(&at.span, format!("`{word}` is not a valid value for `needs`"), help)
        }
    }
}

fn ignored(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    at: &Spanned<NodeList>,
) -> Vec<NodeId> {
    let nodes = at.value.as_ref().map_or_else(Vec::new, |list| topology.nodes(diagnostics, list));
    if nodes.len() >= fewest_nodes(topology) as usize {
        let help = remove("ignore").or("list only the nodes that take no requests");
        let last = at.value.as_ref().and_then(|list| list.0.last()).map_or(&at.span, |it| &it.span);
        diagnostics.error(last, "the ending cannot ignore every node", help);
    }
    nodes
}

fn served_by(
    diagnostics: &mut Diagnostics<'_>,
    (topology, vocabulary): (&Topology, &ProtocolVocabulary),
    kind: NodeKind,
    at: &Spanned<MapEntries<NodeList>>,
) -> ServedBy {
    if !kind.is_linux() {
        diagnostics.error(&at.span, "`served_by` is only for Linux programs", remove("served_by"));
    }
    let entry = |(name, nodes): &(Spanned<String>, Spanned<NodeList>)| {
        let operation = operation(diagnostics, vocabulary.operations, name)?;
        Some((vocabulary.operations[operation], topology.nodes(diagnostics, nodes.value.as_ref()?)))
    };
    at.value.iter().flat_map(|entries| &entries.0).filter_map(entry).collect()
}

/// The size of the smallest cluster that a seed can draw.
fn fewest_nodes(topology: &Topology) -> u32 {
    topology.sizes.iter().copied().min().unwrap_or(topology.count).max(1)
}
