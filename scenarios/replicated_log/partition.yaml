about: >
  The network is partitioned into A,B | C, then B crashes as well, and then all faults heal. The load and faults are
  those of Raft's partition.yaml. The controller K is on the side of A and B. C leaves the in-sync replicas, then B
  does, and A continues alone, which a majority vote among three could not allow.
protocol: replicated_log
nodes: [K, A, B, C]
network: { latency: 1ms..10ms, loss: 0% }
disk: { fsync: 2ms }
clients: { count: 3, rate: 50/s, timeout: 1s, until: 18s, mix: { produce: 50%, consume: 50% } }
script:
  - { at: 1000ms, through: A, do: produce 1, expect: ok }
  - { at: 3500ms, through: A, do: produce 3, expect: ok }
  - { at: 3500ms, through: C, do: produce 4, expect: no_reply }
  - { at: 3500ms, through: C, do: consume, expect: no_reply }
  # With Raft, no node could acknowledge this.
  - { at: 6000ms, through: A, do: produce 5, expect: ok }
  - { at: 10s, through: C, do: produce 6, expect: ok }
faults:
  - partition: K,A,B | C
    at: 2s
    until: 8s
  - crash: B
    at: 5s
    until: 8s
run: { for: 20s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 2s, stable_leader: 2s, same_log: 12s, all_in_sync: 2s }
