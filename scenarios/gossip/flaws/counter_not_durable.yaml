# versions_never_regress does not hold under the flaw counter_not_durable: node A replaced version
# 2/A of z with the older version 1/A.
# Shrunk from seed 0 of scenarios/gossip/crashes.yaml with config.flaw=counter_not_durable:
#   from 2 faults, 62 requests, 4 nodes, 779ms, 351 events
#   to   1 fault, 3 requests, 1 node, 17.0ms, 14 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/counter_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: a restarted node resets its version counter, so its old value overwrites
  its new one. This violates the `versions_never_regress` property.
protocol: gossip
nodes: [A]
config: { flaw: counter_not_durable }
network: { latency: 1ms }
disk: { fsync: 5ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: delete z }
  - { at: 0s, through: A, do: delete z }
  - { at: 11ms, by: c1, do: delete z }
faults:
  - crash: A
    at: 11ms
    until: 12ms
run: { for: 18ms, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
