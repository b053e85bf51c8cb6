about: >
  Producers and consumers use one partition, with no faults. K is the controller, and A is the leader. A producer gets
  its reply once B and C also have the record, and consumers see it from then on.
protocol: replicated_log
nodes: [K, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 50/s, timeout: 1s, from: 1s, until: 8s, mix: { produce: 50%, consume: 50% } }
script:
  - { at: 100ms, through: A, do: produce 7, expect: value offset 0 }
  - { at: 300ms, through: B, do: produce 8, expect: value offset 1 }
  - { at: 500ms, through: C, do: consume 0, expect: value 7 at 0 }
  - { at: 500ms, through: A, do: consume, expect: value 8 at 1 }
  - { at: 500ms, through: B, do: consume 2, expect: value nothing }
run: { for: 10s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s, stable_leader: 1s, same_log: 10s, all_in_sync: 1s }
