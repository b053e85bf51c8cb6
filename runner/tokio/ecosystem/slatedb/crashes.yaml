about: The writer crashes again and again. Its memtables are so small that a recovery fills several.
protocol: slatedb
nodes: [writer]
config: { memtable_bytes: 200 }
network: { latency: 1ms..5ms }
clients: { count: 6, think: 30ms, timeout: 300ms, retry: 250ms, until: 5s, keys: 20, mix: { put: 1, get: 1 } }
swarm:
  enable_chance: 100%
  faults:
    crash: { every: 200ms..1s, lasting: 10ms..50ms, at_most: any }
# With version 0.12.1, one seed in six fails, so 50 seeds rarely miss the bug.
run: { chaos: 4s, calm: 2s, seeds: 0..50 }
expect:
  always: [linearizable]
