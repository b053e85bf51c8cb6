about: A service is killed and crashed, and its disk stalls, slows down and fails.
protocol: service
nodes: [service, client]
network: { latency: 1ms..5ms }
disk: { fsync: 5ms..20ms, lose_unsynced: 50%, torn_write: 50% }
clients: { count: 2, think: 50ms..200ms, timeout: 2s }
faults:
  - { kill: service, at: 300ms, until: 400ms }
  - { disk_stalls: service, at: 700ms, until: 1400ms }
  - { crash: service, at: 1300ms, until: 1500ms, mid_step: true }
  - { disk_slow: service, at: 2s, until: 2500ms, fsync: 50ms..200ms }
  - { disk_fails: service, at: 3s, until: 3300ms }
run: { for: 4s, seeds: 0..5 }
expect: { always: [fresh_reads] }
