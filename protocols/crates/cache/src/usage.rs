//! Declares what `sim list cache` tells the author of a scenario.

use sim_protocol_parts::usage::{DELETE, GET, PUT, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[PUT, GET, DELETE])
    .settings(&[
        SettingUsage::new(
            "consistency",
            "strong",
            "The consistency level: `strong`, or `eventual` (also called `weak`).",
        ),
        SettingUsage::new("replicas", "3", "The number of cache nodes that hold each key."),
        SettingUsage::new(
            "virtual_nodes",
            "100",
            "The number of virtual nodes (ring positions) per cache node.",
        ),
        SettingUsage::new("ttl", "1s", "How long an entry may be served."),
        SettingUsage::new(
            "capacity",
            "unlimited",
            "The maximum number of entries per node. When a node is full, the least recently \
             used entry is evicted.",
        ),
    ])
    .nodes("The first node is the database. The others are cache nodes, which take the requests.")
    .example(include_str!("example.yaml"));
