//! Declares what `sim list dynamo` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "put x 1",
            &["done"],
            "Writes a number or a word, which replaces the values that this client has seen. A key \
             is any word.",
        ),
        RequestUsage::new(
            "get x",
            &["1", "1 and 2", "nothing"],
            "Reads a key. Concurrent values (siblings) are listed in ascending order.",
        ),
        RequestUsage::new("delete x", &["done"], "Deletes the values that this client has seen."),
        RequestUsage::new(
            "get x at one",
            &["1", "1 and 2", "nothing"],
            "Each of these requests can end with a consistency level: `at one`, `at quorum` (the \
             default) or `at all`.",
        ),
        RequestUsage::new("add D", &["done"], "Adds a node that has `member: false` to the ring."),
        RequestUsage::new("remove D", &["done"], "Removes a node from the ring."),
    ])
    .settings(&[
        SettingUsage::new("replicas", "3", "`N`, the number of nodes that store each key."),
        SettingUsage::new(
            "virtual_nodes",
            "150",
            "The number of virtual nodes (ring positions) per node.",
        ),
        SettingUsage::new(
            "sloppy",
            "false",
            "Whether fallback nodes that stand in for unresponsive replicas count towards the \
             quorum.",
        ),
        SettingUsage::new(
            "timeout",
            "100ms",
            "How long a coordinator waits for a replica before contacting a fallback node.",
        ),
        SettingUsage::new(
            "interval",
            "100ms",
            "The interval between heartbeats, and between anti-entropy rounds.",
        ),
        SettingUsage::new(
            "failover_after",
            "never",
            "How long a member may be unresponsive before it is replaced.",
        ),
        SettingUsage::new("random_ring", "false", "Whether each run uses a different ring."),
        SettingUsage::new("weight", "1", "A multiplier for the node's number of virtual nodes.")
            .per_node(),
        SettingUsage::new("member", "true", "Whether the node is on the initial ring.").per_node(),
    ])
    .nodes(
        "Any node takes requests, and the first node also manages the membership. A request that \
         reaches too few replicas gets no reply. Such a write is not rolled back, so it can \
         appear later.",
    )
    .example(include_str!("example.yaml"));
