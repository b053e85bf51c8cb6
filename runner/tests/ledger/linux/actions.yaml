about: An operator restarts and freezes a server.
protocol: linux
nodes: [n0, { name: n1, config: { command: ~ } }]
config:
  command: ./counter serve
  ready: listening
  client: ./counter
  actions: { bounce: { restart: 100ms..300ms }, freeze: { pause: 200ms..600ms } }
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 1s, mix: { generate: 1 } }
script: [{ at: 1s, through: n0, do: bounce }, { at: 2500ms, through: n0, do: freeze }]
run: { for: 4s, seeds: 0..3 }
expect: { always: [unique_ids, stays_up] }
