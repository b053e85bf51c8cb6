# no_circle does not hold under the flaw no_circle_check: deadlock: c1#1 on C is part of a cycle of
# waiting workers.
# Shrunk from seed 0 of scenarios/lock_manager/busy.yaml with config.flaw=no_circle_check:
#   from 0 faults, 16 requests, 5 nodes, 274ms, 220 events
#   to   0 faults, 2 requests, 3 nodes, 4.00ms, 17 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/no_circle_check.yaml --seed 0
about: >-
  Reproduces a known bug: there is no deadlock detection, so two workers that need each other's
  locks wait forever. This violates the `no_circle` property.
protocol: lock_manager
nodes: [A, B, C]
config: { flaw: no_circle_check }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: 'append k4,y' }
  - { at: 0s, through: A, do: 'append y,k4' }
run: { for: 4100us, seeds: 0..1 }
expect: { violated: [no_circle] }
