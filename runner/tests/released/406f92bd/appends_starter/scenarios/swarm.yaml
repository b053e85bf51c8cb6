about: Each seed chooses its own cluster size, network, disks, clocks, load and faults.
protocol: appends_starter
swarm: all
# `durable` requires that no acknowledged write is lost. Remove it if an earlier write may win against a later one.
# `state_is_restored` is a first check for a missing write or sync. Remove it if your nodes have no disk.
expect: { always: [all, durable, state_is_restored] }
