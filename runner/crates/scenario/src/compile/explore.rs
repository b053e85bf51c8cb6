//! Compiles a scenario's `explore` section, which sets the limits for an exhaustive search.

use sim_core::internal::explore::StateSpaceBounds;
use sim_core::internal::plan::NetworkSettings;

use super::diagnostics::{Diagnostics, given, section, span};
use super::topology::Topology;
use crate::error::suggestion::{did_you_mean, remove, remove_at, write};
use crate::model::settings::ExplorationLimits;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::Spanned;
use crate::read::schema::{ExplorationSpec, OptionalField, ScenarioDocument};

pub(super) fn explore(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    vocabulary: &ProtocolVocabulary,
    document: &ScenarioDocument,
    network: &NetworkSettings,
) -> Option<ExplorationLimits> {
    let spec = section(&document.explore)?;
    reject_timed_sections(diagnostics, document);
    if let (Some(at), false) = (&document.nodes, topology.late.is_empty()) {
        let late = topology.late.first().map_or(0, |node| node.0).to_string();
        let help = remove_at(["nodes", &late, "start"])
            .because("the search already covers runs in which a node receives nothing at first");
        diagnostics.error(&at.span, "`explore` does not support `start: later`", help);
    }
    let crashes = times(diagnostics, &spec.crashes);
    let mut links = network.overrides.values().chain([&network.link]);
    let copies = match &spec.copies {
        Some(at) => bounded_count(diagnostics, at),
        None => links.any(|link| !link.duplicate.is_never()).into(),
    };
    let timers = timers(diagnostics, vocabulary, spec);
    Some(ExplorationLimits {
        budget: StateSpaceBounds { crashes, copies, timers },
        depth: given(&spec.depth),
    })
}

/// Rejects sections that rely on times or probabilities, since an exhaustive search models neither.
fn reject_timed_sections(diagnostics: &mut Diagnostics<'_>, document: &ScenarioDocument) {
    let plans = [
        (
            "faults",
            span(&document.faults),
            "use `explore: { crashes: 1 }` to allow faults in the search",
        ),
        (
            "swarm",
            span(&document.swarm),
            "use `explore: { crashes: 1 }` to allow faults in the search",
        ),
        ("schedule", span(&document.schedule), "the search tries every outcome of every decision"),
        (
            "clients",
            span(&document.clients),
            "send requests from a script instead, as in `{ through: A, do: … }`",
        ),
    ];
    for (key, span, help) in plans {
        if let Some(span) = span {
            let help = remove(key).because(help);
            diagnostics.error(&span, format!("`explore` does not support `{key}`"), help);
        }
    }
}

fn times(diagnostics: &mut Diagnostics<'_>, given: &OptionalField<u8>) -> u8 {
    given.as_ref().map_or(0, |at| bounded_count(diagnostics, at))
}

fn bounded_count(diagnostics: &mut Diagnostics<'_>, at: &Spanned<u8>) -> u8 {
    let times = at.value.unwrap_or(0);
    if times > StateSpaceBounds::MOST {
        let help = write("2").because(format!(
            "the limit is {}, and a small number is usually enough",
            StateSpaceBounds::MOST
        ));
        diagnostics.error(&at.span, "this value is too large for an exhaustive search", help);
    }
    times.min(StateSpaceBounds::MOST)
}

fn timers(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    spec: &ExplorationSpec,
) -> Vec<(String, u8)> {
    let entries = section(&spec.timers).map_or(&[][..], |entries| &entries.0);
    let mut timers = Vec::new();
    for (name, at) in entries {
        let Some(text) = name.value.as_deref() else { continue };
        if !vocabulary.timers.is_empty() && !vocabulary.timers.contains(&text) {
            let help = did_you_mean(text, vocabulary.timers.iter().copied(), "The timers are");
            diagnostics.error(&name.span, format!("unknown timer `{text}`"), help);
        }
        timers.push((text.to_owned(), bounded_count(diagnostics, at)));
    }
    if let (Some(at), true) = (&spec.timers, timers.len() > StateSpaceBounds::MOST_TIMERS) {
        let help = format!(
            "list at most {}; timers that are not listed never fire",
            StateSpaceBounds::MOST_TIMERS
        );
        diagnostics.error(&at.span, "too many timers", help);
        timers.clear();
    }
    timers
}
