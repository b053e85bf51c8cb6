# first_come_first_served does not hold under the flaw lifo_wait_queue: c3#1 was granted lock y
# before c1#1, which had waited longer.
# Shrunk from seed 99 of scenarios/lock_service/contention_without_faults.yaml with
# config.flaw=lifo_wait_queue:
#   from 0 faults, 6 requests, 4 nodes, 205ms, 170 events
#   to   0 faults, 3 requests, 2 nodes, 1 decision, 111ms, 46 events
# It fails on every seed.
#   sim replay scenarios/lock_service/flaws/lifo_wait_queue.yaml --seed 0
about: >-
  Reproduces a known bug: a released lock goes to the most recent waiter, so the oldest may wait
  forever. This violates the `first_come_first_served` property.
protocol: lock_service
nodes: [A, B]
config: { flaw: lifo_wait_queue }
network: { latency: 1ms }
clients: { count: 2 }
script:
  - { at: 0s, through: A, do: update y }
  - { at: 20ms, by: c1, do: update y }
  - { at: 62ms, by: c2, do: update y }
schedule:
  - choice: B Election#1
    is: 100ms
run: { for: 120ms, seeds: 0..1 }
expect: { violated: [first_come_first_served] }
