about: >
  A leaseholder can still send its heartbeats, but receives nothing. The other replicas stop renewing its lease, and one
  of them takes over.
protocol: regions
nodes: [A, B, C]
network: { latency: 1ms..10ms }
script:
  - { at: 1s, through: A, do: put x 1, expect: done }
  - { at: 10s, through: B, do: get x, expect: 1 }
faults:
  - { cut: "B,C -> A", at: 2s }
run: { for: 12s, seeds: 0..100 }
expect: { always: all, sometimes: [leaseholder_changed] }
