about: The disk of a server stalls, slows down, fails and fills up.
protocol: linux
nodes: [n0, { name: n1, config: { command: ~ } }]
config: { command: ./counter serve, ready: listening, client: ./counter }
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 1s, mix: { generate: 1 } }
faults:
  - { disk_stalls: n0, at: 300ms, until: 1s }
  - { disk_slow: n0, at: 800ms, until: 1600ms, fsync: 50ms..200ms }
  - { disk_fails: n0, at: 2s, until: 2300ms }
  - { disk_full: n0, at: 3s, until: 3300ms }
run: { for: 4s, seeds: 0..3 }
expect: { always: [unique_ids, stays_up] }
