about: Each seed chooses its own cluster size, network, disks, clocks, load and faults.
protocol: transactions_starter
swarm: all
