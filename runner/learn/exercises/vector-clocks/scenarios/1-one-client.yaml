about: >
  One client reads, and overwrites what it has read.
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 100ms, through: n0, do: put 0 1, expect: ok }
  - { at: 200ms, through: n0, do: put 1 2, expect: ok }
  - { at: 300ms, through: n0, do: get 0, expect: "value [1]" }
  - { at: 400ms, through: n0, do: put 0 3, expect: ok }
  - { at: 500ms, through: n0, do: get 0, expect: "value [3]" }
  - { at: 600ms, through: n0, do: get 1, expect: "value [2]" }
run: { for: 700ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, no_lost_write, no_stale_sibling, same_siblings]
