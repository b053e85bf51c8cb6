//! Declares what `sim list bracha` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "broadcast 7",
        &[],
        "Broadcasts a whole number. The reply has no value, so expect `ok`.",
    )])
    .nodes(
        "Any node can broadcast. Tolerating f Byzantine nodes takes 3f + 1 nodes. Messages are \
         never resent.",
    )
    .example(include_str!("example.yaml"));
