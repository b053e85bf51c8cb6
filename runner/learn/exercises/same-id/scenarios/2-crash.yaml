about: >-
  The node crashes and restarts. Where does it resume counting, and how far had it
  counted before the crash?
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, think: 30ms..300ms, timeout: 100ms, until: 1s, mix: { generate: 1 } }
script:
  - { at: 1200ms, through: n0, do: generate, expect: ok }
faults:
  - { crash: n0, at: 500ms, until: 510ms }
run: { for: 1300ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, unique_ids]
