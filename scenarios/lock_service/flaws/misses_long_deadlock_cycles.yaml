# refused_only_on_deadlock does not hold under the flaw misses_long_deadlock_cycles: request c1#2
# (`Acquire { key: x, within: None }`) was expected to receive `deadlock`, not to wait.
# Shrunk (stopped early) from seed 51 of scenarios/lock_service/contention_without_faults.yaml with
# config.flaw=misses_long_deadlock_cycles:
#   from 0 faults, 16 requests, 4 nodes, 490ms, 335 events
#   to   0 faults, 6 requests, 2 nodes, 1 decision, 113ms, 33 events
# It fails on every seed.
#   sim replay scenarios/lock_service/flaws/misses_long_deadlock_cycles.yaml --seed 0
about: >-
  Reproduces a known bug: deadlock detection finds only cycles of two clients, and misses cycles of
  three or more. This violates the `refused_only_on_deadlock` property.
protocol: lock_service
nodes: [A, B]
config: { flaw: misses_long_deadlock_cycles }
network: { latency: 1ms }
clients: { count: 3 }
script:
  - { at: 0s, by: c1, do: acquire y within 50ms }
  - { at: 100ms, by: c2, do: acquire x within 50ms }
  - { at: 100ms, by: c1, do: update x }
  - { at: 100ms, by: c3, do: acquire k3 }
  - { at: 110ms, by: c3, do: update y }
  - { at: 110ms, by: c2, do: acquire k3 }
schedule:
  - choice: B Election#1
    is: 100ms
run: { for: 120ms, seeds: 0..1 }
expect: { violated: [refused_only_on_deadlock] }
