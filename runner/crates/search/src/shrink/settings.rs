//! Shrinking passes that remove unnecessary settings from a scenario, and replace random ranges with constant values.

use sim_core::Duration;
use sim_core::chance::DelayDistribution;
use sim_yaml::{Node, scalar};

use super::draft::{CandidateScenario, PathSegment, YamlPath, entry, length};
use super::preconditions::ShrinkConstraints;
use super::search::Shrinker;
use super::times::{round_down, rounder};

/// Removes the settings that are not needed to reproduce the failure.
pub(super) fn drop_settings(search: &mut Shrinker<'_>) -> bool {
    let removable = removable(search);
    apply_edits(search, |draft| removable(draft).into_iter().map(|path| (path, None)).collect())
}

/// Returns a function that lists the settings that this search may remove from a scenario.
pub(super) fn removable<'a>(
    search: &Shrinker<'a>,
) -> impl Fn(&CandidateScenario) -> Vec<YamlPath> + use<'a> {
    let drawn = search.drawn.clone();
    let (stays, preconditions) = (search.oracle.must_recover(), search.oracle.preconditions);
    let ends = |path: &YamlPath| path.last() == Some(&PathSegment::Key("until".into()));
    move |draft| {
        let settings = settings(draft).into_iter().filter(|path| !drawn.contains(path));
        settings.filter(|path| !(stays && ends(path) || preconditions.protects(path))).collect()
    }
}

/// Replaces random ranges with constant durations.
pub(super) fn fix_ranges(search: &mut Shrinker<'_>) -> bool {
    // Keep the ranges if the property requires progress. Identical timeouts on all nodes, or the maximum delay for
    // every message, could stall even a correct system.
    if search.oracle.preconditions.needs_progress() {
        return false;
    }
    let preconditions = search.oracle.preconditions;
    apply_edits(search, |draft| {
        let ranges = ranges(draft).into_iter().filter(|(path, _)| !preconditions.protects(path));
        ranges
            .flat_map(|(path, delay)| {
                let lengths = lengths(delay).into_iter().take(usable_lengths(&preconditions));
                lengths.map(move |length| (path.clone(), Some(length.to_string())))
            })
            .collect()
    })
}

/// Tries smaller values for integer settings, such as a batch size, so that the failure needs fewer events.
pub(super) fn lower_numbers(search: &mut Shrinker<'_>) -> bool {
    if search.oracle.preconditions.are_enforced {
        return false;
    }
    apply_edits(search, |draft| {
        let numbers = ["config", "nodes"].into_iter().flat_map(|key| draft.scalars(key));
        let less = numbers.flat_map(|(path, text)| {
            let number = text.replace('_', "").parse::<u64>().unwrap_or(0);
            let less = [1, 2, 3, 5, 10, 20, 50, 100, number / 2].into_iter();
            let less = less.filter(move |less| *less > 0 && *less < number);
            less.map(move |less| (path.clone(), less.to_string()))
        });
        less.map(|(path, less)| (path, Some(less))).collect()
    })
}

/// Tries to replace the durations in the scenario's settings and schedule with rounder values. Returns whether any was
/// changed.
pub(super) fn round_lengths(search: &mut Shrinker<'_>) -> bool {
    let preconditions = search.oracle.preconditions;
    apply_edits(search, |draft| {
        let mut candidates = Vec::new();
        for (path, text) in quantities(draft, &preconditions) {
            let better = rounder_text(&text, preconditions.are_enforced);
            candidates.extend(better.into_iter().map(|better| (path.clone(), Some(better))));
        }
        candidates
    })
}

