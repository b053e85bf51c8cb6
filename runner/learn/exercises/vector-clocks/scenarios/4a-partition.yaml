about: >-
  Both sides of a partition accept writes, and their clients expect immediate replies.
  When the partition heals, how does each side learn about the other's writes?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, keys: 1, until: 2s, mix: { get: 1, put: 1 } }
script:
  - { at: 3600ms, through: n0, do: get 0 finally, expect: ok }
  - { at: 3600ms, through: n1, do: get 0 finally, expect: ok }
  - { at: 3600ms, through: n2, do: get 0 finally, expect: ok }
faults:
  - { partition: "n0,n1 | n2", at: 600ms, until: 2500ms }
run: { for: 3700ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
  answered_within: 200ms
