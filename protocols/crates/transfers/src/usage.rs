//! Declares what `sim list transfers` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "transfer 30 from x to y",
            &["done", "insufficient"],
            "Moves money. An account is any word, and opens with a balance of 100.",
        ),
        RequestUsage::new("balance x", &["70"], "Reads one balance."),
        RequestUsage::new(
            "audit x and y",
            &["70 and 130"],
            "Reads two balances in one transaction.",
        ),
    ])
    .settings(&[
        SettingUsage::new("shards", "3", "The number of shards."),
        SettingUsage::new("heartbeat", "100ms", "The interval between a leader's heartbeats."),
        SettingUsage::new(
            "election_timeout",
            "500ms",
            "The election timeout on a shard's preferred leader. It is twice as long on the \
             other nodes.",
        ),
        SettingUsage::new(
            "snapshot_after",
            "not set",
            "The number of entries after which the replica of a shard replaces its log with a \
             snapshot.",
        ),
    ])
    .nodes("Any node takes requests. Allow two seconds for the shards to elect their leaders.")
    .example(include_str!("example.yaml"));
