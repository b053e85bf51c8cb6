about: >
  A new leader does not yet know how many records are committed (KAFKA-7128). B receives nothing and leaves the
  in-sync replicas, so A can commit a record without it. A crashes immediately, and C becomes leader with a high
  watermark that does not cover the record yet. B has reached that high watermark, but must not count as in sync,
  because it would become leader when C crashes too.
protocol: replicated_log
nodes: [K, A, B, C, D]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
script:
  - { at: 1000ms, through: A, do: produce 1, expect: value offset 0 }
  - { at: 6000ms, through: B, do: consume, expect: value 1 at 0 }
faults:
  - { cut: "A,C -> B", at: 500ms, until: 5s }
  - crash: A
    when: { reached: follower_left, times: 1, after: 15ms, until: 5s }
    lasting: 3s
  - { crash: C, at: 2s, until: 5s }
run: { for: 8s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { stable_leader: 1s, same_log: 2s, all_in_sync: 1s }
  sometimes: [follower_left, follower_joined]
