about: >
  Shows how large a group can grow when every node stores every key. Each request reaches all nodes, so its cost grows
  linearly with their number, or quadratically for Byzantine agreement. With hundreds of nodes, Raft's elections end
  in split votes.
protocol: raft
nodes: 5
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 10, rate: 20/s, timeout: 1s, mix: { put: 50%, get: 50% } }
matrix:
  group:
    raft of 5: { nodes: 5 }
    raft of 30: { nodes: 30 }
    raft of 100: { nodes: 100 }
    # This group may never elect a leader, which is what the row shows.
    raft of 300: { nodes: 300, expect.evidence: optional }
    raft of 300 with longer timeouts: { nodes: 300, config.election_timeout: 150ms..3s }
    pbft of 4: { protocol: pbft, nodes: 4 }
    pbft of 31: { protocol: pbft, nodes: 31 }
    gossip of 5: { protocol: gossip, nodes: 5, expect: { always: all } }
    gossip of 300: { protocol: gossip, nodes: 300, expect: { always: all } }
run: { for: 5s, seeds: 0..100 }
expect:
  always: [linearizable]
