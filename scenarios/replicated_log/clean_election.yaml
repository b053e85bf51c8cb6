about: >
  With the default of clean leader election, the partition waits for its last in-sync replica and loses nothing. Only
  A has the second record. While it is down, no other replica may become leader, and no request is answered. Compare
  the scenario `unclean_election`.
protocol: replicated_log
nodes: [K, A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
script:
  - { at: 1s, through: A, do: produce 1, expect: value offset 0 }
  - { at: 4s, through: A, do: produce 2, expect: value offset 1 }
  - { at: 6500ms, through: B, do: produce 3, expect: not_ok }
  - { at: 10s, through: A, do: consume 1, expect: value 2 at 1 }
faults:
  - { partition: "K,A | B,C", at: 2s, until: 5s }
  - { crash: A, at: 5s, until: 8s }
run: { for: 11s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s, stable_leader: 1s, all_in_sync: 1s }
  sometimes: [no_in_sync_replica]
