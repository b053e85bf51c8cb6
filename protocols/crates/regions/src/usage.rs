//! Declares what `sim list regions` tells the author of a scenario.

use sim_protocol_parts::usage::{PUT, RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        PUT,
        RequestUsage::new(
            "put x 1 async",
            &["done"],
            "The leaseholder acknowledges the write without waiting for the other replicas.",
        ),
        RequestUsage::new("put x,y 1", &["done"], "Writes two rows in one transaction."),
        RequestUsage::new("get x", &["1", "absent"], "Reads a row from its leaseholder."),
        RequestUsage::new(
            "get x within 1s",
            &["1", "absent"],
            "Reads from a replica whose data is at most one second out of date.",
        ),
        RequestUsage::new(
            "move x B",
            &["done", "differs"],
            "Moves the shard that contains `x` to B. The reply is `differs` if its rows are \
             pinned to another region.",
        ),
        RequestUsage::new("split x", &["done"], "Makes `x` the first row of a new shard."),
    ])
    .settings(&[
        SettingUsage::new(
            "regions",
            "3",
            "The number of regions. If the scenario does not specify regions, the nodes are \
             assigned to regions round-robin.",
        ),
        SettingUsage::new(
            "pinned",
            "0",
            "The number of regions whose rows are pinned. A pinned row must never leave its home \
             region.",
        ),
        SettingUsage::new("heartbeat", "100ms", "The interval between heartbeats."),
        SettingUsage::new("lease", "1s", "The length of a lease."),
        SettingUsage::new(
            "overload_threshold",
            "100%",
            "If a node serves more than this share of all requests, it is considered overloaded \
             and hands rows to other nodes.",
        ),
    ])
    .nodes(
        "Any node takes requests. Nodes are assigned to regions in turn, unless each has a \
         `region`, which needs latencies under `network.regions`. The rows `x`, `y` and `z` start \
         in the first, second and third region, and the region of another word follows from its \
         hash. A lost leaseholder is replaced within two lease periods.",
    )
    .example(include_str!("example.yaml"));
