# refused_only_on_deadlock does not hold under the flaw reports_false_deadlocks: request c3#1
# (`Acquire { key: z, within: None }`) was expected to wait, not to receive `deadlock`.
# Shrunk from seed 83 of scenarios/lock_service/contention_without_faults.yaml with
# config.flaw=reports_false_deadlocks:
#   from 0 faults, 10 requests, 4 nodes, 265ms, 241 events
#   to   0 faults, 4 requests, 2 nodes, 1 decision, 155ms, 34 events
# It fails on every seed.
#   sim replay scenarios/lock_service/flaws/reports_false_deadlocks.yaml --seed 0
about: >-
  Reproduces a known bug: a deadlock is reported whenever the holder of the requested lock is itself
  waiting, even if there is no cycle. This violates the `refused_only_on_deadlock` property.
protocol: lock_service
nodes: [A, B]
config: { flaw: reports_false_deadlocks }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 40ms, through: A, do: acquire x within 500ms }
  - { at: 115ms, through: B, do: update z }
  - { at: 150ms, by: c1, do: acquire z }
  - { at: 150ms, by: c1, do: update x }
schedule:
  - choice: B Election#1
    is: 150ms
run: { for: 160ms, seeds: 0..1 }
expect: { violated: [refused_only_on_deadlock] }
