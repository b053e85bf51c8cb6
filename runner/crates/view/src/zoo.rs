//! The results of the zoo, as a table for a terminal and as one for a file.

use anstyle::Style;

use crate::terminal::BAD;
use sim_search::zoo::{FlawResult, Search, Strategy, Swapped, ZooOptions};
use sim_text::durations::rough;
use sim_text::table::{Cell, aligned};
use sim_text::words::grouped;

/// The figures of one flaw, as texts.
struct Figures {
    median: String,
    most: String,
    simulated: String,
    events: String,
    triggered: String,
    /// The results with a swarm, by strategy.
    swarms: [String; Strategy::ALL.len()],
}

/// The search at this percentile, in the order of the seeds that they took; `None` if too few searches found a
/// violation.
fn needed<'a>(searches: &[&'a Search], percent: usize) -> Option<&'a Search> {
    let mut sorted = searches.to_vec();
    sorted.sort_by_key(|search| (search.found.is_none(), search.seeds));
    let rank = (searches.len() * percent).div_ceil(100).max(1);
    sorted.get(rank - 1).copied().filter(|search| search.found.is_some())
}

/// The median; of an even number of values, the lower one in the middle.
fn median<T: Ord>(values: impl Iterator<Item = T>) -> Option<T> {
    let mut values: Vec<T> = values.collect();
    values.sort_unstable();
    let middle = values.len().div_ceil(2).checked_sub(1)?;
    values.into_iter().nth(middle)
}

impl Figures {
    fn of(results: &FlawResult, options: &ZooOptions<'_>) -> Self {
        let seeds = |searches: &[&Search], percent, most| match needed(searches, percent) {
            _ if searches.is_empty() => String::from("–"),
            Some(search) => grouped(search.seeds),
            None => format!("> {}", grouped(most)),
        };
        let hunts: Vec<&Search> = results.hunts.iter().collect();
        let by = |strategy| {
            let searches = results.swarms.iter().filter(|(other, _)| *other == strategy);
            let searches: Vec<&Search> = searches.map(|(_, search)| search).collect();
            seeds(&searches, 50, options.swarm_most)
        };
        let (triggered, of) = results.triggered();
        Self {
            median: seeds(&hunts, 50, options.most),
            most: seeds(&hunts, 95, options.most),
            simulated: median(hunts.iter().map(|it| it.simulated()))
                .map_or_else(String::new, rough),
            events: median(hunts.iter().map(|it| it.events)).map_or_else(String::new, grouped),
            triggered: format!("{} of {}", grouped(triggered), grouped(of)),
            swarms: Strategy::ALL.map(by),
        }
    }
}

/// Two lines for each flaw: its figures, and the property that it broke in which scenario. Then, if it was measured,
/// the number of seeds that each flaw takes with randomly drawn faults.
pub fn for_people(results: &[FlawResult], options: &ZooOptions<'_>) -> Vec<String> {
    let mut rows = vec![["flaw", "seeds", "95 %", "simulated", "events"].map(Cell::from)];
    for one in results {
        let figures = Figures::of(one, options);
        let style = if one.wrong().is_empty() { Style::new() } else { BAD };
        let name = Cell::styled(one.flaw.name, style);
        let Figures { median, most, simulated, events, .. } = figures;
        rows.push([name, median.into(), most.into(), simulated.into(), events.into()]);
    }
    let mut rows = aligned(&rows).into_iter();
    let mut lines: Vec<String> = rows.by_ref().take(1).collect();
    for (row, one) in rows.zip(results) {
        lines.push(row);
        let (named, found) = (one.as_named(), one.finds().count());
        let share = if named == found { String::new() } else { format!(" ({named} of {found})") };
        lines.push(format!("  {}{share} in {}", one.flaw.breaks, one.flaw.scenario));
    }
    let swarms = by_strategy(results, options);
    lines.extend((!swarms.is_empty()).then(String::new));
    lines.extend(swarms);
    lines
}

/// For each flaw that was searched with a swarm, the number of seeds by strategy; empty if that was not measured.
fn by_strategy(results: &[FlawResult], options: &ZooOptions<'_>) -> Vec<String> {
    let row = |first: &str, [one, other]: [String; 2]| [first.into(), one.into(), other.into()];
    let names = Strategy::ALL.map(|strategy| strategy.name().to_owned());
    let mut rows = vec![row("seeds with a swarm", names)];
    let searched = results.iter().filter(|one| !one.swarms.is_empty());
    rows.extend(searched.map(|one| row(one.flaw.name, Figures::of(one, options).swarms)));
    if rows.len() > 1 { aligned(&rows) } else { Vec::new() }
}

