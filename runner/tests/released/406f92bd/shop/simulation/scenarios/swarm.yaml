about: Each seed chooses its own network, disks, clocks, load and faults.
protocol: service
nodes: [service, client]
swarm: all
# `durable` requires that no acknowledged write is lost.
expect: { always: [all, durable] }
