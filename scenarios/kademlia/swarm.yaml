about: >
  Swarm test: each seed picks the number of nodes, the bucket size, the load, and the kinds and rates of faults.
  No live contact is evicted, and every lookup queries the closest nodes. Once the faults stop, every surviving
  document is back on its closest nodes and can be found.
protocol: kademlia
nodes: 12
config: { k: 3, refresh: 1s, republish: 1s }
network: { latency: 1ms..10ms }
clients:
  count: 4
  think: 50ms
  timeout: 2s
  retry: 500ms
  until: 19s
  mix: { store: 30%, find: 70% }
swarm:
  keep_each: 50%
  node_count: [5, 12, 20]
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..10%, reorder: 0%..30% }
  clock: { skew: 0ms..500ms, drift: 0ppm..200ppm }
  clients: { think: 5ms..200ms, keys: [1, 10, 100] }
  config: { k: [1, 3, 20], alpha: [1, 3], cache: [0s, 1s], patience: [200ms, 500ms] }
  faults:
    partition:
      every: 500ms..4s
      lasting: 50ms..3s
      shape: [one_alone, halves, one_way, bridge, majorities_ring, random, flapping]
    crash:
      every: 300ms..4s
      lasting: 10ms..2s
      at_most: any
      aim: [any, minority, all, rolling]
      mid_step: 50%
      for_ever: 20%
    traps: { at: messages, count: 3, after: 0ms..50ms, lasting: 10ms..400ms }
    pause: { every: 500ms..4s, lasting: 10ms..1s, at_most: any }
    clock_stops: { every: 1s..5s, lasting: 10ms..1s, at_most: any }
    clog: { every: 1s..5s, lasting: 50ms..2s, swizzle: 50% }
run: { chaos: 10s, calm: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 5s, replicated: 8s, found: 8s }
  sometimes: [stalled, silent, pinged, replaced, handed_over, republished, cached, not_found]
