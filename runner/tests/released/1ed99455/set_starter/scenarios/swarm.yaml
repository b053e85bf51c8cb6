about: Each seed chooses its own cluster size, network, disks, clocks, load and faults.
protocol: set_starter
swarm: all
