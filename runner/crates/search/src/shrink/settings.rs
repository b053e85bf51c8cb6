//! Removes settings, and random choices from those that remain: a range becomes one of its lengths.

use sim_core::Duration;
use sim_core::chance::Delay;
use sim_yaml::{Node, scalar};

use super::draft::{Draft, Path, Step, entry, length};
use super::preconditions::Preconditions;
use super::search::Search;
use super::times::{round_down, rounder};

/// Removes settings that the scenario does not need in order to fail.
pub(super) fn drop_settings(search: &mut Search<'_>) -> bool {
    let drawn = search.drawn.clone();
    let (stays, preconditions) = (search.judge.must_recover(), search.judge.preconditions);
    let ends = |path: &Path| path.last() == Some(&Step::Key("until".into()));
    each(search, |draft| {
        let settings = settings(draft).into_iter().filter(|path| !drawn.contains(path));
        let settings =
            settings.filter(|path| !(stays && ends(path) || preconditions.protects(path)));
        settings.map(|path| (path, None)).collect()
    })
}

/// Replaces ranges by a single length.
pub(super) fn fix_ranges(search: &mut Search<'_>) -> bool {
    // Equal timeouts, or the longest delay for every message, can keep a correct system from making progress.
    if search.judge.preconditions.needs_progress() {
        return false;
    }
    let preconditions = search.judge.preconditions;
    each(search, |draft| {
        let ranges = ranges(draft).into_iter().filter(|(path, _)| !preconditions.protects(path));
        ranges
            .flat_map(|(path, delay)| {
                let lengths = lengths(delay).into_iter().take(usable_lengths(&preconditions));
                lengths.map(move |length| (path.clone(), Some(length.to_string())))
            })
            .collect()
    })
}

