//! Compiles the settings for links, regions, disks and clocks.

use std::ops::Range;

use sim_core::Duration;
use sim_core::internal::plan::{
    ClockSettings, DiskSettings, Endpoint, LinkSettings, NetworkSettings, RegionTopology,
};

use super::diagnostics::{Diagnostics, given, section};
use super::topology::Topology;
use crate::error::suggestion::{SuggestedFix, cut, did_you_mean, remove, set, set_at, write};
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::schema::{LinkSpec, NetworkSpec, ScenarioDocument};

pub(super) fn network(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    vocabulary: &ProtocolVocabulary,
    document: &ScenarioDocument,
) -> NetworkSettings {
    let mut network = NetworkSettings::default();
    let empty = NetworkSpec::default();
    let spec = section(&document.network).unwrap_or(&empty);
    network.link = LinkSettings {
        latency: given(&spec.latency).unwrap_or(network.link.latency),
        loss: given(&spec.loss).unwrap_or(network.link.loss),
        duplicate: given(&spec.duplicate).unwrap_or(network.link.duplicate),
        reorder: given(&spec.reorder).unwrap_or(network.link.reorder),
    };
    network.regions = regions(diagnostics, topology, spec);
    for (arrow, link) in section(&spec.links).map_or(&[][..], |links| &links.0) {
        let Some(text) = arrow.value.as_deref() else { continue };
        let Some((from, to)) =
            topology.arrow(diagnostics, &diagnostics.word(&arrow.span, text), false)
        else {
            continue;
        };
        let (at, Some(link)) = (link, &link.value) else { continue };
        if sets_nothing(link) {
            diagnostics.error(&at.span, "no settings are specified for this link", link_setting());
        }
        if from.len() * to.len() > MAX_LINKS {
            let help = "list fewer links: the limit is 1_000_000";
            diagnostics.error(&arrow.span, "too many links", help);
            continue;
        }
        for from in from {
            for &to in &to {
                let settings = changed(usual(&network, from, to), link);
                if network.overrides.insert((from, to), settings).is_some() {
                    let what = format!(
                        "the link `{} -> {}` is configured twice",
                        topology.name(from),
                        topology.name(to)
                    );
                    diagnostics.error(
                        &arrow.span,
                        what,
                        cut().because("each link can be configured only once"),
                    );
                }
            }
        }
    }
    network.scheduler = scheduler(diagnostics, vocabulary, spec);
    network
}

/// Compiles `network.scheduler` into the name of an adversarial scheduler and the delay that it adds to messages.
fn scheduler(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    spec: &NetworkSpec,
) -> Option<(&'static str, Duration)> {
    let at = spec.scheduler.as_ref()?;
    let [(name, late)] = &at.value.as_ref()?.0[..] else {
        let help = match vocabulary.schedulers.first() {
            Some(name) => write(format!("{{ {name}: 10ms }}"))
                .because("specify the scheduler's name and its delay"),
            None => remove("scheduler")
                .because(format!("`{}` does not define any schedulers", vocabulary.protocol)),
        };
        return diagnostics.reject(&at.span, "`scheduler` must contain exactly one entry", help);
    };
    let text = name.value.as_deref()?;
    let names = || vocabulary.schedulers.iter().copied();
    let Some(known) = names().find(|known| *known == text) else {
        let help = match vocabulary.schedulers[..] {
            [] => remove("scheduler")
                .because(format!("`{}` does not define any schedulers", vocabulary.protocol)),
            _ => did_you_mean(text, names(), "The schedulers are"),
        };
        return diagnostics.reject(&name.span, format!("unknown scheduler `{text}`"), help);
    };
    let late_by = diagnostics.positive(&Some(late.clone()), "the delay", write("10ms"))?;
    Some((known, late_by))
}

/// Returns the settings that the link between `from` and `to` has when the scenario does not override them. These are
/// the network's default settings, except that the latency may depend on the regions of the two endpoints.
pub(super) fn usual(network: &NetworkSettings, from: Endpoint, to: Endpoint) -> LinkSettings {
    let between = region(network, from).zip(region(network, to));
    let latency = between.and_then(|ends| network.regions.latency.get(&ends));
    LinkSettings { latency: latency.copied().unwrap_or(network.link.latency), ..network.link }
}

/// The region of a node, if it has one.
pub(super) fn region(network: &NetworkSettings, end: Endpoint) -> Option<u16> {
    match end {
        Endpoint::Machine(machine) => network.regions.of.get(machine.index()).copied().flatten(),
        Endpoint::Client(_) => None,
    }
}

