//! Declares what `sim list gossip` tells the author of a scenario.

use sim_protocol_parts::usage::{DELETE, GET, PUT, RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        PUT,
        GET,
        DELETE,
        RequestUsage::new("add D", &["done"], "Adds a node that has `member: false`."),
        RequestUsage::new("remove D", &["done"], "Removes a member."),
    ])
    .settings(&[
        SettingUsage::new(
            "spread",
            "push_pull",
            "The gossip mode: `push_pull`, `push`, `pull` or `rumours`.",
        ),
        SettingUsage::new(
            "fanout",
            "3",
            "The maximum number of peers that a node contacts in a round.",
        ),
        SettingUsage::new("round", "100ms", "The interval between rounds."),
        SettingUsage::new("tombstone_ttl", "1h", "How long tombstones are kept."),
        SettingUsage::new("member", "true", "Whether the node is a member at the start.")
            .per_node(),
        SettingUsage::new(
            "stop_rule",
            "counter",
            "When a node stops spreading a rumour (applies only with `spread: rumours`): \
             `counter`, `coin`, `blind_counter` or `blind_coin`.",
        ),
        SettingUsage::new(
            "contacts",
            "2",
            "The parameter of the stopping rule, called `k` by Demers et al. Applies only with \
             `spread: rumours`.",
        ),
        SettingUsage::new(
            "anti_entropy",
            "1s",
            "The interval at which nodes compare their entire maps. Applies only with `spread: \
             rumours`.",
        ),
    ])
    .nodes("Every node serves requests by itself, even while it is cut off.")
    .example(include_str!("example.yaml"));
