//! Declares what `sim list ben_or` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "propose 1",
        &["0", "1"],
        "Proposes 0 or 1, and returns the decided value.",
    )])
    .settings(&[
        SettingUsage::new(
            "termination",
            "coin",
            "The mechanism that allows the nodes to reach a decision: `coin`, `timeout`, \
             `detector` or `none`.",
        ),
        SettingUsage::new(
            "timeout",
            "50ms",
            "The initial timeout when `termination` is `timeout` or `detector`. Each time the \
             timeout grows, it grows by this amount.",
        ),
        SettingUsage::new(
            "heartbeat",
            "10ms",
            "The interval between the failure detector's heartbeats.",
        ),
    ])
    .nodes(
        "Any node takes proposals. Messages are never resent, so use `clog` rather than \
         `partition` or `loss`.",
    )
    .example(include_str!("example.yaml"));