/// Returns a copy of the scenario with its durations and probabilities rounded down to two significant digits. Values
/// that `preconditions` does not allow to change are left alone.
pub(super) fn with_short_quantities(
    draft: &CandidateScenario,
    preconditions: &ShrinkConstraints<'_>,
) -> CandidateScenario {
    let shortened = |text: &str| {
        let (sign, size) = split_sign(text);
        match (ppm(size), size.parse::<Duration>()) {
            (Some(ppm), _) => format!("{sign}{}", share(sign, round_down(ppm))),
            (None, Ok(length)) => {
                format!("{sign}{}", Duration::from_nanos(round_down(length.as_nanos())))
            }
            (None, Err(_)) => text.to_owned(),
        }
    };
    let mut changed = draft.clone();
    for (path, text) in quantities(draft, preconditions) {
        let short = text.split("..").map(shortened).collect::<Vec<_>>().join("..");
        if short.len() < text.len() {
            changed.set_text(&path, short);
        }
    }
    changed
}

/// Returns the path and text of each value in the scenario that may be rounded. Points in time are not included.
fn quantities(
    draft: &CandidateScenario,
    preconditions: &ShrinkConstraints<'_>,
) -> Vec<(YamlPath, String)> {
    let sections = ["network", "disk", "config", "nodes", "clients", "schedule", "faults"];
    let scalars = sections.into_iter().flat_map(|key| draft.scalars(key));
    scalars.filter(|(path, _)| !is_a_time(path) && !preconditions.protects(path)).collect()
}

fn split_sign(text: &str) -> (&str, &str) {
    text.split_at(usize::from(text.starts_with(['+', '-'])))
}

fn ppm(text: &str) -> Option<u64> {
    text.strip_suffix("ppm")?.parse().ok()
}

/// Formats a value given in parts per million. If `sign` is empty, the value is a probability, and it is written as a
/// percentage if it is a whole number of percent.
fn share(sign: &str, ppm: u64) -> String {
    const PERCENT: u64 = 10_000;
    match sign.is_empty() && ppm.is_multiple_of(PERCENT) {
        true => format!("{}%", ppm / PERCENT),
        false => format!("{ppm}ppm"),
    }
}

/// Returns rounded alternatives for `text`, which is a duration, a clock error or a range. For a range, only the upper
/// bound is rounded. If `only_down` is set, values are never rounded up, because a larger value might be more than the
/// system can tolerate.
fn rounder_text(text: &str, only_down: bool) -> Vec<String> {
    if let Some((from, to)) = text.split_once("..") {
        return rounder_text(to, only_down).iter().map(|to| format!("{from}..{to}")).collect();
    }
    let (sign, size) = split_sign(text);
    if let Some(ppm) = ppm(size) {
        let grain = 10_u64.pow(ppm.checked_ilog10().unwrap_or(0));
        let near = [ppm / grain * grain, (ppm / grain + 1) * grain].into_iter();
        let near = near.filter(|near| !ppm.is_multiple_of(grain) && (*near < ppm || !only_down));
        return near.map(|ppm| format!("{sign}{}", share(sign, ppm))).collect();
    }
    let Ok(length) = size.parse::<Duration>() else { return Vec::new() };
    let better = rounder(length.as_nanos()).into_iter().map(Duration::from_nanos);
    let better = better.filter(|better| *better < length || !only_down);
    better.map(|length| format!("{sign}{length}")).collect()
}

/// An edit to a scenario: the path of a setting, and either its new value or `None` to remove the setting.
type SettingEdit = (YamlPath, Option<String>);

/// Tries the edits in order, and keeps each one that preserves the failure.
fn apply_edits(
    search: &mut Shrinker<'_>,
    edits: impl Fn(&CandidateScenario) -> Vec<SettingEdit>,
) -> bool {
    let (mut changed, mut refused) = (false, 0);
    loop {
        let (all, best) = (edits(&search.best), search.best.clone());
        // Skip the edits that were already rejected. The next pass tries them again.
        let left = all.get(refused..).unwrap_or_default();
        if left.is_empty() || search.is_over() {
            return changed;
        }
        let edited = |number: usize| {
            let (path, value) = &left[number];
            Some(best.with_at(path, value.as_deref().map(scalar)))
        };
        let Some(number) = search.first(left.len(), edited) else { return changed };
        refused += number;
        changed = true;
    }
}

