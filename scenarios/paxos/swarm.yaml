about: >
  Swarm testing, with faults from the first message on: each seed picks the cluster size, the kinds of faults and
  their rates. At most one value is ever chosen. Once the faults end, a value is chosen and all nodes learn it.
protocol: paxos
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 50ms, timeout: 1s }
swarm:
  keep_each: 50%
  node_count: [3, 4, 5, 6, 7]
  network: { latency: 1ms..100ms, loss: 0%..20%, duplicate: 0%..20%, reorder: 0%..30% }
  disk: { fsync: 0ms..20ms }
  clients: { think: 10ms..500ms }
  majority_remains: 25%
  beyond_budget: 5%
  faults:
    partition:
      every: 100ms..1s
      lasting: 50ms..1s
      shape: [one_alone, halves, one_way, bridge, majorities_ring, random, flapping]
    crash:
      every: 50ms..500ms
      lasting: 1ms..500ms
      at_most: any
      aim: [any, minority, all, rolling]
      mid_step: 50%
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 100ms..1s, lasting: 10ms..500ms, at_most: minority }
    clog: { every: 200ms..1s, lasting: 50ms..1s }
run: { chaos: 4s, calm: 6s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 5s, learned: 5s }
  sometimes: [outbid, adopted, two_values_accepted, restarted_with_acceptance]
