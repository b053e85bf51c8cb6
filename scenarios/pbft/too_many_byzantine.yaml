about: >
  Shows why PBFT needs n > 3f: two of four replicas are Byzantine and collude to mislead C. At the same sequence
  number, C gets a quorum for the null request and B gets one for a client's request. Both follow the protocol, yet
  they execute different requests.
protocol: pbft
nodes: [A, B, C, D]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 4, rate: 20/s, timeout: 2s }
faults:
  - { byzantine: "A,D", how: equivocate, towards: C, at: 0ms }
run: { for: 3s, seeds: 0..1_000 }
expect: { violated: [agreement] }
