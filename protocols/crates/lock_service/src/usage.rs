//! Declares what `sim list lock_service` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "acquire x",
            &["held", "#1 held 2", "deadlock"],
            "Waits for a lock, whose name is any word. `#1 held 2` has the fencing token 1 and \
             was acquired twice, and `held` matches any such reply.",
        ),
        RequestUsage::new(
            "acquire x within 500ms",
            &["held", "timed out", "deadlock"],
            "Gives up if the lock is not granted in time.",
        ),
        RequestUsage::new(
            "write x",
            &["written", "fenced"],
            "Writes to the store with the client's token. It is `fenced` if the store has seen a \
             later token.",
        ),
        RequestUsage::new("release x", &["released", "held", "not held"], "Undoes one `acquire`."),
        RequestUsage::new(
            "update x",
            &["written", "fenced", "deadlock"],
            "Acquires the lock, writes and releases it.",
        ),
    ])
    .settings(&[
        SettingUsage::new("lease", "1s", "How long an unresponsive client retains its locks."),
        SettingUsage::new("heartbeat", "50ms", "The interval between Raft heartbeats."),
        SettingUsage::new("election_timeout", "150ms..300ms", "The Raft election timeout."),
    ])
    .nodes(
        "The first node is the store, and the others are managers, which elect a leader. Locks \
         belong to clients, so use `by`.",
    )
    .example(include_str!("example.yaml"));
