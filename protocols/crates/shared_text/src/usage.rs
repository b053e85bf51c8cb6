//! Declares what `sim list shared_text` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "type hello at 0",
            &["done"],
            "Inserts a word at a position, counted from 0.",
        ),
        RequestUsage::new(
            "erase 2 at 5",
            &["done"],
            "Deletes two characters, starting at position 5.",
        ),
        RequestUsage::new("read", &["hello", "nothing"], "Returns the text."),
    ])
    .settings(&[
        SettingUsage::new("anti_entropy", "200ms", "The interval between anti-entropy exchanges."),
        SettingUsage::new(
            "spread",
            "edits",
            "With `spread: state`, nodes send and merge their whole state instead of individual \
             edits.",
        ),
        SettingUsage::new(
            "collect_tombstones",
            "false",
            "Whether the tombstones of deleted characters are discarded once every node has \
             received the deletion. If they are discarded, concurrently typed words may \
             interleave.",
        ),
    ])
    .nodes(
        "Every node serves requests by itself, even while it is cut off. Words that are typed \
         concurrently at one position appear in the order of their nodes.",
    )
    .example(include_str!("example.yaml"));
