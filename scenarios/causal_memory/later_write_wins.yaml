about: >
  Under last-writer-wins, an acknowledged write is silently lost. A and B both write x during a partition, B
  200 ms after A. Once the partition heals, both read the later value, although the client of the earlier write
  was told that it had been stored.
protocol: causal_memory
nodes: [A, B]
config: { resolve: last_writer }
network: { latency: 1ms..10ms }
disk: { fsync: 1ms }
script:
  - { at: 1000ms, through: A, do: put x 5, expect: ok }
  - { at: 1200ms, through: B, do: put x 9, expect: ok }
  - { at: 1500ms, through: A, do: get x, expect: value 5 }
  - { at: 4s, through: A, do: get x, expect: value 9 }
  - { at: 4s, through: B, do: get x, expect: value 9 }
faults:
  - { partition: A | B, at: 500ms, until: 2s }
run: { for: 5s, seeds: 0..1_000 }
expect: { always: all }
