//! Declares what `sim list crdt` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new("increment 5", &["done"], "Adds to the counter."),
        RequestUsage::new("decrement 2", &["done"], "Subtracts from the counter."),
        RequestUsage::new("count", &["11"], "Reads the counter."),
        RequestUsage::new("add x", &["done"], "Adds an element, which is any word, to the set."),
        RequestUsage::new(
            "remove x",
            &["done"],
            "Removes the additions of an element that this node has seen.",
        ),
        RequestUsage::new(
            "members",
            &["x y", "nothing"],
            "Reads the set. You can expect its elements in any order.",
        ),
        RequestUsage::new("write 7", &["done"], "Writes a whole number to the register."),
        RequestUsage::new("read", &["7", "nothing"], "Reads the register."),
    ])
    .settings(&[
        SettingUsage::new(
            "type",
            "a pn_counter, an or_set and an lww_register",
            "Restricts the protocol to a single data type: `g_counter`, `pn_counter`, `or_set` \
             or `lww_register`.",
        ),
        SettingUsage::new(
            "spread",
            "delta",
            "Whether replicas send only their changes (`delta`) or their full `state`.",
        ),
        SettingUsage::new(
            "anti_entropy",
            "200ms",
            "The interval at which a replica sends its updates to another replica.",
        ),
    ])
    .nodes(
        "Every node serves requests by itself, even while it is cut off. A request that the \
         configured `type` does not support is refused.",
    )
    .example(include_str!("example.yaml"));
