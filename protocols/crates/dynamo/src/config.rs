//! The configuration of a node.

use std::num::NonZeroU32;

use serde::Deserializer;
use serde::de::Error;
use sim_protocol_parts::prelude::*;

use super::{Flaw, rules};

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// Whether the node is on the first ring.
    pub member: bool,
    /// The number of places on the ring of a node with weight 1.
    pub places: NonZeroU32,
    /// The share of the keys that the node takes, compared with others.
    pub weight: Weight,
    /// The number of replicas of each key: `N` in the paper.
    pub replicas: NonZeroU32,
    /// Whether nodes that stand in for replicas count for the consistency level.
    pub sloppy: bool,
    /// The time after which a coordinator asks replicas again, and other nodes to stand in for them.
    pub patience: Duration,
    /// The time between two comparisons with other nodes, and between two heartbeats of the keeper.
    pub interval: Duration,
    /// The silence after which the keeper takes a member off the ring. Never, unless it is set.
    pub failover: Option<Duration>,
    /// Whether the places of nodes differ from run to run, instead of following from their names alone.
    pub random_places: bool,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            member: true,
            places: NonZeroU32::new(150).expect("not zero"),
            weight: Weight::ONE,
            replicas: NonZeroU32::new(3).expect("not zero"),
            sloppy: false,
            patience: Duration::from_millis(100),
            interval: Duration::from_millis(100),
            failover: None,
            random_places: false,
            flaw: None,
        }
    }
}

impl Config {
    /// The number of places on the ring: at least one, so that every member has keys.
    #[must_use]
    pub fn places_by_weight(&self) -> u32 {
        let thousandths = u64::from(self.places.get()) * u64::from(self.weight.0);
        u32::try_from(rules::places_by_weight(thousandths, self.flaw)).unwrap_or(u32::MAX)
    }
}

/// The weight of a node, in thousandths: `weight: 0.5`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{}.{:03}", self.0 / 1_000, self.0 % 1_000)]
pub struct Weight(u32);

impl Weight {
    /// The weight of a usual node.
    pub const ONE: Self = Self(1_000);
}

impl<'de> Deserialize<'de> for Weight {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #![expect(clippy::float_arithmetic, reason = "a factor of ten is exact enough to round")]
        let thousandths = f64::deserialize(deserializer)? * 1_000.0;
        if !(1.0..=1_000_000.0).contains(&thousandths) {
            return Err(D::Error::custom(
                "a weight must be a number from 0.001 to 1000, such as 0.5",
            ));
        }
        Ok(Self(libm::round(thousandths) as u32))
    }
}

/// The number of replicas that take part in a request: its consistency level.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Level {
    /// One of them: available as long as one can be reached.
    One,
    /// More than half of them.
    Quorum,
    /// All of them.
    All,
}

impl Level {
    /// All levels, with their names in scripts.
    pub const ALL: [(&'static str, Self); 3] =
        [("one", Self::One), ("quorum", Self::Quorum), ("all", Self::All)];

    /// Its name in scripts.
    #[must_use]
    pub const fn name(self) -> &'static str {
        Self::ALL[self as usize].0
    }

    /// The number of replicas, of so many.
    #[must_use]
    pub const fn of(self, replicas: usize) -> usize {
        match self {
            Self::One => 1,
            Self::Quorum => replicas / 2 + 1,
            // A key without replicas has none that could take part.
            Self::All if replicas == 0 => 1,
            Self::All => replicas,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde::de::IntoDeserializer;
    use serde::de::value::{Error, F64Deserializer};

    use super::*;

    fn weight(number: f64) -> Result<Weight, Error> {
        let number: F64Deserializer<Error> = number.into_deserializer();
        Weight::deserialize(number)
    }

    #[test]
    fn every_member_has_a_place_however_light_it_is() {
        let places = |weight, flaw| Config { weight, flaw, ..Config::default() }.places_by_weight();
        for (number, expected) in [(1.0, 150), (2.0, 300), (0.5, 75), (0.005, 1)] {
            assert_eq!(places(weight(number).expect("a weight"), None), expected);
        }
        let light = weight(0.005).expect("a weight");
        assert_eq!(places(light, Some(Flaw::RoundsPlacesDown)), 0);
        assert!(weight(0.0).is_err() && weight(-1.0).is_err() && weight(f64::NAN).is_err());
    }

    #[test]
    fn a_quorum_is_more_than_half() {
        assert_eq!([1, 2, 3, 4, 5].map(|replicas| Level::Quorum.of(replicas)), [1, 2, 2, 3, 3]);
        assert!(Level::ALL.iter().all(|(name, level)| level.name() == *name && level.of(0) == 1));
    }
}
