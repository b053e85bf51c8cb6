about: An upgrade stops the syncs of a server, which then loses writes and its whole disk.
protocol: linux
nodes: [n0, { name: n1, config: { command: ~ } }]
config: { command: ./counter serve, ready: listening, client: ./counter }
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 1s, mix: { generate: 1 } }
faults:
  - { upgrade: n0, at: 500ms, until: 600ms, config: { command: ./counter serve lazily } }
  - { crash: n0, at: 1500ms, until: 1600ms }
  - { disk_wipe: n0, at: 2500ms }
  - { crash: n0, at: 2500ms, until: 2600ms }
run: { for: 4s, seeds: 0..3 }
expect: { always: [unique_ids, stays_up] }
