//! The configuration of a node.

use std::num::NonZeroU32;

use serde::Deserializer;
use serde::de::Error;
use sim_protocol_parts::prelude::*;

use super::{Flaw, rules};

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// Whether the node is a member of the initial ring.
    pub member: bool,
    /// The number of virtual nodes (ring positions) for a node of weight 1.
    pub virtual_nodes: NonZeroU32,
    /// The node's share of the keys, relative to other nodes.
    pub weight: Weight,
    /// The number of replicas of each key (the replication factor, `N`).
    pub replicas: NonZeroU32,
    /// Whether fallback nodes count towards the consistency level (a *sloppy quorum*).
    pub sloppy: bool,
    /// How long a coordinator waits for replicas before it retries and contacts fallback nodes.
    pub timeout: Duration,
    /// The interval between anti-entropy exchanges, and between the membership manager's heartbeats.
    pub interval: Duration,
    /// How long a member may be unresponsive before it is removed from the ring. `None` disables failover.
    pub failover_after: Option<Duration>,
    /// Whether ring positions are randomised for each run, instead of depending only on node IDs.
    pub random_ring: bool,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            member: true,
            virtual_nodes: NonZeroU32::new(150).expect("the default is non-zero"),
            weight: Weight::ONE,
            replicas: NonZeroU32::new(3).expect("the default is non-zero"),
            sloppy: false,
            timeout: Duration::from_millis(100),
            interval: Duration::from_millis(100),
            failover_after: None,
            random_ring: false,
            flaw: None,
        }
    }
}

impl Config {
    /// Returns how many virtual nodes (ring positions) this node gets for its weight. The result is at least 1, so that
    /// every member owns some keys.
    #[must_use]
    pub fn virtual_nodes_by_weight(&self) -> u32 {
        let thousandths = u64::from(self.virtual_nodes.get()) * u64::from(self.weight.0);
        u32::try_from(rules::virtual_nodes_by_weight(thousandths, self.flaw)).unwrap_or(u32::MAX)
    }
}

/// A node's relative capacity, such as `weight: 0.5`, stored in thousandths.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{}.{:03}", self.0 / 1_000, self.0 % 1_000)]
pub struct Weight(u32);

impl Weight {
    /// The default weight.
    pub const ONE: Self = Self(1_000);
}

impl<'de> Deserialize<'de> for Weight {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #![expect(clippy::float_arithmetic, reason = "the product is rounded to an integer")]
        let thousandths = f64::deserialize(deserializer)? * 1_000.0;
        if !(1.0..=1_000_000.0).contains(&thousandths) {
            return Err(D::Error::custom(
                "a weight must be a number from 0.001 to 1000, such as 0.5",
            ));
        }
        Ok(Self(libm::round(thousandths) as u32))
    }
}

/// A consistency level, which determines how many replicas must respond to a request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum ConsistencyLevel {
    /// One replica. Requests succeed as long as any replica is reachable.
    One,
    /// A majority of the replicas must respond.
    Quorum,
    /// Every replica must respond.
    All,
}

impl ConsistencyLevel {
    /// All consistency levels, with their names in scenario files.
    pub const ALL: [(&'static str, Self); 3] =
        [("one", Self::One), ("quorum", Self::Quorum), ("all", Self::All)];

    /// Returns the level's name as written in scenario files.
    #[must_use]
    pub const fn name(self) -> &'static str {
        Self::ALL[self as usize].0
    }

    /// Returns how many responses this level requires for a key with the given number of replicas.
    #[must_use]
    pub const fn of(self, replicas: usize) -> usize {
        match self {
            Self::One => 1,
            Self::Quorum => replicas / 2 + 1,
            // If the key has no replicas, still require one response. Otherwise the request would succeed without
            // reaching any node.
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
    fn every_member_has_at_least_one_virtual_node() {
        let places =
            |weight, flaw| Config { weight, flaw, ..Config::default() }.virtual_nodes_by_weight();
        for (number, expected) in [(1.0, 150), (2.0, 300), (0.5, 75), (0.005, 1)] {
            assert_eq!(places(weight(number).expect("the weight is valid"), None), expected);
        }
        let light = weight(0.005).expect("the weight is valid");
        assert_eq!(places(light, Some(Flaw::VirtualNodesRoundedToZero)), 0);
        assert!(weight(0.0).is_err() && weight(-1.0).is_err() && weight(f64::NAN).is_err());
    }

    #[test]
    fn a_quorum_is_more_than_half() {
        assert_eq!(
            [1, 2, 3, 4, 5].map(|replicas| ConsistencyLevel::Quorum.of(replicas)),
            [1, 2, 2, 3, 3]
        );
        assert!(
            ConsistencyLevel::ALL
                .iter()
                .all(|(name, level)| level.name() == *name && level.of(0) == 1)
        );
    }
}
