about: >-
  Each seed randomly chooses the network, the disk, the load, and the kinds, frequency
  and duration of faults.
protocol: service
nodes: [service, client]
network: { latency: 1ms..10ms }
disk: { fsync: 1ms..5ms }
clients: { count: 4, think: 50ms, timeout: 1s }
swarm:
  enable_chance: 50%
  network: { latency: 1ms..100ms, loss: 0%..10% }
  disk: { fsync: 1ms..20ms, lose_unsynced: 0%..100%, torn_write: 0%..100% }
  clients: { think: 10ms..200ms }
  faults:
    partition: { every: 1s..4s, lasting: 50ms..2s, shape: [one_alone, one_way] }
    crash: { every: 1s..4s, lasting: 10ms..1s, at_most: one, mid_step: 50% }
    disk_slow: { every: 1s..4s, lasting: 50ms..1s, at_most: any, fsync: 20ms..200ms }
run: { chaos: 8s, calm: 4s, seeds: 0..1_000 }
expect:
  always: [linearizable, durable]
  # After the last fault, the service has this long to recover.
  eventually: { reply: 2s }
