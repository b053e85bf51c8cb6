about: Connections are reset, dropped silently, cut, held back and made lossy.
protocol: linux
nodes: [n0, { name: n1, config: { command: ~ } }]
config: { command: ./counter serve, ready: listening, client: ./counter }
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 1s, mix: { generate: 1 } }
faults:
  - { break_connections: n0, at: 500ms }
  - { break_connections: n1, at: 1s, silently: true }
  - { cut: n0 -> n1, at: 1800ms, until: 2100ms }
  - { clog: n1 -> n0, at: 2300ms, until: 2600ms }
  - { link: all, at: 2800ms, loss: 10%, duplicate: 10% }
  - { partition: n0 | n1, at: 3200ms }
  - { heal: all, at: 3500ms }
run: { for: 4s, seeds: 0..3 }
expect: { always: [unique_ids, stays_up] }
