//! Declares what `sim list registry` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new("list", &["x,y", "none"], "Returns the registered services."),
        RequestUsage::new(
            "watch",
            &["x,y", "none"],
            "Returns as soon as the list differs from the one that the client last received.",
        ),
    ])
    .settings(&[SettingUsage::new("lease", "1s", "The length of a lease.")])
    .nodes(
        "The first node is the registry. The others are services, which register as `x`, `y`, \
         `z`, `k3` and so on, whatever the nodes are called.",
    )
    .example(include_str!("example.yaml"));
