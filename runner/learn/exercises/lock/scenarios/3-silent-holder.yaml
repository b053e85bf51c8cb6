about: >-
  Holders never release the lock; some renew it, and others go silent. When does a lease
  end?
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 50ms..1500ms, from: 1500ms, until: 9s, mix: { acquire: 1 } }
run: { for: 10s, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_holder, tokens_rise, refused_only_if_held]
