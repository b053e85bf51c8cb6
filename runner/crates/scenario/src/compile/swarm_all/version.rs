//! The versions of `swarm: all`. Saved failures and shards store the scenario as it was written, so a change to what the
//! preset draws needs a new version, or their seeds would stand for other runs.

use sim_yaml::Node;

use super::at;

/// The value of `swarm.version`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum PresetVersion {
    /// The preset of the releases whose saved failures have a schema up to 5.
    V1,
    /// The preset of the release whose saved failures have schema 7.
    V2,
    /// The preset of the release whose saved failures have schema 8, and name no version.
    V3,
    /// The default.
    V4,
}

impl PresetVersion {
    /// The number of the default version.
    pub(crate) const LATEST: u32 = Self::ALL.len() as u32;

    /// Each version, as a scenario writes it.
    pub(crate) const ALL: [(&str, Self); 4] =
        [("1", Self::V1), ("2", Self::V2), ("3", Self::V3), ("4", Self::V4)];

    /// Returns the version that a scenario selects. An invalid one is reported when the `swarm` section is compiled.
    pub(crate) fn of(written: &Node) -> Self {
        let text = at(written, &["swarm", "version"]).and_then(Node::text);
        let known = Self::ALL.into_iter().find(|(name, _)| text == Some(name));
        known.map_or(Self::V4, |(_, version)| version)
    }
}
