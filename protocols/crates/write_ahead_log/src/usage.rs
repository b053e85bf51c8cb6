//! Declares what `sim list write_ahead_log` tells the author of a scenario.

use sim_protocol_parts::usage::{CAS, DELETE, GET, PUT, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[PUT, GET, DELETE, CAS])
    .settings(&[SettingUsage::new(
        "checkpoint_every",
        "1_000",
        "The number of entries between checkpoints.",
    )])
    .nodes("Use one node, because each node is an independent store.")
    .example(include_str!("example.yaml"));
