//! Declares what `sim list paxos` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "propose 7",
        &["7"],
        "Proposes a number or a word, and returns the chosen value, which may be another one.",
    )])
    .settings(&[
        SettingUsage::new(
            "roles",
            "[proposer, acceptor, learner]",
            "The Paxos roles that the node plays.",
        )
        .per_node(),
        SettingUsage::new(
            "timeout",
            "200ms..400ms",
            "How long a proposer waits for a ballot to succeed.",
        ),
        SettingUsage::new(
            "back_off",
            "10ms..200ms",
            "How long a proposer pauses after its ballot has been preempted by a higher one.",
        ),
        SettingUsage::new(
            "learner_timeout",
            "500ms..1s",
            "How long a learner waits before asking for the chosen value.",
        ),
        SettingUsage::new("max_round", "not set", "The round after which proposers give up."),
    ])
    .nodes(
        "By default, every node is a proposer, an acceptor and a learner. Which of two \
         concurrent proposals wins depends on the seed, so expect `ok`, and raise \
         `clients.timeout` to outlast their duel.",
    )
    .example(include_str!("example.yaml"));
