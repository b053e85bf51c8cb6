about: >
  Three clients compete, and some release a lock that they do not hold. When is the lock free?
protocol: maelstrom
nodes: [n0]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 10ms..100ms, from: 1500ms, until: 2300ms, mix: { acquire: 1, release: 1 } }
run: { for: 2400ms, seeds: 0..20 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_holder, tokens_rise, refused_only_if_held]
