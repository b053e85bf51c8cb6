//! Declares what `sim list retries` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new(
        "call",
        &["value answered", "gave up"],
        "Calls the service, with retries. Expect `ok` for a success, because `answered` \
             alone accepts any reply.",
    )])
    .settings(&[
        SettingUsage::new("attempts", "3", "The maximum number of calls per request."),
        SettingUsage::new("base_delay", "1s", "The length of the pause before the first retry."),
        SettingUsage::new("jitter", "1s", "The maximum random time added to each pause."),
        SettingUsage::new("timeout", "200ms", "How long a caller waits for the service to reply."),
    ])
    .nodes(
        "The first node is the service. The others are callers, which take the requests. \
         `clients.timeout` must cover all attempts and pauses, which take up to 5.6 s by \
         default.",
    )
    .example(include_str!("example.yaml"));
