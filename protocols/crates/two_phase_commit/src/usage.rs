//! Declares what `sim list two_phase_commit` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "transaction B,C",
        &["committed", "aborted"],
        "Runs a transaction with these participants. It is `aborted` if one votes no, or \
             does not vote in time.",
    )])
    .settings(&[
        SettingUsage::new("vote_timeout", "200ms", "How long the coordinator waits for votes."),
        SettingUsage::new(
            "retry",
            "200ms",
            "The interval after which an unanswered message is resent.",
        ),
        SettingUsage::new("abort_chance", "0%", "The probability that a participant votes no."),
    ])
    .nodes("The first node is the coordinator, and cannot be a participant.")
    .example(include_str!("example.yaml"));
