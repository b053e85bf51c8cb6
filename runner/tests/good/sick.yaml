about: Disks in every way in which they can be sick, and clocks that stop, planned and drawn.
protocol: register
nodes: 5
clients: { count: 2, think: 10ms..20ms, mix: { put: 3, get: 1 } }
faults:
  - { disk_full: A, at: 1s, until: 2s }
  - { disk_slow: "B,C", fsync: 50ms..200ms, at: 1s, until: 2s }
  - { disk_corruption: D, place: 50%, at: 1s }
  - { disk_wipe: E, at: 1s }
  - { clock_stops: E, at: 1s, until: 2s }
  - { disk_full: it, when: { role: node }, lasting: 1s }
swarm:
  enable_chance: 50%
  disk: { fsync: 0ms..20ms, torn_write: 0%..50%, lose_unsynced: 0%..100% }
  faults:
    clock_stops: { every: 1s..10s, lasting: 1ms..500ms, at_most: any }
    disk_fails: { every: 1s..10s, lasting: 1ms..500ms, at_most: minority }
    disk_full: { every: 1s..10s, lasting: 1ms..500ms, at_most: minority }
    disk_slow: { every: 1s..10s, lasting: 1s..5s, at_most: any, fsync: 20ms..200ms }
    disk_corruption: { every: 1s..10s, at_most: minority }
    disk_wipe: { every: 1s..10s, at_most: one }
run: { chaos: 60s, calm: 10s, seeds: 0..1_000 }
expect: { always: linearizable }
