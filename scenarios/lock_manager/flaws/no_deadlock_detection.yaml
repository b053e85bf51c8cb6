# no_deadlock does not hold under the flaw no_deadlock_detection: deadlock: c1#1 on C is part of a
# cycle of waiting workers.
# Shrunk from seed 0 of scenarios/lock_manager/contention_without_faults.yaml with
# config.flaw=no_deadlock_detection:
#   from 0 faults, 16 requests, 5 nodes, 274ms, 220 events
#   to   0 faults, 2 requests, 3 nodes, 4.00ms, 17 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/no_deadlock_detection.yaml --seed 0
about: >-
  Reproduces a known bug: there is no deadlock detection, so two workers that need each other's
  locks wait forever. This violates the `no_deadlock` property.
protocol: lock_manager
nodes: [A, B, C]
config: { flaw: no_deadlock_detection }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: 'append k4,y' }
  - { at: 0s, through: A, do: 'append y,k4' }
run: { for: 4100us, seeds: 0..1 }
expect: { violated: [no_deadlock] }
