//! Compiles `run.ending`, and what other sections imply for the ending.

use sim_core::internal::check::builtin;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::subject::FaultModel;
use sim_core::{Duration, NodeId};
use sim_text::suggest;

use super::clients::operation;
use super::diagnostics::{Diagnostics, MAX_DURATION, given, section};
use super::expect::listed_properties;
use super::topology::Topology;
use crate::error::suggestion::{remove, write};
use crate::model::ending::{
    EndingRules, NeededNodes, STAYS_UP, ServedBy, Strictness, is_ending_property, is_not_durable,
};
use crate::model::expect::ExpectedProperties;
use crate::model::node_kind::NodeKind;
use crate::model::preset::Preset;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::{MapEntries, Spanned};
use crate::read::schema::{EndingSpec, NodeList, ScenarioDocument};

/// The result of compiling `run.ending`.
pub(super) struct CompiledEnding {
    /// `None` if no run has an ending.
    pub(super) rules: Option<EndingRules>,
    /// The limit, which also applies to the start-up of a scenario without an ending.
    pub(super) limit: Duration,
    /// The start-up time, if the scenario or its fault model has one.
    pub(super) startup: Option<Duration>,
}

/// What the clients and the script of a scenario send.
#[derive(Clone, Copy)]
pub(super) struct Workload {
    /// Whether there is any client or scripted request.
    pub(super) exists: bool,
    /// Whether anything but operators' actions is sent.
    pub(super) has_requests: bool,
    /// Whether the clients follow the script.
    pub(super) has_scripted_clients: bool,
}

impl Workload {
    /// Whether the nodes are programs that receive no requests, apart from operators' actions.
    pub(super) fn leaves_programs_alone(self, metadata: &ProtocolMetadata, kind: NodeKind) -> bool {
        metadata.runs_programs && !self.has_requests && !kind.programs().has_client
    }
}

/// Compiles the rules of the ending. `model` is that of the written cluster, which `preset` overrides.
/// `length` is that of the longest run.
pub(super) fn ending(
    diagnostics: &mut Diagnostics<'_>,
    (topology, vocabulary): (&Topology, &ProtocolVocabulary),
    document: &ScenarioDocument,
    (expect, length): (&ExpectedProperties, Duration),
    (workload, is_evidence_optional): (Workload, bool),
    (model, preset): (&FaultModel, Option<&Preset>),
    (metadata, kind): (&ProtocolMetadata, NodeKind),
) -> CompiledEnding {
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
    let awaits_line = !workload.has_requests && kind.programs().awaits_line;
    let default_limit = reply
        .unwrap_or(recovery)
        .saturating_add(startup.unwrap_or_default())
        .saturating_add(model.longest_task)
        .saturating_add(if awaits_line { length } else { Duration::ZERO });
    let limit = limit.unwrap_or(default_limit).min(MAX_DURATION);

    let is_strict_by_default = preset.is_some() || reply.is_some() || expect.checks(STAYS_UP);
    let served_by = match &spec.served_by {
        Some(at) => Some(served_by(diagnostics, (topology, vocabulary), kind, at)),
        None => (section(&document.swarm).is_some() && kind.is_linux() && workload.has_requests)
            .then(ServedBy::new),
    };
    let lists = |name| expect.checks(name) && vocabulary.is_ending_property(name);
    let (lists_durable, lists_still_works) = (lists(builtin::DURABLE), lists(builtin::STILL_WORKS));
    let is_listed = lists_durable || lists_still_works;
    let awaits_programs = workload.leaves_programs_alone(metadata, kind);

    // A program need only implement the requests of its script, so a scenario with scripted clients has to ask for others.
    // Real servers keep `run.ending` when they are shrunk, so it says nothing about their requests.
    let asks_for_requests = is_listed
        || section(&document.clients).is_some_and(|it| it.mix.is_some())
        || written.is_some() && !kind.programs().has_client;
    let implements_mix =
        !workload.has_scripted_clients || kind == NodeKind::InProcess || asks_for_requests;
    let rules = EndingRules {
        lists_durable,
        lists_still_works,
        is_only_listed: is_evidence_optional || given(&spec.only_listed) == Some(true),
        strictness: match given(&spec.strict) {
            Some(false) => Strictness::Lenient,
            None if !is_strict_by_default => Strictness::Usual,
            Some(true) | None => Strictness::Strict,
        },
        allows_data_loss: listed_properties(document).any(is_not_durable)
            && !expect.checks(builtin::DURABLE),
        generates_requests: given(&spec.generate_requests).unwrap_or(implements_mix)
            && !awaits_programs,
        awaits_programs,
        scripts_membership_change: scripted_operations(document)
            .any(|name| metadata.fault_model.changes_members(name)),
        limit,
        served_by,
        needs: spec.needs.as_ref().and_then(|at| needs(diagnostics, topology, at)),
        ignore: spec.ignore.iter().flat_map(|at| ignored(diagnostics, topology, at)).collect(),
    };

    // A scenario with `violated` is meant to show a failure, so its system need not work. Without requests, only a program
    // has anything to show, such as that it has recovered.
    let is_usual = expect.violated.is_empty() && (workload.exists || metadata.runs_programs);
    let is_enabled =
        given(&spec.enabled) != Some(false) && (is_usual || is_listed || written.is_some());
    let has_task = rules.has_task(kind);
    if let Some(at) = written.filter(|_| is_enabled && is_evidence_optional && !has_task) {
        let what = "`run.ending` has no effect, because `expect.evidence` is `optional`";
        diagnostics.warn(&at.span, what, "remove one of the two keys");
    }
    CompiledEnding { rules: (is_enabled && has_task).then_some(rules), limit, startup }
}

/// Whether the scenario has `run.ending`, or lists a property of the ending.
pub(super) fn is_mentioned(document: &ScenarioDocument) -> bool {
    written(document).is_some() || listed_properties(document).any(is_ending_property)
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
