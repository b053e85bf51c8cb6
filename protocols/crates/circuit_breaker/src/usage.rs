//! Declares what `sim list circuit_breaker` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "pay",
        &["paid", "turned_away", "unanswered"],
        "Makes a payment. It is `turned_away` if the circuit is open, so that the service is \
             not called, and `unanswered` if the calls timed out.",
    )])
    .settings(&[
        SettingUsage::new(
            "service_time",
            "10ms",
            "How long the service takes to process one payment.",
        ),
        SettingUsage::new("timeout", "200ms", "How long a caller waits for an answer."),
        SettingUsage::new("attempts", "3", "The maximum number of calls per request."),
        SettingUsage::new(
            "backoff",
            "100ms",
            "The upper limit on the first backoff delay; the limit doubles with each attempt.",
        ),
        SettingUsage::new(
            "failure_threshold",
            "3",
            "The number of consecutive failures after which the circuit opens.",
        ),
        SettingUsage::new(
            "cooldown",
            "500ms",
            "The cool-down: how long the circuit stays open before a probe.",
        ),
    ])
    .nodes(
        "The first node is the service. The others are callers, which take the requests. Each \
         caller has its own circuit breaker.",
    )
    .example(include_str!("example.yaml"));
