# all_locks_released does not hold under the flaw failover_drops_lease_timers: not satisfied within
# 8s of the last fault: c1 still holds lock x.
# Shrunk from seed 0 of scenarios/lock_service/swarm.yaml with
# config.flaw=failover_drops_lease_timers:
#   from 16 faults, 31 requests, 4 nodes, 17.0s, 2,518 events
#   to   1 fault, 1 request, 3 nodes, 1 decision, 9.30s, 572 events
# It fails on every seed.
#   sim replay scenarios/lock_service/flaws/failover_drops_lease_timers.yaml --seed 0
about: >-
  Reproduces a known bug: a new leader does not start lease timers for grants that are still
  uncommitted, so those locks may never expire. This violates the `all_locks_released` property.
protocol: lock_service
nodes: [A, B, C]
config: { flaw: failover_drops_lease_timers }
network: { latency: 1ms }
script:
  - { at: 200ms, through: A, do: update x }
faults:
  - cut: A,C -> B
    at: 200ms
    until: 1200ms
schedule:
  - choice: C Election#1
    is: 100ms
run: { for: 9300ms, seeds: 0..1 }
expect: { eventually: { all_locks_released: 8s }, violated: [all_locks_released] }
