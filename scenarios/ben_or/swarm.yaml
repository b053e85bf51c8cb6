about: >
  Swarm test: each seed picks the cluster size, the network latency and a random mix of faults. The faults are
  duplicated and reordered messages, clogged links, pauses, and permanent crashes of fewer than half of the
  nodes. The remaining nodes all decide the same value.
protocol: ben_or
nodes: [A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 3, rate: 50/s, timeout: 3s, until: 3s }
swarm:
  keep_each: 60%
  node_count: [3, 4, 5, 6, 7]
  network: { latency: 1ms..50ms, duplicate: 0%..20%, reorder: 0%..30% }
  faults:
    crash:
      every: 5ms..200ms
      lasting: 1ms..2ms
      at_most: minority
      mid_step: 50%
      for_ever: 100%
    pause: { every: 20ms..300ms, lasting: 10ms..200ms, at_most: any }
    clog: { every: 50ms..500ms, lasting: 10ms..200ms, swizzle: 50% }
run: { chaos: 500ms, calm: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { decides: 4s, reply: 1s }
  sometimes: [joined, no_majority, took_up, tossed, came_late, copied]
