//! Declares what `sim list table_commits` tells the author of a scenario.

use sim_protocol_parts::usage::{APPEND, APPEND_READING, READ, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[READ, APPEND, APPEND_READING])
    .settings(&[
        SettingUsage::new(
            "retention",
            "10s",
            "How long an orphaned file (one that is not part of any snapshot) is retained.",
        ),
        SettingUsage::new(
            "cleanup_interval",
            "1s",
            "The interval between scans for orphaned files.",
        ),
    ])
    .nodes(
        "The first node is the catalogue, and the second is the object store. The others are \
         query engines, which take the requests. The keys are the table's partitions.",
    )
    .example(include_str!("example.yaml"));
