//! Declares what `sim list mvcc` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "begin",
            &["as of 3"],
            "Starts a transaction on the snapshot of the latest commit. Otherwise, the first \
             request starts it.",
        ),
        RequestUsage::new(
            "get x",
            &["7", "absent", "expired"],
            "Reads from the snapshot, or the transaction's own write. It is `expired` if the \
             snapshot is no longer retained.",
        ),
        RequestUsage::new(
            "put x 7",
            &["done"],
            "Writes a number or a word in the transaction. A key is any word.",
        ),
        RequestUsage::new("delete x", &["done"], "Deletes a key in the transaction."),
        RequestUsage::new(
            "commit",
            &["committed", "committed at 4", "conflict", "expired"],
            "Commits. Commits are numbered from 1, and `committed` matches any number.",
        ),
        RequestUsage::new("abort", &["done"], "Discards the transaction."),
        RequestUsage::new(
            "get x at 3",
            &["7", "absent", "expired", "early"],
            "Reads as of commit 3, outside any transaction. It is `early` if that commit does \
             not exist yet.",
        ),
    ])
    .settings(&[
        SettingUsage::new(
            "retain",
            "0",
            "The number of past commits that stay readable even when no transaction is using \
             them.",
        ),
        SettingUsage::new(
            "snapshot_ttl",
            "5s",
            "How long the snapshot of an open transaction is retained.",
        ),
    ])
    .nodes(
        "The first node is the primary, and the others are replicas. Each client has one open \
         transaction, so use `by` for concurrent ones.",
    )
    .example(include_str!("example.yaml"));
