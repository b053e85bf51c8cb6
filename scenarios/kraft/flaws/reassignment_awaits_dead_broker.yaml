# all_in_sync does not hold under the flaw reassignment_awaits_dead_broker: not satisfied within 3s
# of the last fault: the reassignment to {A, B, D} has not finished (in-sync replicas: {A, B, D}).
# Shrunk (stopped early) from seed 1 of scenarios/kraft/dead_replica.yaml with
# config.flaw=reassignment_awaits_dead_broker:
#   from 1 fault, 27 requests, 7 nodes, 7.00s, 3,296 events
#   to   1 fault, 1 request, 7 nodes, 1 decision, 3.04s, 1,271 events
# It fails on every seed.
#   sim replay scenarios/kraft/flaws/reassignment_awaits_dead_broker.yaml --seed 0
about: >-
  Reproduces a known bug: a reassignment waits for the dead broker that it is meant to replace. This
  violates the `all_in_sync` property.
protocol: kraft
nodes: [K1, K2, K3, A, B, C, D]
config: { flaw: reassignment_awaits_dead_broker }
network: { latency: 1ms }
script:
  - { at: 1s, through: K1, do: 'reassign A,B,D' }
faults:
  - crash: C
    at: 0s
schedule:
  - choice: K1 Quorum(Election)#1
    is: 400ms
run: { for: 3046875us, seeds: 0..1 }
expect: { eventually: { all_in_sync: 3s }, violated: [all_in_sync] }
