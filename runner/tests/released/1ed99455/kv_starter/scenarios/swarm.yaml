about: Each seed chooses its own cluster size, network, disks, clocks, load and faults.
protocol: kv_starter
swarm: all
