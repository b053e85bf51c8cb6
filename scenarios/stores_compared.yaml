about: >
  Several replicated stores under the same load and the same faults. The results show what each one costs and what its
  clients experience.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
# With slow disks, 100 requests per second are more than the systems with a leader can serve. Without `queue`, they collapse.
clients: { count: 10, rate: 100/s, queue: true, timeout: 1s, mix: { put: 50%, get: 50% } }
matrix:
  system:
    raft: {}
    multi_paxos: { protocol: multi_paxos }
    quorum_store: { protocol: quorum_store, config: {} }
    # Two of the protocols need a fourth node, which no fault touches: primary_backup needs the view service V, and
    # PBFT needs one more replica to tolerate a Byzantine one.
    primary_backup:
      protocol: primary_backup
      nodes: [V, A, B, C]
      config: { ping_interval: 50ms, timeout: 200ms }
    pbft: { protocol: pbft, nodes: [A, B, C, D], config: {} }
    # Membership is open. A reply waits for six blocks, and one block is found per second on average, so the same load
    # needs more clients. Six blocks take over 20 s in one case in ten thousand, and over 35 s in one case in three
    # billion.
    proof_of_work:
      protocol: nakamoto
      config: { hash_power: 33%, interval: 1s, confirmations: 6 }
      clients: { count: 1_000, rate: 100/s, queue: true, timeout: 60s, retry: 10s, keys: 1_000_000 }
      run.for: 75s
      expect: { always: [mines_on_heaviest_chain, no_double_spend_in_chain], eventually: { reply: 45s } }
  danger:
    none: {}
    loss: { faults: [{ link: all, loss: 10%, at: 5s, until: 25s }] }
    slow disks: { faults: [{ disk_slow: 'A,B,C', fsync: 20ms, at: 5s, until: 25s }] }
    crashes:                    # each node once, and so the leader too
      faults:
        - { crash: A, at: 5s, until: 8s }
        - { crash: B, at: 12s, until: 15s }
        - { crash: C, at: 19s, until: 22s }
    partitions:                 # each node is partitioned once
      faults:
        - { partition: 'A | B,C', at: 5s, until: 8s }
        - { partition: 'B | A,C', at: 12s, until: 15s }
        - { partition: 'C | A,B', at: 19s, until: 22s }
run: { for: 30s, seeds: 0..100 }
expect:
  always: [linearizable]
  eventually: { reply: 2s }
