# unlocked does not hold under the flaw forgets_the_latest: not satisfied within 8s of the last
# fault: c1 still holds lock x.
# Shrunk from seed 0 of scenarios/lock_service/swarm.yaml with config.flaw=forgets_the_latest:
#   from 16 faults, 31 requests, 4 nodes, 17.0s, 2,518 events
#   to   1 fault, 1 request, 3 nodes, 1 decision, 9.30s, 572 events
# It fails on every seed.
#   sim replay scenarios/lock_service/flaws/forgets_the_latest.yaml --seed 0
about: >-
  Reproduces a known bug: a new leader does not start lease timers for grants that are still
  uncommitted, so those locks may never expire. This violates the `unlocked` property.
protocol: lock_service
nodes: [A, B, C]
config: { flaw: forgets_the_latest }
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
expect: { eventually: { unlocked: 8s }, violated: [unlocked] }
