about: >-
  Requests take up to 1.5 s to arrive, and clients time out after 300 ms. Which grant
  does a delayed release refer to?
protocol: maelstrom
nodes: [n0]
network: { latency: 10ms..150ms, reorder: 20% }
disk: { fsync: 2ms }
clients: { count: 3, think: 1ms..100ms, timeout: 300ms, from: 1500ms, until: 8s, mix: { acquire: 2, release: 1 } }
run: { for: 10s, seeds: 0..100 }
limits: { events: 20_000 }
expect:
  always: [well_formed, one_holder, tokens_rise]
