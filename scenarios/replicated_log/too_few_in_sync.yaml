about: >
  With `min_insync_replicas: 2`, a leader that is left alone acknowledges nothing, because the record would be on only
  one disk. Consumers can still read what is committed.
protocol: replicated_log
nodes: [K, A, B, C]
config: { min_insync_replicas: 2 }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 1000ms, through: A, do: produce 1, expect: ok }
  - { at: 3500ms, through: A, do: produce 3, expect: ok }
  - { at: 6000ms, through: A, do: produce 5, expect: not_ok }
  - { at: 6000ms, through: A, do: consume, expect: value 3 at 1 }
  - { at: 10s, through: A, do: produce 6, expect: value offset 2 }
faults:
  - partition: K,A,B | C
    at: 2s
    until: 8s
  - crash: B
    at: 5s
    until: 8s
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, all_in_sync: 2s }
  sometimes: [too_few_in_sync]
