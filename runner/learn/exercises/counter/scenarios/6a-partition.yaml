about: >-
  One node is cut off for two seconds, and its client still expects immediate replies.
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 30ms..300ms, until: 2s, mix: { add: 2, subtract: 1, count: 1 } }
script:
  - { at: 3600ms, through: n0, do: count finally, expect: ok }
  - { at: 3600ms, through: n1, do: count finally, expect: ok }
  - { at: 3600ms, through: n2, do: count finally, expect: ok }
faults:
  - { partition: "n0,n1 | n2", at: 300ms, until: 2500ms }
run: { for: 3700ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
  answered_within: 200ms