/// Returns the paths of all optional settings.
fn settings(draft: &CandidateScenario) -> Vec<YamlPath> {
    let key = |key: &str| PathSegment::Key(key.into());
    let mut found: Vec<YamlPath> =
        ["ties", "resume", "try_every_node", "limits", "groups", "clock"]
            .map(|name| vec![key(name)])
            .into();
    found.retain(|path| draft.at(path).is_some());
    // List a setting's nested keys before the setting itself.
    let mut add = |path: YamlPath, value: &Node| {
        let parts = value.entries().iter().map(|(part, _)| key(part.text().unwrap_or_default()));
        found.extend(parts.map(|part| [&path[..], &[part]].concat()));
        found.push(path);
    };
    for section in ["network", "disk", "config", "clients"] {
        for (name, value) in draft.get(section).map_or(&[][..], Node::entries) {
            let name = name.text().unwrap_or_default();
            // Never try to remove these keys, because they define the network latency, the flaw and the workload.
            if !["latency", "flaw", "count", "rate", "think"].contains(&name) {
                add(vec![key(section), key(name)], value);
            }
        }
    }
    let of_entries: [(&str, &[&str]); 3] = [
        ("nodes", &["clock", "config", "region", "start"]),
        ("faults", &["mid_step", "allow_overlap", "until", "loss", "duplicate", "reorder"]),
        ("script", &["expect", "late_client"]),
    ];
    for (list, names) in of_entries {
        for (number, item) in draft.list(list).iter().enumerate() {
            for (name, value) in names.iter().filter_map(|name| Some((name, item.get(name)?))) {
                add(entry(list, number, name), value);
            }
        }
    }
    found
}

/// Returns the path and distribution of every setting whose value is a random delay rather than a fixed duration.
pub(super) fn ranges(draft: &CandidateScenario) -> Vec<(YamlPath, DelayDistribution)> {
    let mut found = Vec::new();
    for key in ["network", "disk", "config", "nodes", "faults"] {
        draft.walk(key, &mut |path, node| {
            let delay = delay(node);
            if let Some(delay) = delay.filter(|delay| !matches!(delay, DelayDistribution::Fixed(_)))
            {
                found.push((path.clone(), delay));
            }
            // Do not descend into the parameters of a distribution.
            delay.is_none()
        });
    }
    found
}

/// Parses a value as a delay distribution.
fn delay(node: &Node) -> Option<DelayDistribution> {
    if let Some(text) = node.text() {
        return text.parse().ok();
    }
    let part = |key: &str| length(node.get(key));
    let max = part("max").unwrap_or(Duration::MAX);
    match (part("mean"), part("median"), part("p99")) {
        (Some(mean), None, None) => Some(DelayDistribution::Exponential { mean, max }),
        (None, Some(median), Some(p99)) => Some(DelayDistribution::LogNormal { median, p99, max }),
        _ => None,
    }
}

/// Returns how many of the candidate values from [`lengths()`] may be tried in place of a random range. If the
/// preconditions are enforced, only the shortest duration is allowed. With the longest delay on every message, even a
/// correct system might keep timing out.
pub(super) const fn usable_lengths(preconditions: &ShrinkConstraints<'_>) -> usize {
    if preconditions.are_enforced { 1 } else { 3 }
}

/// Returns the fixed durations to try in place of a random delay, starting with the shortest.
pub(super) fn lengths(delay: DelayDistribution) -> Vec<Duration> {
    match delay {
        DelayDistribution::Fixed(length) => vec![length],
        DelayDistribution::Uniform { from, to } => {
            let middle = Duration::from_nanos(from.as_nanos().midpoint(to.as_nanos()));
            vec![from, to, middle]
        }
        DelayDistribution::Exponential { mean, .. } => vec![mean],
        DelayDistribution::LogNormal { median, p99, .. } => vec![median, p99],
    }
}

/// Whether a path refers to a point in time rather than a duration.
fn is_a_time(path: &YamlPath) -> bool {
    let Some(PathSegment::Key(last)) = path.last() else { return false };
    ["at", "until", "from"].contains(&last.as_str())
}

