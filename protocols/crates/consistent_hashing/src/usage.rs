//! Declares what `sim list consistent_hashing` tells the author of a scenario.

use sim_protocol_parts::usage::{RequestUsage, SettingUsage, Usage};

pub(super) const USAGE: Usage = Usage::NONE
    .requests(&[
        RequestUsage::new(
            "add server1",
            &["affects 7 keys", "exists"],
            "Adds a server, and counts the sample keys whose replicas change.",
        ),
        RequestUsage::new(
            "add server2 weight 0.5",
            &["affects 7 keys", "exists"],
            "Adds a server with a multiple of the usual number of virtual nodes.",
        ),
        RequestUsage::new("remove server1", &["affects 7 keys", "unknown"], "Removes a server."),
        RequestUsage::new(
            "replicas user:12345",
            &["on server2, server1", "empty"],
            "Lists the servers that hold a key. The reply is `empty` if the ring has no \
             servers.",
        ),
        RequestUsage::new(
            "distribution",
            &["server1 has 3283, server2 has 6717", "empty"],
            "Counts the sample keys of each server.",
        ),
    ])
    .settings(&[
        SettingUsage::new(
            "virtual_nodes",
            "150",
            "The number of virtual nodes for a server of weight 1.",
        ),
        SettingUsage::new("replicas", "3", "The number of servers that hold each key."),
        SettingUsage::new(
            "keys",
            "10_000",
            "The number of sample keys used to count how many keys each server holds.",
        ),
    ])
    .nodes(
        "The first node stores the ring, so one node is enough. Servers are only names on the \
         ring. Most replies depend on MD5, so expect `ok` unless you have computed them.",
    )
    .example(include_str!("example.yaml"));