/// For each kind of request: the number of replies that were swapped, and of those that a property noticed.
pub fn replies(swapped: &[Swapped]) -> Vec<String> {
    let mut rows = vec![["replies to", "swapped", "noticed", "by"].map(Cell::from)];
    for one in swapped {
        let style = if one.wrong().is_none() { Style::new() } else { BAD };
        let name = Cell::styled(format!("{}: {}", one.protocol, one.kind), style);
        let by = one.by.or(one.excuse).unwrap_or("–");
        rows.push([name, grouped(one.runs).into(), grouped(one.noticed).into(), by.into()]);
    }
    aligned(&rows)
}

/// The table as a Markdown file.
pub fn markdown(results: &[FlawResult], options: &ZooOptions<'_>) -> String {
    let mut text = heading(options);
    for one in results {
        let figures = Figures::of(one, options);
        let (flaw, found) = (one.flaw, one.finds().count());
        let Figures { median, most, simulated, events, triggered, swarms } = figures;
        let swarms = swarms.join(" | ");
        let mut broke = vec![(flaw.breaks, one.as_named())];
        for found in one.finds().filter(|found| found.property != flaw.breaks) {
            match broke.iter_mut().find(|(property, _)| *property == found.property) {
                Some((_, count)) => *count += 1,
                None => broke.push((found.property, 1)),
            }
        }
        let broke: Vec<String> = match &broke[..] {
            [(only, _)] => vec![format!("`{only}`")],
            several => several.iter().map(|(name, count)| format!("`{name}` {count}")).collect(),
        };
        text.push_str(&format!(
            "| `{}` | {} | {} | `{}` | {median} | {most} | {simulated} | {events} | `{}` {triggered} | {swarms} |\n",
            flaw.name,
            format_args!("{found} of {}", one.hunts.len()),
            broke.join(", "),
            flaw.scenario,
            flaw.trigger,
        ));
    }
    text
}

fn heading(options: &ZooOptions<'_>) -> String {
    let (searches, swarms) = (options.searches, options.swarm_searches);
    let (most, swarm_most) = (grouped(options.most), grouped(options.swarm_most));
    format!(
        "\
# Seeds needed to find each flaw

`sim zoo` writes this table. It searches for each flaw of the catalogue {searches} times, in the flaw's own scenario and
each time from other seeds on, until a run has a violation. The result depends on the build alone.

- *found*: the number of searches that found a violation within {most} seeds; *breaks*: the first property to be violated.
- *seeds*: the number of seeds that it took, including the one with the violation: the median of the searches, and the
  number that 95 % of them did not exceed. *simulated* and *events*: of all these runs together, again the median.
- *trigger*: the point that shows that a run reached the code which the flaw changes, and in how many of the same seeds
  the correct version reached it. The correct version violated nothing in these seeds.
- *swarm*: the median of {swarms} searches with randomly drawn faults, of at most {swarm_most} seeds each, in `raft/swarm`
  or, for flaws that need more, `raft/swarm_everything`. A dash: no swarm has what the flaw needs. *priorities*: the
  same, if a seed may also draw in which order nodes receive their messages.

| flaw | found | breaks | hunted in | seeds | 95 % | simulated | events | trigger | swarm | priorities |
|---|---|---|---|---|---|---|---|---|---|---|
"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_search::zoo::Found;

    fn took(seeds: u64, found: bool) -> Search {
        let found = found.then_some(Found { seed: 7, property: "x" });
        let (from, simulated_ns, events) = (0, 0, 0);
        Search { from, seeds, simulated_ns, events, found, triggered: 0, innocent_failed: None }
    }

    #[test]
    fn a_search_that_found_nothing_took_longer_than_all_that_did() {
        let searches = [took(9, true), took(5, false), took(3, true), took(1, true)];
        let searches: Vec<&Search> = searches.iter().collect();
        let seeds = |percent| needed(&searches, percent).map(|search| search.seeds);
        assert_eq!([seeds(25), seeds(50), seeds(75), seeds(95)], [Some(1), Some(3), Some(9), None]);
        assert_eq!(median([4, 1, 3].into_iter()), Some(3));
        assert_eq!(median([4, 1].into_iter()), Some(1));
        assert_eq!(median([0; 0].into_iter()), None);
    }
}
