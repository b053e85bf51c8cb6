about: >
  Measures the cost of a request as the cluster grows, when every node stores every key. The number of messages grows
  linearly with the number of nodes for Raft, and quadratically for PBFT. The latency stays about the same.
protocol: raft
nodes: 5
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 10, rate: 20/s, timeout: 1s, mix: { put: 50%, get: 50% } }
matrix:
  group:
    raft of 5: { nodes: 5, expect.measured: { messages_per_request: 15..21, latency: 20ms..45ms } }
    raft of 30: { nodes: 30, expect.measured: { messages_per_request: 110..150, latency: 20ms..45ms } }
    pbft of 4: { protocol: pbft, nodes: 4, expect.measured: { messages_per_request: 26..36, latency: 20ms..45ms } }
    pbft of 13: { protocol: pbft, nodes: 13, expect.measured: { messages_per_request: 350..450, latency: 20ms..45ms } }
measure: [messages_per_request, latency]
run: { for: 5s, seeds: 0..20 }
expect:
  always: [linearizable]
