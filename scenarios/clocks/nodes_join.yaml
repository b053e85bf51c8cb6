about: >
  D and E join a running cluster, and A leaves. A vector clock has no entry for a node that it has not heard of.
  A missing entry counts as zero, so old and new vector times remain comparable.
protocol: clocks
nodes: [A, B, C, { name: D, start: later }, { name: E, start: later }]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clock: { skew: 0ms..50ms }
clients: { count: 5, rate: 100/s, timeout: 500ms, mix: { work: 20%, send: 80% } }
faults:
  - { start: D, at: 1s }
  - { start: E, at: 2s }
  - { leave: A, at: 3s }
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [longer_vector, concurrent]
