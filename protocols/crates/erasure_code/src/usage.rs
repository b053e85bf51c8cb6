//! Declares what `sim list erasure_code` tells the author of a scenario.

use sim_protocol_parts::usage::{GET, PUT, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[PUT, GET])
    .settings(&[
        SettingUsage::new(
            "parity",
            "half of the disks, at most 4",
            "`m`, the number of parity shards.",
        ),
        SettingUsage::new(
            "repair_interval",
            "500ms",
            "The interval at which a node compares the objects on its disk with those on another \
             node's disk.",
        ),
    ])
    .nodes(
        "Each node is one disk, and any node takes requests. A request that reaches too few \
         disks gets no reply.",
    )
    .example(include_str!("example.yaml"));
