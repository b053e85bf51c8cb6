about: Each seed chooses its own cluster size, network, disks, clocks, load and faults.
protocol: counter_starter
swarm: all