/// Returns a copy of `link`, updated with any settings that are present in `spec`.
pub(super) fn changed(link: LinkSettings, spec: &LinkSpec) -> LinkSettings {
    LinkSettings {
        latency: given(&spec.latency).unwrap_or(link.latency),
        loss: given(&spec.loss).unwrap_or(link.loss),
        duplicate: given(&spec.duplicate).unwrap_or(link.duplicate),
        reorder: given(&spec.reorder).unwrap_or(link.reorder),
    }
}

pub(super) const fn sets_nothing(link: &LinkSpec) -> bool {
    link.latency.is_none()
        && link.loss.is_none()
        && link.duplicate.is_none()
        && link.reorder.is_none()
}

fn regions(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    spec: &NetworkSpec,
) -> RegionTopology {
    let mut names: Vec<&str> = Vec::new();
    let mut regions = RegionTopology::default();
    for (node, region, _) in &topology.regions {
        let position = names.iter().position(|known| known == region).unwrap_or_else(|| {
            names.push(region);
            names.len() - 1
        });
        regions.of.resize(node.index().max(regions.of.len().saturating_sub(1)) + 1, None);
        regions.of[node.index()] = u16::try_from(position).ok();
    }
    let mut named = vec![false; names.len()];
    let entries = section(&spec.regions).map_or(&[][..], |regions| &regions.0);
    for (arrow, latency) in entries {
        let Some(text) = arrow.value.as_deref() else { continue };
        let word = diagnostics.word(&arrow.span, text);
        let Some((from, to)) = word.split_once("->").filter(|(from, _)| !from.text.ends_with('<'))
        else {
            let what = format!("`{text}` is not a pair of regions");
            let [here, there] = [0, 1].map(|place| names.get(place).copied().unwrap_or("eu"));
            let help = write(format!("{here} -> {there}"));
            let help = help.because(
                "the latency applies in both directions unless the reverse direction has its own \
                 entry",
            );
            diagnostics.error(&arrow.span, what, help);
            continue;
        };
        let mut find = |name: &str, span: &Range<usize>| {
            let Some(position) = names.iter().position(|known| *known == name) else {
                let help = did_you_mean(name, names.iter().copied(), "The nodes' regions are");
                return diagnostics.reject(span, format!("unknown region `{name}`"), help);
            };
            named[position] = true;
            u16::try_from(position).ok()
        };
        let (from, to) = (find(from.text, &from.span), find(to.text, &to.span));
        if let (Some(from), Some(to), Some(latency)) = (from, to, latency.value) {
            regions.latency.insert((from, to), latency);
        }
    }
    // A latency applies in both directions, unless the reverse direction has its own entry.
    for ((from, to), latency) in regions.latency.clone() {
        regions.latency.entry((to, from)).or_insert(latency);
    }
    for (_, region, span) in &topology.regions {
        let position = names.iter().position(|known| known == region);
        if position.is_some_and(|position| !named[position]) {
            let what = format!("no latency is specified for region `{region}`");
            let other = names.iter().find(|name| *name != region).copied().unwrap_or(region);
            let pair = format!("{region} -> {other}");
            let help = set_at(["network", "regions", &pair], "80ms..90ms");
            diagnostics.error(span, what, help);
        }
    }
    regions
}

pub(super) fn disk(document: &ScenarioDocument, is_of_service: bool) -> DiskSettings {
    let settings =
        if is_of_service { DiskSettings::of_services() } else { DiskSettings::default() };
    let Some(disk) = section(&document.disk) else { return settings };
    DiskSettings {
        fsync: given(&disk.fsync).unwrap_or(settings.fsync),
        lose_unsynced: given(&disk.lose_unsynced).unwrap_or(settings.lose_unsynced),
        torn_write: given(&disk.torn_write).unwrap_or(settings.torn_write),
    }
}

pub(super) fn clocks(topology: &Topology, document: &ScenarioDocument) -> ClockSettings {
    let mut settings = ClockSettings { fixed: topology.clocks.clone(), ..ClockSettings::default() };
    if let Some(clock) = section(&document.clock) {
        settings.skew = given(&clock.skew).map_or(settings.skew, |skew| (skew.from, skew.to));
        let drift = given(&clock.drift);
        settings.drift_ppm = drift.map_or(settings.drift_ppm, |drift| (drift.from.0, drift.to.0));
    }
    settings
}

const MAX_LINKS: usize = 1_000_000;

/// Returns the fix to suggest when a link entry in the scenario does not specify any settings.
pub(super) fn link_setting() -> SuggestedFix {
    set("loss", "10%").because("a link accepts `latency`, `loss`, `duplicate` and `reorder`")
}
