//! Declares what `sim list byzantine_generals` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "order attack",
        &["attack", "retreat"],
        "Makes the commander give an order, which is `attack` or `retreat`.",
    )])
    .settings(&[
        SettingUsage::new(
            "messages",
            "oral",
            "Whether messages are `oral` (unsigned) or `signed`.",
        ),
        SettingUsage::new("traitors", "1", "The number of traitors to tolerate."),
        SettingUsage::new(
            "round",
            "50ms",
            "The length of a round, which must exceed every message delay.",
        ),
    ])
    .nodes(
        "The first node is the commander, and the others are lieutenants. A `byzantine` fault \
         makes a general a traitor. The rounds begin when the run does, so give the order `at: \
         0s`. Without an order in time, the generals retreat.",
    )
    .example(include_str!("example.yaml"));
