about: >
  Compares five levels of agreement under the same load, network and partition. The partition cuts off one node and a
  third of the clients. The results show the cost of each level, how stale its replies are, and the share of requests
  that get a reply.
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
# A client that gets no reply gives up before its next request is due.
clients: { count: 9, rate: 30/s, timeout: 250ms, retry: 100ms, mix: { put: 50%, get: 50% } }
faults:
  - { partition: 'A,B,c1,c2,c4,c5,c7,c8 | C,c3,c6,c9', at: 5s, until: 10s }
matrix:
  level:
    # Each node has its own store and never contacts the others.
    local:
      protocol: write_ahead_log
      expect: { violated: [linearizable] }
      expect.measured: { messages_per_request: 0, latency: 11ms..14ms, answered: 99%..100% }
    eventual:
      protocol: quorum_store
      config.consistency: weak
      expect: { violated: [linearizable] }
      expect.measured: { messages_per_request: 2..4, latency: 11ms..14ms, answered: 99%..100% }
    causal:
      protocol: causal_store
      expect: { always: all }
      expect.measured: { messages_per_request: 1..3, latency: 11ms..14ms, answered: 99%..100% }
    consensus:
      protocol: raft
      expect.measured: { messages_per_request: 6..10, latency: 24ms..33ms, answered: 84%..92% }
    # One of its nodes may be Byzantine.
    Byzantine:
      protocol: pbft
      nodes: [A, B, C, D]
      faults: [{ partition: 'A,B,D,c1,c2,c4,c5,c7,c8 | C,c3,c6,c9', at: 5s, until: 10s }]
      expect.measured: { messages_per_request: 24..31, latency: 33ms..40ms, answered: 84%..92% }
run: { for: 15s, seeds: 0..100 }
measure: [messages_per_request, latency, staleness, answered]
expect:
  always: [linearizable]
