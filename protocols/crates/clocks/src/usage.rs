//! Declares what `sim list clocks` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "work",
            &[],
            "Creates a local event. The reply contains its timestamps, so expect `ok`.",
        ),
        RequestUsage::new("send B", &[], "Sends a message to B. Expect `ok`."),
    ])
    .settings(&[SettingUsage::new(
        "max_offset",
        "500ms",
        "How far a message's hybrid logical timestamp may be ahead of the receiver's wall \
             clock.",
    )])
    .nodes("A request creates an event at the node that receives it.")
    .example(include_str!("example.yaml"));
