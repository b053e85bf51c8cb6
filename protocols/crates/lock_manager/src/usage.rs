//! Declares what `sim list lock_manager` tells the author of a scenario.

use sim_protocol_parts::usage::{APPEND, APPEND_READING, READ, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[READ, APPEND, APPEND_READING])
    .settings(&[
        SettingUsage::new("lease", "200ms", "How long a lease lasts."),
        SettingUsage::new(
            "retry",
            "50ms",
            "The interval at which a worker retries an unanswered request.",
        ),
    ])
    .nodes(
        "The first node is the manager, and the second is the store. The others are workers, \
         which take the requests.",
    )
    .example(include_str!("example.yaml"));
