//! Declares what `sim list query_tasks` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[RequestUsage::new("sum 100", &["5050"], "Adds up the rows 1 to 100.")])
    .settings(&[
        SettingUsage::new("tasks", "8", "The number of tasks per query."),
        SettingUsage::new("task_duration", "100ms", "How long a task takes."),
        SettingUsage::new(
            "timeout",
            "300ms",
            "How long the coordinator waits for a worker to finish a task.",
        ),
        SettingUsage::new(
            "retry",
            "task",
            "What is executed again after a failure: the `task`, or the whole `query`. With \
             `retry: query`, each task must finish within the `timeout` period, and every worker \
             must eventually restart, because each execution uses the same workers.",
        ),
    ])
    .nodes(
        "The first node is the coordinator, the second is the exchange, and the others are \
         workers. A query that loses a worker can take longer than the default \
         `clients.timeout`.",
    )
    .example(include_str!("example.yaml"));
