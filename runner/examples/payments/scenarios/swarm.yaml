about: >-
  Each seed randomly chooses the network, the load, and the kinds, frequency and
  duration of faults. Every accepted payment must be credited during the final calm
  phase.
protocol: payments
nodes: [sender, receiver]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 100ms, timeout: 1s, until: 12s }
swarm:
  keep_each: 50%
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms, lose_unsynced: 0%..100% }
  clients: { think: 10ms..500ms }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..3s, shape: [one_alone, one_way] }
    crash: { every: 300ms..4s, lasting: 10ms..2s, at_most: any, mid_step: 50% }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
run: { chaos: 10s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, all_credited: 4s }
  sometimes: [sent_again]
