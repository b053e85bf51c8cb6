//! Declares what `sim list kademlia` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new("store 7", &["stored 7"], "Stores the document with this number."),
        RequestUsage::new("find 7", &["7", "nothing"], "Looks up a document."),
    ])
    .settings(&[
        SettingUsage::new(
            "k",
            "20",
            "The number of replicas of each document, which is also the number of contacts per \
             bucket.",
        ),
        SettingUsage::new("alpha", "3", "The number of requests that a lookup sends in parallel."),
        SettingUsage::new(
            "join_delay",
            "0s",
            "How long a node waits after it starts before joining the network.",
        ),
        SettingUsage::new(
            "prefilled_buckets",
            "false",
            "Whether nodes start with their routing tables already filled.",
        ),
        SettingUsage::new("timeout", "200ms", "How long a node waits for an answer."),
        SettingUsage::new("refresh", "10s", "The interval at which buckets are refreshed."),
        SettingUsage::new("republish", "10s", "The interval at which documents are republished."),
        SettingUsage::new(
            "cache",
            "0s",
            "How long other nodes cache a document that a lookup has found.",
        ),
    ])
    .nodes("Any node takes requests.")
    .example(include_str!("example.yaml"));
