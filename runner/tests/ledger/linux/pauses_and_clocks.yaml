about: Machines are paused, and their clocks jump and stop.
protocol: linux
nodes: [n0, { name: n1, config: { command: ~ } }]
config: { command: ./counter serve, ready: listening, client: ./counter }
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 1s, mix: { generate: 1 } }
faults:
  - { pause: n0, at: 400ms, until: 1100ms }
  - { pause: n1, at: 1500ms }
  - { resume: n1, at: 1800ms }
  - { clock_jump: n1, at: 2s, by: -5s }
  - { clock_stops: n1, at: 2500ms, until: 3s }
run: { for: 4s, seeds: 0..3 }
expect: { always: [unique_ids, stays_up] }
