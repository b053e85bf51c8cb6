# acknowledged_writes_on_quorum does not hold under the flaw silence_counts_as_ack: c1#1 was
# acknowledged when key y had been stored on only 1 of the required 2 disks.
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=silence_counts_as_ack:
#   from 0 faults, 48 requests, 5 nodes, 882ms, 923 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 54.0ms, 10 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/silence_counts_as_ack.yaml --seed 0
about: >-
  Reproduces a known bug: when a write is retried, nodes that never acknowledged it are counted
  towards the quorum. This violates the `acknowledged_writes_on_quorum` property.
protocol: quorum_store
nodes: [A, B]
config: { flaw: silence_counts_as_ack }
network: { latency: 4ms }
disk: { fsync: 1ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, by: c1, do: put y 1 }
schedule:
  - message: B -> A Value#1
    delay: 40ms
run: { for: 55ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_on_quorum] }
