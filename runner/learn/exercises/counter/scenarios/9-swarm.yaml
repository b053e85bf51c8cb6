about: >-
  Each seed generates its own mix of partitions, crashes, and lost and delayed messages.
  Does each node share everything it knows, even after a restart?
protocol: maelstrom
nodes: [n0, n1, n2]
network: { latency: 1ms..10ms }
disk: { fsync: 10ms }
clients: { count: 3, think: 30ms..300ms, timeout: 100ms, until: 1s, mix: { add: 1 } }
script:
  - { at: 3200ms, through: n0, do: count finally, expect: ok }
  - { at: 3200ms, through: n1, do: count finally, expect: ok }
  - { at: 3200ms, through: n2, do: count finally, expect: ok }
swarm:
  enable_chance: 80%
  network: { latency: 1ms..50ms, loss: 0%..20%, duplicate: 0%..20% }
  faults:
    partition: { every: 100ms..600ms, lasting: 200ms..1200ms, shape: [one_alone, one_way] }
    crash: { every: 300ms..1s, lasting: 1ms..200ms, at_most: any, mid_step: 50% }
run: { chaos: 2s, calm: 1300ms, seeds: 0..60 }
limits: { events: 20_000 }
expect:
  always: [well_formed, right_sum]
