# first_come_first_served does not hold under the flaw lifo_wait_queue: c2#1 on C was granted lock y
# before c1#1 on C, which had waited longer.
# Shrunk from seed 0 of scenarios/lock_manager/contention_without_faults.yaml with
# config.flaw=lifo_wait_queue:
#   from 0 faults, 6 requests, 5 nodes, 87.1ms, 55 events
#   to   0 faults, 3 requests, 3 nodes, 7.00ms, 23 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/lifo_wait_queue.yaml --seed 0
about: >-
  Reproduces a known bug: the most recent request for a lock is served first, so the oldest may wait
  forever. This violates the `first_come_first_served` property.
protocol: lock_manager
nodes: [A, B, C]
config: { flaw: lifo_wait_queue }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: 'read y,x' }
  - { at: 0s, through: B, do: 'read y,x' }
  - { at: 0s, through: C, do: 'read y,x' }
run: { for: 7100us, seeds: 0..1 }
expect: { violated: [first_come_first_served] }
