//! Declares what `sim list hash_ring` tells the author of a scenario.

use sim_protocol_parts::usage::{CAS, DELETE, GET, PUT, RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        PUT,
        GET,
        DELETE,
        CAS,
        RequestUsage::new("add D", &["done"], "Adds a node that has `member: false` to the ring."),
        RequestUsage::new(
            "remove C",
            &["done"],
            "Removes a node, and waits until it has handed over its keys.",
        ),
        RequestUsage::new(
            "members B,C",
            &["done"],
            "Replaces the members without waiting for a handover. Use it to remove a dead node, \
             whose keys are lost.",
        ),
    ])
    .settings(&[
        SettingUsage::new(
            "virtual_nodes",
            "16",
            "The number of virtual nodes (ring positions) per node.",
        ),
        SettingUsage::new(
            "retry",
            "100ms",
            "The interval at which unacknowledged messages are resent.",
        ),
        SettingUsage::new("member", "true", "Whether the node is on the initial ring.").per_node(),
    ])
    .nodes(
        "The first node is the keeper, which decides who is on the ring. Any node takes \
         requests.",
    )
    .example(include_str!("example.yaml"));
