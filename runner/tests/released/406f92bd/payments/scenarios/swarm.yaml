about: >-
  Each seed randomly chooses the network, the clocks, the disks, the load, and the kinds,
  frequency and duration of faults, within the fault model in `src/properties.rs`. Every
  property of the protocol is checked.
protocol: payments
nodes: [sender, receiver]
swarm: all
expect:
  # `state_is_restored` is a first check for a missing write or sync, without waiting for a crash.
  always: [all, state_is_restored]
  # If this record is lost, the sender only repeats a payment, and the receiver ignores the copy.
  may_lose: [record Settled]
