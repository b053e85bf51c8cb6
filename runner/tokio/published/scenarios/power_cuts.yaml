about: >
  A store built on redb loses power repeatedly, sometimes in the middle of a commit. Any subset of the unsynced writes
  may survive, and a write may be torn.
protocol: redb
nodes: [store]
disk: { fsync: 1ms..10ms }
clients: { count: 4, think: 10ms, timeout: 500ms, retry: 250ms, until: 8s }
swarm:
  enable_chance: 80%
  disk: { lose_unsynced: 0%..100%, torn_write: 0%..100% }
  faults:
    crash: { every: 200ms..2s, lasting: 1ms..100ms, at_most: any, mid_step: 80% }
run: { chaos: 8s, calm: 2s, seeds: 0..1_000 }
expect:
  always: [linearizable]
