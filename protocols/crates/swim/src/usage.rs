//! Declares what `sim list swim` tells the author of a scenario.

use sim_protocol_parts::usage::{SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .settings(&[
        SettingUsage::new("period", "200ms", "The length of a protocol period."),
        SettingUsage::new("timeout", "50ms", "How long a member waits for the reply to a ping."),
        SettingUsage::new(
            "indirect_probes",
            "3",
            "The maximum number of members that are asked to ping indirectly.",
        ),
        SettingUsage::new(
            "suspicion_timeout",
            "1s",
            "How long a suspected member has to refute the suspicion.",
        ),
        SettingUsage::new(
            "targets",
            "in_turn",
            "How members choose whom to ping: `in_turn` or `random`.",
        ),
        SettingUsage::new("max_piggyback", "6", "The maximum number of updates per message."),
        SettingUsage::new(
            "retransmit_multiplier",
            "3",
            "How many times each update is sent, as a multiple of the logarithm of the group \
             size.",
        ),
    ])
    .nodes(
        "All nodes are members. There are no requests, so a scenario has neither `clients` nor \
         `script`.",
    )
    .example(include_str!("example.yaml"));
