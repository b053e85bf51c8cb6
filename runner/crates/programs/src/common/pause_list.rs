//! Parses the key `pause_only`, which `sim shrink` writes.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use sim_core::subject::{ConfigDiagnosticKind, ConfigDiagnostics};
use sim_core::{Duration, NodeId, Time};
use sim_os::PauseMode;
use sim_probe::Pause;

/// The settings with which `swarm: all` runs Linux programs.
pub(crate) const SWARM_CONFIG: &[(&str, &str)] = &[("pauses", "true")];

/// The pauses that replace those of the seed, if there is such a list.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct PauseList(pub(crate) Option<Vec<Pause>>);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ListedPause {
    thread: u32,
    at: String,
    after: Duration,
    #[serde(default)]
    skip: u32,
    #[serde(rename = "for")]
    length: Duration,
}

impl<'de> Deserialize<'de> for PauseList {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let parse = |ListedPause { thread, at, after, skip, length }| {
            let site = at.parse().map_err(D::Error::custom)?;
            Ok(Pause { thread, site, after: Time::ZERO + after, skip, length })
        };
        let entries = Option::<Vec<ListedPause>>::deserialize(deserializer)?;
        entries.map(|it| it.into_iter().map(parse).collect()).transpose().map(Self)
    }
}

/// Reports a `list` that has no effect in a node's `mode`.
pub(crate) fn review<C>(
    review: &mut ConfigDiagnostics<'_, C>,
    node: NodeId,
    mode: PauseMode,
    list: &PauseList,
) {
    const KEY: &str = "pause_only";
    if mode != PauseMode::Off {
        return;
    }
    // Shrinking gives an empty list to each node that takes no part in the race.
    let kind = if list.0.as_ref().is_none_or(Vec::is_empty) {
        ConfigDiagnosticKind::Ignored { key: KEY }
    } else {
        let fix = "set `pauses: atomics`, or remove `pause_only` to run without the race".into();
        ConfigDiagnosticKind::Unusable { key: KEY, fix }
    };
    review.remark(node, kind, "no thread pauses unless `pauses` is switched on");
}
