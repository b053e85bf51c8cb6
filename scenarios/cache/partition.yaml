about: >
  At the strong level, a partitioned cache node lets requests time out instead of serving its stale copy. C is cut
  off from the database and from the other two replicas, while A and B continue to answer every request.
protocol: cache
nodes: [database, A, B, C]
config: { ttl: 10s }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 3, rate: 50/s, timeout: 1s, mix: { put: 30%, get: 70% }, until: 10s }
script:
  - { at: 1000ms, through: A, do: put k10 1, expect: ok }
  - { at: 1500ms, through: C, do: get k10, expect: value 1 }
  - { at: 3000ms, through: A, do: put k10 2, expect: ok }
  - { at: 4000ms, through: B, do: get k10, expect: value 2 }
  - { at: 4000ms, through: C, do: get k10, expect: no_reply }
  - { at: 4000ms, through: C, do: put k11 4, expect: no_reply }
  - { at: 9000ms, through: C, do: get k10, expect: value 2 }
faults:
  - partition: database,A,B | C
    at: 2s
    until: 8s
run: { for: 12s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s }
  sometimes: [hit, invalidated]
