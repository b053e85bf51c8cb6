about: A service executes retries again, while its connections break and it is paused.
protocol: service
nodes: [service, client]
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50%, torn_write: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 2s }
config: { repeats_retries: true }
faults:
  - { pause: service, at: 300ms, until: 600ms }
  - { break_connections: service, at: 590ms }
  - { clog: service -> client, at: 1s, until: 1400ms }
  - { break_connections: client, at: 1300ms, silently: true }
  - { clock_jump: client, at: 2s, by: +5s }
  - { partition: service | client, at: 2500ms, until: 3s }
run: { for: 4s, seeds: 0..5 }
expect: { always: [fresh_reads] }
