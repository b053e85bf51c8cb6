about: >
  Swarm testing: each seed picks the number of participants, the kinds of faults and their rates. Either all
  participants commit a transaction or none does. Once the faults end and the coordinator is up, all of them learn the
  outcome.
protocol: two_phase_commit
nodes: [A, B, C, D]
config: { vote_timeout: 200ms, retry: 100ms, refuse: 10% }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 50ms, timeout: 1s, until: 11s }
swarm:
  keep_each: 50%
  node_count: [2, 3, 4, 6]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..20%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms }
  clock: { drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms }
  faults:
    partition: { every: 500ms..4s, lasting: 50ms..2s, shape: [one_alone, halves, one_way, random] }
    crash:
      every: 100ms..2s
      lasting: 5ms..1s
      at_most: any
      aim: [any, all, rolling]
      mid_step: 50%
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
run: { chaos: 10s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 4s, resolved: 5s }
  sometimes:
    - blocked_in_doubt
    - still_in_doubt
    - asked_again
    - vote_missing
    - abort_presumed
    - commit_resumed
    - answered_again
