//! Declares what `sim list kraft` tells the author of a scenario.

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
        RequestUsage::new(
            "reassign D,E,F",
            &["moved", "superseded", "invalid"],
            "Moves the partition to these brokers. It is `superseded` if a later request \
             replaces it, and `invalid` if it names a controller or fewer than \
             `min_insync_replicas` brokers.",
        ),
    ])
    .settings(&[
        SettingUsage::new(
            "controllers",
            "3",
            "The number of controllers. The cluster must have at least one more node, which is a \
             broker.",
        ),
        SettingUsage::new(
            "replicas",
            "3",
            "The initial number of replicas; any other brokers are spares.",
        ),
        SettingUsage::new(
            "min_insync_replicas",
            "2",
            "The number of in-sync replicas that are needed to commit a record.",
        ),
        SettingUsage::new("heartbeat", "50ms", "The interval between heartbeats."),
        SettingUsage::new(
            "session_timeout",
            "200ms",
            "How long a broker may be silent before it is considered dead.",
        ),
        SettingUsage::new(
            "replica_lag",
            "500ms",
            "How long a follower may lag before it is removed from the in-sync set.",
        ),
        SettingUsage::new(
            "election_timeout",
            "300ms..600ms",
            "The Raft election timeout of the controllers.",
        ),
        SettingUsage::new(
            "snapshot_after",
            "not set",
            "The number of metadata changes after which a controller replaces its log with a \
             snapshot.",
        ),
    ])
    .nodes(
        "The first three nodes are controllers, unless `controllers` says otherwise, and the \
         others are brokers. Allow two seconds for the first election. The role `leader` is the \
         leader of the partition, and `active` is that of the controllers.",
    )
    .example(include_str!("example.yaml"));
