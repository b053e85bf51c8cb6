//! Declares what `sim list nakamoto` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "pay B with coin 7",
        &["paid", "spent"],
        "Pays a numbered coin to B. The reply is `spent` if another payment has used the \
             coin.",
    )])
    .settings(&[
        SettingUsage::new("hash_power", "10%", "The node's share of the hash power.").per_node(),
        SettingUsage::new(
            "strategy",
            "honest",
            "The node's mining strategy: `honest`, `double_spend` or `selfish`.",
        )
        .per_node(),
        SettingUsage::new(
            "peers",
            "not set",
            "The node's peers, given as positions in the list of nodes, starting from 0.",
        )
        .per_node(),
        SettingUsage::new("interval", "10min", "The target time per block."),
        SettingUsage::new(
            "confirmations",
            "6",
            "The number of confirmations that a payee waits for.",
        ),
        SettingUsage::new(
            "retarget",
            "not set",
            "The number of blocks between difficulty adjustments.",
        ),
        SettingUsage::new("max_payments", "not set", "The maximum number of payments per block."),
        SettingUsage::new(
            "ties",
            "first_seen",
            "How a node chooses between chains with equal work: `first_seen` or `random`.",
        ),
        SettingUsage::new(
            "max_deficit",
            "20",
            "How many blocks an attacker may fall behind before giving up.",
        ),
        SettingUsage::new(
            "publish_delay",
            "60s",
            "How long an attacker waits before publishing its secret chain, so that the payee \
             has time to ship the goods.",
        ),
    ])
    .nodes(
        "Each node mines with its `hash_power`. A reply waits for the confirmations, so \
         `clients.timeout` must cover many blocks. A node with `strategy: double_spend` attacks a \
         payment that is sent through it. If it succeeds, the run reaches `payment_reversed`, and \
         violates `shipped_goods_stay_paid`.",
    )
    .example(include_str!("example.yaml"));
