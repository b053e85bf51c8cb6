//! Declares what `sim list saga` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "book x",
            &["booked", "sold_out", "given_up"],
            "Books a seat for a day, which is any word, at each service in turn. It is \
             `given_up` if a service does not answer.",
        ),
        RequestUsage::new(
            "define sale B,C",
            &["defined"],
            "Defines a kind of saga called `sale`, whose steps are B and then C.",
        ),
        RequestUsage::new(
            "book x as sale",
            &["booked", "sold_out", "given_up", "unknown"],
            "Books at the services of `sale`. The reply is `unknown` if that is not defined.",
        ),
    ])
    .settings(&[
        SettingUsage::new(
            "retry",
            "100ms",
            "How long the coordinator waits before repeating a request.",
        ),
        SettingUsage::new(
            "attempts",
            "3",
            "How many times the coordinator sends a request to a service before giving up.",
        ),
        SettingUsage::new("seats", "3", "The number of seats per day at each service."),
    ])
    .nodes(
        "The first node is the coordinator, and the others are services. A booking that fails is \
         answered only after all compensations, so it waits for a service that is down.",
    )
    .example(include_str!("example.yaml"));
