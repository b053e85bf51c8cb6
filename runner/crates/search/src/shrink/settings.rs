//! Removes settings, and random choices from those that remain: a range becomes one of its lengths.

use sim_core::Duration;
use sim_core::chance::Delay;
use sim_yaml::Node;

use super::draft::{Draft, Path, Step, entry, length};
use super::search::Search;
use super::times::rounder;

/// Removes settings that the scenario does not need in order to fail.
pub(super) fn drop_settings(search: &mut Search<'_>) -> bool {
    let drawn = search.drawn.clone();
    let stays = search.judge.must_recover();
    let ends = |path: &Path| path.last() == Some(&Step::Key("until".into()));
    each(search, |draft| {
        let settings = settings(draft).into_iter().filter(|path| !drawn.contains(path));
        let settings = settings.filter(|path| !(stays && ends(path)));
        settings.map(|path| draft.with_at(&path, None)).collect()
    })
}

/// Replaces ranges by a single length.
pub(super) fn fix_ranges(search: &mut Search<'_>) -> bool {
    each(search, |draft| {
        let ranges = ranges(draft).into_iter();
        ranges
            .flat_map(|(path, delay)| {
                let lengths = lengths(delay).into_iter();
                lengths.map(move |length| draft.with_text(&path, length.to_string()))
            })
            .collect()
    })
}

/// Lowers plain numbers, so that counters reach them sooner.
pub(super) fn lower_numbers(search: &mut Search<'_>) -> bool {
    each(search, |draft| {
        let numbers = ["config", "nodes"].into_iter().flat_map(|key| draft.scalars(key));
        let less = numbers.flat_map(|(path, text)| {
            let number = text.replace('_', "").parse::<u64>().unwrap_or(0);
            let less = [1, 2, 3, 5, 10, 20, 50, 100, number / 2].into_iter();
            let less = less.filter(move |less| *less > 0 && *less < number);
            less.map(move |less| (path.clone(), less.to_string()))
        });
        less.map(|(path, less)| draft.with_text(&path, less)).collect()
    })
}

/// Rounds the lengths of decisions and settings.
pub(super) fn round_lengths(search: &mut Search<'_>) -> bool {
    each(search, |draft| {
        let mut candidates = Vec::new();
        for key in ["network", "disk", "config", "nodes", "clients", "schedule", "faults"] {
            for (path, text) in draft.scalars(key) {
                let better = if is_a_time(&path) { Vec::new() } else { rounder_text(&text) };
                candidates.extend(better.iter().map(|better| draft.with_text(&path, better)));
            }
        }
        candidates
    })
}

/// Rounder quantities near this one: lengths and clock errors.
fn rounder_text(text: &str) -> Vec<String> {
    let sign = if text.starts_with(['+', '-']) { &text[..1] } else { "" };
    let size = &text[sign.len()..];
    if let Some(ppm) = size.strip_suffix("ppm").and_then(|ppm| ppm.parse::<u64>().ok()) {
        let grain = 10_u64.pow(ppm.checked_ilog10().unwrap_or(0));
        let near = [ppm / grain * grain, (ppm / grain + 1) * grain];
        let near = near.into_iter().filter(|_| !ppm.is_multiple_of(grain));
        return near.map(|ppm| format!("{sign}{ppm}ppm")).collect();
    }
    let Ok(length) = size.parse::<Duration>() else { return Vec::new() };
    let better = rounder(length.as_nanos()).into_iter().map(Duration::from_nanos);
    better.map(|length| format!("{sign}{length}")).collect()
}

/// Takes one candidate after another, as long as there is one.
fn each(search: &mut Search<'_>, candidates: impl Fn(&Draft) -> Vec<Draft>) -> bool {
    let (mut changed, mut refused) = (false, 0);
    loop {
        let all = candidates(&search.best);
        // A rejected candidate is tried again in the next round, and not after each one that is taken.
        let left = all.get(refused..).unwrap_or_default();
        if left.is_empty() || search.is_over() {
            return changed;
        }
        let Some(number) = search.first_of(search.seeds, left) else { return changed };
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

/// The most lengths that replace a range.
pub(super) const MOST_LENGTHS: usize = 3;

/// The lengths that may replace a range, the best first.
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

/// The same scenario without random choices. Every range becomes its first, second or third length; no message is lost,
/// duplicated or reordered by chance; and a crash loses all unsynced writes.
pub(super) fn without_chance(draft: &Draft, which: usize) -> Draft {
    let mut fixed = draft.clone();
    for (path, delay) in ranges(draft) {
        let lengths = lengths(delay);
        let length = lengths[which.min(lengths.len() - 1)];
        fixed = fixed.with_text(&path, length.to_string());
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
        assert_eq!(rounder_text("+5325ppm"), ["+5000ppm", "+6000ppm"]);
        assert_eq!(rounder_text("-7000ppm"), [""; 0]);
        assert_eq!(rounder_text("-1200ms")[0], "-1s");
        assert_eq!(rounder_text("A,B -> C"), [""; 0]);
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
        let fixed = without_chance(&Draft::new(text, 0), 1);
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
