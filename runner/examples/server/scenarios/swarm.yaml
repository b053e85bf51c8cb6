about: Each seed chooses its own cluster size, network, disks, clocks, load and faults.
protocol: server
swarm: all
# `durable` requires that no acknowledged write is lost. Remove it if an earlier write may win against a later one.
expect: { always: [all, durable] }
