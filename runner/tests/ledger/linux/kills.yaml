about: A server is killed at fixed times and while it syncs, and a power cut follows a kill.
protocol: linux
nodes: [n0, { name: n1, config: { command: ~ } }]
config: { command: ./counter serve, ready: listening, client: ./counter, points: { syncing: ~ } }
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 1s, mix: { generate: 1 } }
faults:
  - { kill: n0, at: 500ms, until: 600ms }
  - { crash: n0, at: 700ms, until: 800ms }
  - { kill: n1, at: 1500ms }
  - { restart: n1, at: 1700ms }
  - { kill: it, when: { reached: syncing, from: 2s, nth: 3 }, lasting: 100ms }
run: { for: 4s, seeds: 0..3 }
expect: { always: [unique_ids, stays_up] }
