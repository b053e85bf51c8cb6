//! The protocol settings under `swarm.config`, which take a different random value for each seed.

use sim_core::chance::Probability;
use sim_core::internal::hash::content;
use sim_core::internal::rng::{RngKey, RootRngKeys};
use sim_yaml::{Node, Value, scalar};

/// The protocol settings that vary from seed to seed (`swarm.config`), each with its possible values.
#[derive(Clone, Default, Debug)]
pub struct ConfigVariations {
    enable_chance: Probability,
    settings: Vec<RandomizedSetting>,
    /// In the index of a combination, each of these has one bit above the random settings.
    by_seed: Vec<SeedSetting>,
}

/// One protocol setting, and the values that it can take.
#[derive(Clone, Debug)]
struct RandomizedSetting {
    key: Node,
    values: Vec<Node>,
}

/// A value that overrides the config in some seeds.
#[derive(Clone, Debug)]
pub(crate) struct SeedSetting {
    pub(crate) key: Node,
    pub(crate) value: Node,
    pub(crate) applies: fn(u64) -> bool,
}

impl ConfigVariations {
    /// Reads `swarm.config` from a scenario.
    pub(crate) fn of(tree: &Node) -> Self {
        let Some(swarm) = tree.get("swarm") else { return Self::default() };
        let entries = swarm.get("config").map_or(&[][..], Node::entries).iter();
        let settings = entries
            .map(|(key, value)| RandomizedSetting { key: key.clone(), values: extremes(value) });
        Self {
            enable_chance: Probability::ALWAYS,
            settings: settings.collect(),
            by_seed: Vec::new(),
        }
    }

    /// Sets the probability that a run overrides each setting, if there is one.
    pub(crate) fn keeping(self, enable_chance: Option<Probability>) -> Self {
        Self { enable_chance: enable_chance.unwrap_or(self.enable_chance), ..self }
    }

    /// Adds settings that depend on the kind of run instead of chance.
    pub(crate) fn with_seed_settings(self, by_seed: Vec<SeedSetting>) -> Self {
        Self { by_seed, ..self }
    }

    /// Returns the number of combinations, including the settings that depend on the kind of run.
    pub(crate) fn variants(&self) -> usize {
        self.combinations().saturating_mul(1 << self.by_seed.len())
    }

    /// Returns one partial config for every possible (setting, value) pair. Each config contains only that one setting.
    pub(crate) fn single_overrides(&self) -> Vec<Node> {
        let each = self
            .settings
            .iter()
            .flat_map(|setting| setting.values.iter().map(move |value| (setting, value)));
        each.map(|(setting, value)| map(vec![(setting.key.clone(), value.clone())])).collect()
    }

    /// Returns the number of possible combinations of settings. Each setting can either take one of its values or be
    /// left unset.
    pub(crate) fn combinations(&self) -> usize {
        let combinations = self.settings.iter().map(|setting| setting.values.len() + 1);
        combinations.fold(1, usize::saturating_mul)
    }

    /// Returns the config overrides for the combination of settings at index `combination`.
    pub(crate) fn set(&self, combination: usize) -> Node {
        let mut rest = combination;
        let mut entries = Vec::new();
        for RandomizedSetting { key, values } in &self.settings {
            let pick_value = rest % (values.len() + 1);
            rest /= values.len() + 1;
            let value = pick_value.checked_sub(1).map(|place| values[place].clone());
            entries.extend(value.map(|value| (key.clone(), value)));
        }
        let by_seed = (0..).zip(&self.by_seed).filter(|(bit, _)| rest >> bit & 1 == 1);
        entries.extend(by_seed.map(|(_, it)| (it.key.clone(), it.value.clone())));
        map(entries)
    }

    /// Returns the config overrides that are randomly chosen for `seed`.
    pub(crate) fn drawn(&self, seed: u64) -> Node {
        self.set(self.combination(seed))
    }