/// Lowers plain numbers, so that counters reach them sooner.
pub(super) fn lower_numbers(search: &mut Search<'_>) -> bool {
    if search.judge.preconditions.are_enforced {
        return false;
    }
    each(search, |draft| {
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

/// Rounds the lengths of decisions and settings.
pub(super) fn round_lengths(search: &mut Search<'_>) -> bool {
    let preconditions = search.judge.preconditions;
    each(search, |draft| {
        let mut candidates = Vec::new();
        for (path, text) in quantities(draft, &preconditions) {
            let better = rounder_text(&text, preconditions.are_enforced);
            candidates.extend(better.into_iter().map(|better| (path.clone(), Some(better))));
        }
        candidates
    })
}

/// The same scenario with all lengths and probabilities that may change cut to their first two digits.
pub(super) fn with_short_quantities(draft: &Draft, preconditions: &Preconditions<'_>) -> Draft {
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

/// The scalars that may be rounded, apart from the times of the run.
fn quantities(draft: &Draft, preconditions: &Preconditions<'_>) -> Vec<(Path, String)> {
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

/// Parts per million as text. A probability, which has no sign, is a percentage if that is exact.
fn share(sign: &str, ppm: u64) -> String {
    const PERCENT: u64 = 10_000;
    match sign.is_empty() && ppm.is_multiple_of(PERCENT) {
        true => format!("{}%", ppm / PERCENT),
        false => format!("{ppm}ppm"),
    }
}

/// Rounder quantities near this one: lengths, clock errors, and the upper ends of ranges. A larger delay or clock error
/// may exceed what the system tolerates, which `only_down` rules out.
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

/// A setting with its new value, or `None` to remove it.
type Edit = (Path, Option<String>);

/// Makes one edit after another, as long as there is one that can be made.
fn each(search: &mut Search<'_>, edits: impl Fn(&Draft) -> Vec<Edit>) -> bool {
    let (mut changed, mut refused) = (false, 0);
    loop {
        let (all, best) = (edits(&search.best), search.best.clone());
        // A rejected candidate is tried again in the next round, and not after each one that is taken.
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

/// All settings that the scenario language does not require.
fn settings(draft: &Draft) -> Vec<Path> {
    let key = |key: &str| Step::Key(key.into());
    let mut found: Vec<Path> =
        ["ties", "limits", "groups", "clock"].map(|name| vec![key(name)]).into();
    found.retain(|path| draft.at(path).is_some());
    // A setting comes after its parts.
    let mut add = |path: Path, value: &Node| {
        let parts = value.entries().iter().map(|(part, _)| key(part.text().unwrap_or_default()));
        found.extend(parts.map(|part| [&path[..], &[part]].concat()));
        found.push(path);
    };
    for section in ["network", "disk", "config", "clients"] {
        for (name, value) in draft.get(section).map_or(&[][..], Node::entries) {
            let name = name.text().unwrap_or_default();
            // Without them messages take no time, or the clients and the flaw are undefined.
            if !["latency", "flaw", "count", "rate", "think"].contains(&name) {
                add(vec![key(section), key(name)], value);
            }
        }
    }
    let of_entries: [(&str, &[&str]); 3] = [
        ("nodes", &["clock", "config", "region", "start"]),
        ("faults", &["mid_step", "regardless", "until", "loss", "duplicate", "reorder"]),
        ("script", &["expect"]),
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

/// Every range of lengths, with its path.
pub(super) fn ranges(draft: &Draft) -> Vec<(Path, Delay)> {
    let mut found = Vec::new();
    for key in ["network", "disk", "config", "nodes", "faults"] {
        draft.walk(key, &mut |path, node| {
            let delay = delay(node);
            if let Some(delay) = delay.filter(|delay| !matches!(delay, Delay::Fixed(_))) {
                found.push((path.clone(), delay));
            }
            // The values below a delay are its parts.
            delay.is_none()
        });
    }
    found
}

/// The delay that a value describes.
fn delay(node: &Node) -> Option<Delay> {
    if let Some(text) = node.text() {
        return text.parse().ok();
    }
    let part = |key: &str| length(node.get(key));
    let max = part("max").unwrap_or(Duration::MAX);
    match (part("mean"), part("median"), part("p99")) {
        (Some(mean), None, None) => Some(Delay::Exponential { mean, max }),
        (None, Some(median), Some(p99)) => Some(Delay::LogNormal { median, p99, max }),
        _ => None,
    }
}

/// How many of the [lengths] of a range may replace it. If every message took the longest, a correct system might time
/// out forever.
pub(super) const fn usable_lengths(preconditions: &Preconditions<'_>) -> usize {
    if preconditions.are_enforced { 1 } else { 3 }
}

/// The lengths that may replace a range, the shortest first.
pub(super) fn lengths(delay: Delay) -> Vec<Duration> {
    match delay {
        Delay::Fixed(length) => vec![length],
        Delay::Uniform { from, to } => {
            let middle = Duration::from_nanos(from.as_nanos().midpoint(to.as_nanos()));
            vec![from, to, middle]
        }
        Delay::Exponential { mean, .. } => vec![mean],
        Delay::LogNormal { median, p99, .. } => vec![median, p99],
    }
}

/// Whether a value is a time of the run, and not a length.
fn is_a_time(path: &Path) -> bool {
    let Some(Step::Key(last)) = path.last() else { return false };
    ["at", "until", "from"].contains(&last.as_str())
}

/// The same scenario without random choices. Every range that may change becomes its first, second or third
/// length; no message is lost,
/// duplicated or reordered by chance; and a crash loses all unsynced writes.
pub(super) fn without_chance(
    draft: &Draft,
    which: usize,
    preconditions: &Preconditions<'_>,
) -> Draft {
    let mut fixed = draft.clone();
    for (path, delay) in ranges(draft).into_iter().filter(|(it, _)| !preconditions.protects(it)) {
        let lengths = lengths(delay);
        let length = lengths[which.min(lengths.len() - 1)];
        fixed.set_text(&path, length.to_string());
    }
    let by_chance = ["loss", "duplicate", "reorder", "lose_unsynced", "torn_write"];
    for section in ["network", "disk", "faults"] {
        for (path, _) in draft.scalars(section) {
            let Some(Step::Key(last)) = path.last() else { continue };
            if by_chance.contains(&last.as_str()) {
                fixed = match &path[..] {
                    [Step::Key(section), _] if section != "faults" => fixed.with_at(&path, None),
                    // For a link or a fault this may be the only setting, so it stays.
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
        let draft = Draft::new("network: { latency: 1ms..65122815ns, loss: 100000ppm }\n", 0);
        let short = with_short_quantities(&draft, &Preconditions::waived("any"));
        assert_eq!(short.text(), "network: { latency: 1ms..65ms, loss: 10% }\n");
    }

    #[test]
    fn a_world_without_chance_has_neither_ranges_nor_losses() {
        let text = "\
network: { latency: { median: 4ms, p99: 60ms }, loss: 8%, links: { A -> B: { loss: 2% } } }
disk: { fsync: 2ms, lose_unsynced: 50% }
config: { election_timeout: 150ms..300ms }
faults:
  - { link: all, latency: 1ms..3ms, loss: 5%, at: 1s }
";
        let fixed = without_chance(&Draft::new(text, 0), 1, &Preconditions::waived("any"));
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
    fn what_a_scenario_cannot_do_without_is_no_setting() {
        let text = "\
nodes: [{ name: A, clock: { skew: +1s } }]
config: { flaw: x, heartbeat: 5ms }
network: { latency: 1ms, loss: 1% }
clients: { count: 1, rate: 5/s, timeout: 1s }
faults:
  - { crash: A, at: 1s, until: 2s, mid_step: true }
";
        let keys =
            settings(&Draft::new(text, 0)).into_iter().filter_map(|path| match path.last() {
                Some(Step::Key(key)) => Some(key.clone()),
                _ => None,
            });
        let keys: Vec<String> = keys.collect();
        assert_eq!(keys, ["loss", "heartbeat", "timeout", "skew", "clock", "mid_step", "until"]);
    }
}
