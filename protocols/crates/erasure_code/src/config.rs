//! Node configuration and quorum sizes.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of parity shards per object, which is at most half the number of disks. Defaults to four if possible.
    pub parity: Option<u32>,
    /// How often a node sends its list of objects to a peer, so that the peer can rebuild missing shards.
    pub repair_interval: Duration,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { parity: None, repair_interval: Duration::from_millis(500), flaw: None }
    }
}

/// The number of disks that must respond to an operation.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct QuorumSizes {
    /// The read quorum, which equals the number of data shards.
    pub read: usize,
    /// The write quorum. It normally equals the number of data shards. If there are equally many data and parity
    /// shards, it is one higher, so that it is still a majority.
    pub write: usize,
}

impl Config {
    /// Returns the quorum sizes for an erasure set with the given number of disks.
    #[must_use]
    pub fn quorums(&self, disks: usize) -> QuorumSizes {
        let parity = self.parity.map_or(4, |parity| parity as usize).min(disks / 2);
        let data = disks - parity;
        QuorumSizes { read: data, write: data + usize::from(data == parity) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quorums_are_those_of_minio() {
        let quorums = |disks, parity| {
            let QuorumSizes { read, write } = Config { parity, ..Config::default() }.quorums(disks);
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
