//! Declares what `sim list causal_store` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "put x 1",
            &["1", "1 and 2"],
            "Writes a number or a word, which replaces the values that this client has seen. Returns \
             the values that the key now has, not `done`. A key is any word.",
        ),
        RequestUsage::new(
            "get x",
            &["1", "1 and 2", "nothing"],
            "Reads a key. Concurrent values (siblings) are listed in ascending order.",
        ),
        RequestUsage::new(
            "delete x",
            &["nothing", "2"],
            "Deletes the values that this client has seen, and returns the others.",
        ),
    ])
    .settings(&[SettingUsage::new(
        "anti_entropy",
        "200ms",
        "The interval at which a node compares its Merkle tree with another node's.",
    )])
    .nodes("Every node serves requests by itself, even while it is cut off.")
    .example(include_str!("example.yaml"));
