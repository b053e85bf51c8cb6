about: >
  One client takes the lock, renews it, releases it, and takes it again.
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 1500ms, through: n0, do: acquire, expect: ok }
  - { at: 1600ms, through: n0, do: acquire, expect: ok }
  - { at: 1700ms, through: n0, do: release, expect: ok }
  - { at: 1800ms, through: n0, do: acquire, expect: ok }
run: { for: 2s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_holder, tokens_rise, refused_only_if_held]
