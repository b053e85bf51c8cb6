about: >
  The process is killed during a checkpoint, and the power fails while the next process recovers. That process finds a
  snapshot whose rename is only in the page cache, so it must sync the rename before it removes the log.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 1 }
network: { latency: 1ms }
disk: { fsync: 10ms, lose_unsynced: 50% }
script:
  - { at: 100ms, through: A, do: put x 1, expect: ok }
  - { at: 500ms, through: A, do: get x, expect: value 1 }
faults:
  # The entry is durable at 110 ms, and the snapshot's contents at 120 ms. Its rename would be at 130 ms.
  - { kill: A, at: 125ms, until: 200ms }
  - { crash: A, at: 205ms, until: 300ms }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [covered_segment_found]