/// Returns a copy of the scenario without randomness:
/// - Each random range is replaced by a constant, if the preconditions allow it. `which` selects the constant from the
///   list returned by [`lengths()`].
/// - No message is randomly lost, duplicated or reordered.
/// - A crash loses all unsynced writes.
pub(super) fn without_randomness(
    draft: &CandidateScenario,
    which: usize,
    preconditions: &ShrinkConstraints<'_>,
) -> CandidateScenario {
    let mut fixed = draft.clone();
    for (path, delay) in ranges(draft).into_iter().filter(|(path, _)| !preconditions.protects(path))
    {
        let lengths = lengths(delay);
        let length = lengths[which.min(lengths.len() - 1)];
        fixed.set_text(&path, length.to_string());
    }
    let by_chance = ["loss", "duplicate", "reorder", "lose_unsynced", "torn_write"];
    for section in ["network", "disk", "faults"] {
        for (path, _) in draft.scalars(section) {
            let Some(PathSegment::Key(last)) = path.last() else { continue };
            if by_chance.contains(&last.as_str()) {
                fixed = match &path[..] {
                    [PathSegment::Key(section), _] if section != "faults" => {
                        fixed.with_at(&path, None)
                    }
                    // Set the probability to zero instead of removing the key, because it may be the only setting in
                    // its link or fault entry.
                    _ => fixed.with_text(&path, "0%"),
                };
            }
        }
    }
    fixed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_are_rounded_with_their_sign_and_unit() {
        assert_eq!(rounder_text("+5325ppm", false), ["+5000ppm", "+6000ppm"]);
        assert_eq!(rounder_text("+5325ppm", true), ["+5000ppm"]);
        assert_eq!(rounder_text("-7000ppm", false), [""; 0]);
        assert_eq!(rounder_text("-1200ms", false)[0], "-1s");
        assert_eq!(rounder_text("1ms..77322156ns", true)[0], "1ms..50ms");
        assert_eq!(rounder_text("A,B -> C", false), [""; 0]);
    }

    #[test]
    fn all_quantities_are_shortened_at_once() {
        let draft =
            CandidateScenario::new("network: { latency: 1ms..65122815ns, loss: 100000ppm }\n", 0);
        let short = with_short_quantities(&draft, &ShrinkConstraints::waived("any"));
        assert_eq!(short.text(), "network: { latency: 1ms..65ms, loss: 10% }\n");
    }

    #[test]
    fn removing_randomness_fixes_ranges_and_disables_losses() {
        let text = "\
network: { latency: { median: 4ms, p99: 60ms }, loss: 8%, links: { A -> B: { loss: 2% } } }
disk: { fsync: 2ms, lose_unsynced: 50% }
config: { election_timeout: 150ms..300ms }
faults:
  - { link: all, latency: 1ms..3ms, loss: 5%, at: 1s }
";
        let fixed = without_randomness(
            &CandidateScenario::new(text, 0),
            1,
            &ShrinkConstraints::waived("any"),
        );
        let expected = "\
network: { latency: 60ms, links: { A -> B: { loss: 0% } } }
disk: { fsync: 2ms }
config: { election_timeout: 300ms }
faults:
  - link: all
    latency: 3ms
    loss: 0%
    at: 1s
";
        assert_eq!(fixed.text(), expected);
    }

    #[test]
    fn required_settings_are_not_removable() {
        let text = "\
nodes: [{ name: A, clock: { skew: +1s } }]
config: { flaw: x, heartbeat: 5ms }
network: { latency: 1ms, loss: 1% }
clients: { count: 1, rate: 5/s, timeout: 1s }
faults:
  - { crash: A, at: 1s, until: 2s, mid_step: true }
";
        let keys = settings(&CandidateScenario::new(text, 0)).into_iter().filter_map(|path| {
            match path.last() {
                Some(PathSegment::Key(key)) => Some(key.clone()),
                _ => None,
            }
        });
        let keys: Vec<String> = keys.collect();
        assert_eq!(keys, ["loss", "heartbeat", "timeout", "skew", "clock", "mid_step", "until"]);
    }
}
