about: >
  Three keys are written, one is changed and another is deleted, and then the power fails twice, the second time
  during recovery. The store comes back unchanged: the deletion is recovered from the log, and the earlier changes
  from a snapshot.
protocol: write_ahead_log
nodes: [A]
config: { checkpoint_every: 4 }
network: { latency: 1ms }
disk: { fsync: 5ms, lose_unsynced: 50%, torn_write: 50% }
script:
  - { at: 100ms, through: A, do: put x 1, expect: value done }
  - { at: 200ms, through: A, do: put y 2, expect: value done }
  - { at: 300ms, through: A, do: put z 3, expect: value done }
  - { at: 400ms, through: A, do: cas x 1 4, expect: value done }  # a checkpoint follows
  - { at: 500ms, through: A, do: delete y, expect: value done }
  - { at: 600ms, through: A, do: cas z 1 5, expect: value differs }
  - { at: 2s, through: A, do: get x, expect: value 4 }
  - { at: 2s, through: A, do: get y, expect: value absent }
  - { at: 2s, through: A, do: get z, expect: value 3 }
faults:
  - crash: A
    at: 1s
    until: 1100ms
  - crash: A
    at: 1102ms
    until: 1200ms
run: { for: 3s, seeds: 0..1_000 }
expect:
  always: all
  sometimes: [checkpoint, entry_replayed]
