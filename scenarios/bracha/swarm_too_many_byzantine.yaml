about: >
  A swarm test with one Byzantine node too many: f + 1 of the 3f + 1 nodes equivocate. On some seeds, two honest
  nodes deliver different values.
protocol: bracha
nodes: [A, B, C, D]
network: { latency: 1ms..20ms }
clients: { count: 4, rate: 10/s, timeout: 2s, until: 4s }
swarm:
  enable_chance: 100%
  faults:
    byzantine: { at_most: f+1, how: equivocate }
run: { chaos: 5s, calm: 1s, seeds: 0..1_000 }
expect: { violated: [agreement] }
