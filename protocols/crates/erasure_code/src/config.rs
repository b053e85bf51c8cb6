//! The configuration, and the quorums that follow from it.

use sim_protocol_parts::prelude::*;

use super::released::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of parity shards of an object, half of the disks at most. By default half of the disks, but no more
    /// than four.
    pub parity: Option<u32>,
    /// The interval at which a disk is compared with another one.
    pub heal: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { parity: None, heal: Duration::from_millis(500), flaw: None }
    }
}

/// The number of disks that must answer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Quorums {
    /// For a read: as many as an object has data shards.
    pub read: usize,
    /// For a write: the same number, and one more if there are as many parity shards.
    pub write: usize,
}

impl Config {
    /// The quorums of a set of so many disks.
    #[must_use]
    pub fn quorums(&self, disks: usize) -> Quorums {
        let parity = self.parity.map_or(4, |parity| parity as usize).min(disks / 2);
        let data = disks - parity;
        Quorums { read: data, write: data + usize::from(data == parity) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quorums_are_those_of_minio() {
        let quorums = |disks, parity| {
            let Quorums { read, write } = Config { parity, ..Config::default() }.quorums(disks);
            (read, write)
        };
        assert_eq!(quorums(16, Some(4)), (12, 12));
        assert_eq!(quorums(16, Some(8)), (8, 9));
        assert_eq!(
            [4, 5, 6, 16].map(|disks| quorums(disks, None)),
            [(2, 3), (3, 3), (3, 4), (12, 12)]
        );
        assert_eq!(quorums(4, Some(0)), (4, 4));
        assert_eq!(quorums(1, None), (1, 1));
    }
}
