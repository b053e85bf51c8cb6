//! Declares what `sim list quorum_store` tells the author of a scenario.

use sim_protocol_parts::usage::{DELETE, GET, PUT, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[PUT, GET, DELETE])
    .settings(&[
        SettingUsage::new(
            "consistency",
            "strong",
            "The consistency level: `strong`, or `weak` (also called `eventual`).",
        ),
        SettingUsage::new(
            "read_quorum",
            "a majority",
            "The size of a read quorum. If only `write_quorum` is set, the default is large \
             enough for the two quorums to overlap.",
        ),
        SettingUsage::new(
            "write_quorum",
            "a majority",
            "The size of a write quorum. If only `read_quorum` is set, the default is large \
             enough for the two quorums to overlap. If you set both and their sum does not exceed \
             the number of nodes, as with `read_quorum: 1, write_quorum: 1`, reads can be stale.",
        ),
        SettingUsage::new(
            "anti_entropy",
            "100ms",
            "The interval at which a node sends all its data to another node.",
        ),
    ])
    .nodes("Any node takes requests. Expect `not_ok` for a request that cannot reach a quorum.")
    .example(include_str!("example.yaml"));
