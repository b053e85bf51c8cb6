about: Each seed chooses its own cluster size, network, disks, clocks, load and faults.
protocol: log_starter
swarm: all
