# acknowledged_writes_durable does not hold under the flaw answers_before_sync: A lost version 1/A
# of k3 after acknowledging the write.
# Shrunk from seed 0 of scenarios/gossip/crashes.yaml with config.flaw=answers_before_sync:
#   from 2 faults, 18 requests, 4 nodes, 180ms, 71 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# It fails on every seed.
#   sim replay scenarios/gossip/flaws/answers_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a write is acknowledged before it is durable, so a crash can lose it. This
  violates the `acknowledged_writes_durable` property.
protocol: gossip
nodes: [A]
config: { flaw: answers_before_sync }
network: { latency: 1ms }
disk: { fsync: 5ms }
script:
  - { at: 0s, through: A, do: put k3 1 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
