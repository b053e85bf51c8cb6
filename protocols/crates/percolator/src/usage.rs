//! Declares what `sim list percolator` tells the author of a scenario.

use sim_protocol_parts::usage::{APPEND, APPEND_READING, READ, RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        READ,
        APPEND,
        APPEND_READING,
        RequestUsage::new(
            "append x locking y",
            &["x [c1#1], y []"],
            "Also locks `y` against concurrent writes.",
        ),
    ])
    .settings(&[
        SettingUsage::new(
            "lock_ttl",
            "200ms",
            "How long a client may be silent before its locks are cleaned up. To clean up a \
             lock, a node either looks up the transaction's outcome or aborts the transaction.",
        ),
        SettingUsage::new("max_versions", "8", "The number of versions retained per key."),
    ])
    .nodes(
        "The first node is the timestamp oracle, and the keys are spread over all nodes. A \
         client retries its transaction after a conflict.",
    )
    .example(include_str!("example.yaml"));
