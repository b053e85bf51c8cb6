about: >-
  Each seed randomly chooses the network, the clocks, the disks, the load, and the kinds,
  frequency and duration of faults, within the fault model in `src/properties.rs`. Every
  property of the protocol is checked.
protocol: payments
nodes: [sender, receiver]
swarm: all