    /// Formats the config overrides that are chosen for `seed`, for example `max_batch 1, noop false`.
    pub fn describe(&self, seed: u64) -> String {
        let drawn = self.set(self.combination(seed) % self.combinations());
        let word = |node: &Node| node.text().unwrap_or("…").to_owned();
        let each =
            drawn.entries().iter().map(|(key, value)| format!("{} {}", word(key), word(value)));
        each.collect::<Vec<_>>().join(", ")
    }

    /// Randomly chooses a combination of settings for `seed`, and returns its index. Each setting is overridden with
    /// probability `enable_chance`.
    pub(crate) fn combination(&self, seed: u64) -> usize {
        let keys = RootRngKeys::new(seed).swarm.about(content("config"));
        let (mut combination, mut place) = (0, 1);
        for RandomizedSetting { key, values } in &self.settings {
            combination += place
                * pick_value(keys.about(content(key.text().unwrap_or_default())), self, values);
            place *= values.len() + 1;
        }
        let bits = (0..).zip(&self.by_seed).map(|(bit, it)| usize::from((it.applies)(seed)) << bit);
        combination + place * bits.sum::<usize>()
    }
}

/// Randomly decides whether to override a setting, and with which value. Returns the 1-based index of the chosen value,
/// or 0 if the setting is left unchanged.
fn pick_value(key: RngKey, config_variations: &ConfigVariations, values: &[Node]) -> usize {
    let mut draw = key.draw();
    let is_set = !values.is_empty() && draw.chance(config_variations.enable_chance);
    let pick = |place| usize::try_from(place).expect("the index fits in usize") + 1;
    if is_set { pick(draw.below(values.len() as u64)) } else { 0 }
}

/// Returns the values that a setting can take: the items of a list, or the two ends of a range.
fn extremes(value: &Node) -> Vec<Node> {
    if let Value::List(values) = &value.value {
        return values.clone();
    }
    match value.text().and_then(|text| text.split_once("..")) {
        Some((from, to)) => {
            let end = |text: &str| Node { span: value.span.clone(), ..scalar(text) };
            vec![end(from), end(to)]
        }
        None => vec![value.clone()],
    }
}

fn map(entries: Vec<(Node, Node)>) -> Node {
    Node { value: Value::Map(entries), span: 0..0, borrowed: false }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::read::yaml::tree_of;

    fn config_variations() -> ConfigVariations {
        let text = "swarm: { config: { batch: 1..64, pace: [5ms..9ms, 1s] } }";
        ConfigVariations::of(&tree_of(text)).keeping(Some(Probability::from_percent(50)))
    }

    fn said(config: &Node) -> Vec<String> {
        let entries = config.entries().iter();
        let words = entries.map(|(key, value)| [key, value].map(|node| node.text().unwrap_or("?")));
        words.map(|words| words.join(" ")).collect()
    }

    #[test]
    fn a_range_is_its_ends_and_a_list_its_values() {
        let config_variations = config_variations();
        assert_eq!(config_variations.combinations(), 9);
        let singly: Vec<String> =
            config_variations.single_overrides().iter().flat_map(said).collect();
        assert_eq!(singly, ["batch 1", "batch 64", "pace 5ms..9ms", "pace 1s"]);
        assert_eq!(said(&config_variations.set(0)), [""; 0]);
        assert_eq!(said(&config_variations.set(5)), ["batch 64", "pace 5ms..9ms"]);
    }

    #[test]
    fn combinations_have_the_expected_frequencies() {
        let config_variations = config_variations();
        let mut seen = [0; 9];
        (0..1_600).for_each(|seed| seen[config_variations.combination(seed)] += 1);
        // Each combination should be chosen for 400 ± 17 seeds if it overrides neither setting, 200 ± 13 if it
        // overrides one, and 100 ± 10 if it overrides both. The margins are one standard deviation.
        for (combination, seeds) in seen.into_iter().enumerate() {
            let expected = 400 >> u32::from(combination % 3 > 0) >> u32::from(combination / 3 > 0);
            assert!((expected * 2 / 3..expected * 4 / 3).contains(&seeds), "{seen:?}");
        }
    }
}
