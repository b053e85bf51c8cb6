about: >
  A and B both retire while they are partitioned from C. Each has all of the other's writes, but that is not
  enough because both are leaving, so they wait for C before they can be shut down.
protocol: causal_memory
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
clients: { timeout: 10s }
script:
  - { at: 1s, through: A, do: put x 1, expect: ok }
  - { at: 2s, through: A, do: retire, expect: ok }
  - { at: 2s, through: B, do: retire, expect: ok }
  - { at: 11s, through: C, do: get x, expect: value 1 }
faults:
  - { partition: "A,B | C", at: 900ms, until: 5s }
  - { leave: "A,B", at: 9s }
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
