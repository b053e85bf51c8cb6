# acknowledged_writes_on_quorum does not hold under the flaw duplicate_acks_counted: c1#1 was
# acknowledged when key z had been stored on only 2 of the required 3 disks.
# Shrunk from seed 0 of scenarios/quorum_store/lossy.yaml with config.flaw=duplicate_acks_counted:
#   from 0 faults, 70 requests, 5 nodes, 1.36s, 1,388 events
#   to   0 faults, 3 requests, 4 nodes, 2 decisions, 66.0ms, 62 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/duplicate_acks_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a duplicated acknowledgement is counted as coming from another node. This
  violates the `acknowledged_writes_on_quorum` property.
protocol: quorum_store
nodes: [A, B, C, D]
config: { flaw: duplicate_acks_counted }
network: { latency: 4ms }
disk: { fsync: 5ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, by: c1, do: delete z }
  - { at: 21500us, through: A, do: delete z }
  - { at: 35ms, through: C, do: put y 1 }
schedule:
  - message: B -> A Value#1
    delay: 40ms
  - message: C -> A Value#1
    delay: 40ms
run: { for: 67ms, seeds: 0..1 }
expect: { violated: [acknowledged_writes_on_quorum] }
