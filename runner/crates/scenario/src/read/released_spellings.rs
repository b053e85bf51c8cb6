//! Keeps overrides working on the shipped scenarios that were released with former names.
//!
//! Another implementation of a protocol can run such a scenario with `--set protocol=NAME`. It may know only the former
//! names, and its program may not contain the built-in protocol, whose [`Renames`] would translate them. The table
//! `released_spellings.txt` therefore records which former names each of these scenarios had.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use sim_core::subject::{Rename, Renames};

static BY_SCENARIO: LazyLock<BTreeMap<&str, Vec<Rename>>> = LazyLock::new(|| {
    let mut table: BTreeMap<&str, Vec<Rename>> = BTreeMap::new();
    for line in include_str!("released_spellings.txt").lines().filter(|it| !it.starts_with('#')) {
        let words: Vec<&str> = line.split(' ').collect();
        let rename = match words[..] {
            ["property", former, current, ..] => Rename::property(former, current),
            ["flaw", former, current, ..] => Rename::flaw(former, current),
            ["point", former, current, ..] => Rename::point(former, current),
            ["setting", former, current, ..] => Rename::setting(former, current),
            _ => unreachable!("released_spellings.txt has the malformed line `{line}`"),
        };
        for &scenario in &words[3..] {
            table.entry(scenario).or_default().push(rename);
        }
    }
    table
});

/// Returns the renames that have been applied to a shipped scenario since it was released.
pub(crate) fn of(scenario: &str) -> Renames {
    BY_SCENARIO.get(scenario).map_or(Renames::NONE, |renames| Renames::new(renames))
}

#[cfg(test)]
mod tests {
    use crate::ScenarioSource;

    const SHIPPED: &str = "scenarios/raft/fast_clocks.yaml";

    fn overridden(path: &str, given: &str) -> String {
        let source = ScenarioSource::new(path, "protocol: raft\nconfig: { max_clock_drift: 1 }\n");
        source.with_overrides(&[given.into()]).expect("the override is valid").text
    }

    #[test]
    fn another_protocol_gets_the_released_names_of_a_shipped_scenario() {
        assert!(overridden(SHIPPED, "protocol=mine").contains("{ clock_bound: 1 }"));
        assert!(overridden("mine.yaml", "protocol=mine").contains("{ max_clock_drift: 1 }"));
    }

    #[test]
    fn a_released_name_overrides_the_current_one() {
        assert!(overridden(SHIPPED, "config.clock_bound=2").contains("{ max_clock_drift: 2 }"));
    }
}
