about: >
  Compares twenty ways to keep data on several nodes under the same load, to help you choose a protocol. `none`
  shows the cost of each without faults. In `partition`, two nodes and four of the ten clients are cut off from the
  rest. In `crashes`, a node dies every two seconds, four in total, so a system that is available 60 % of the time
  survives two crashes.
protocol: raft
nodes: 5
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 10, rate: 100/s, timeout: 1s, mix: { put: 50%, get: 50% } }
matrix:
  system:
    raft: {}
    multi_paxos: { protocol: multi_paxos }
    primary_backup: { protocol: primary_backup }
    # Tolerating two Byzantine nodes takes seven nodes.
    pbft: { protocol: pbft, nodes: 7 }
    weak quorum_store: { protocol: quorum_store, config.consistency: weak, expect: { always: [acknowledged_writes_on_quorum] } }
    causal_memory: { protocol: causal_memory, expect: { always: all } }
    crdt: { protocol: crdt, clients.mix: { increment: 50%, count: 50% }, expect: { always: all } }
    gossip: { protocol: gossip, expect: { always: all } }
    raft with leases: { config: { reads: lease, max_clock_drift: 100ppm } }
    # These disks sync fifty times a second. Shards are independent, so one group out of four gets a quarter of the
    # requests. A single group is so overloaded that a short sweep may never read what it wrote.
    raft with slow disks: { disk.fsync: 20ms, expect.evidence: optional }
    raft with slow disks and shards: { disk.fsync: 20ms, clients.rate: 25/s }
    raft with slow disks and batches: { disk.fsync: 20ms, config: { disk: parallel, pipeline: 1 } }
    # The same disks with the full load, spread over three groups of three nodes.
    three shards with slow disks:
      protocol: regions
      nodes: 9
      disk.fsync: 20ms
      config: { regions: 3, pinned: 3 }
      expect: { always: all }
    raft on three continents:
      network.latency: 30ms..100ms
      config: { heartbeat: 200ms, election_timeout: 1s..2s }
      clients.rate: 10/s
    # Each continent has a group of three nodes for its own rows. The groups are alike, so only Europe's is loaded: its
    # clients connect to no other continent, and use a row that is pinned to Europe.
    a group on each of three continents:
      protocol: regions
      nodes:
        - { name: A, region: europe }
        - { name: B, region: america }
        - { name: C, region: asia }
        - { name: D, region: europe }
        - { name: E, region: america }
        - { name: F, region: asia }
        - { name: G, region: europe }
        - { name: H, region: america }
        - { name: I, region: asia }
      config: { pinned: 3 }
      network.regions: { europe -> america: 30ms..100ms, america -> asia: 30ms..100ms, europe -> asia: 30ms..100ms }
      network.links: { "c1,c2,c3,c4,c5,c6,c7,c8,c9,c10 -> B,C,E,F,H,I": { loss: 100% } }
      clients.keys: 1
      expect: { always: all }
    # One block per second, whereas Bitcoin finds one every ten minutes.
    nakamoto on three continents:
      protocol: nakamoto
      network.latency: 30ms..100ms
      config: { hash_power: 20%, interval: 1s, confirmations: 6 }
      clients: { count: 10, rate: 1/s, timeout: 60s, retry: 10s, keys: 1_000_000 }
      expect: { always: [mines_on_heaviest_chain, no_double_spend_in_chain] }
      run.for: 75s
    raft of 30 nodes: { nodes: 30 }
    dynamo of 300 nodes: { protocol: dynamo, nodes: 300, clients.keys: 1_000, expect: { always: all } }
    hash_ring of 1000 nodes: { protocol: hash_ring, nodes: 1_000, clients.keys: 1_000 }
    kademlia of 1000 nodes:
      protocol: kademlia
      nodes: 1_000
      config: { prefilled_buckets: true }
      clients: { count: 10, rate: 100/s, timeout: 1s, keys: 1_000, mix: { store: 50%, find: 50% } }
      expect: { always: all }
  faults:
    none: {}
    partition:
      faults:
        - partition: it,another,c1,c2,c3,c4 | rest
          when: { step: request, nth: 1, after: 500ms }
    crashes: { faults: [{ crash: B, at: 2s }, { crash: C, at: 4s }, { crash: D, at: 6s }, { crash: E, at: 8s }] }
run: { for: 10s, seeds: 0..100 }
expect:
  always: [linearizable]
