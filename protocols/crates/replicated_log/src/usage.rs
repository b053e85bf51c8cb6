//! Declares what `sim list replicated_log` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "produce 7",
            &["offset 0"],
            "Appends a record with a whole number. Offsets start at 0.",
        ),
        RequestUsage::new("consume", &["7 at 0", "nothing"], "Reads the latest committed record."),
        RequestUsage::new("consume 3", &["7 at 3", "nothing"], "Reads the record at an offset."),
    ])
    .settings(&[
        SettingUsage::new(
            "acks",
            "all",
            "Whether a producer waits for `all` in-sync replicas or only for the `leader`.",
        ),
        SettingUsage::new(
            "min_insync_replicas",
            "1",
            "The minimum number of in-sync replicas that are needed to accept a write.",
        ),
        SettingUsage::new(
            "unclean_election",
            "false",
            "Whether a replica that is not in sync may become leader.",
        ),
        SettingUsage::new(
            "heartbeat",
            "50ms",
            "The interval between a broker's heartbeats to the controller.",
        ),
        SettingUsage::new(
            "session_timeout",
            "200ms",
            "How long a broker may be silent before the controller considers it down.",
        ),
        SettingUsage::new(
            "fetch_wait",
            "100ms",
            "How long a follower waits for a response before repeating a fetch.",
        ),
        SettingUsage::new(
            "replica_lag",
            "500ms",
            "How long a follower may lag before it is removed from the in-sync set.",
        ),
    ])
    .nodes(
        "The first node is the controller. The others are brokers, of which the first starts as \
         the leader.",
    )
    .example(include_str!("example.yaml"));
