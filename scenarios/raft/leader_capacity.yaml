about: >
  The leader limits throughput, because it handles five messages per request and each takes 200 us. They are the
  request and two rounds of replies from two followers. At most 1,000 requests a second can be answered, and requests
  queue up near that rate.
protocol: raft
nodes: [A, B, C]
config: { heartbeat: 50ms, election_timeout: 150ms..300ms }
network: { latency: 1ms, processing: 200us }
clients: { count: 20, rate: 250/s, timeout: 1s }
matrix:
  clients.rate: [250/s, 500/s, 1_000/s, 2_000/s]
measure: [latency, answered]
run: { for: 5s, seeds: 0..20 }
expect:
  always: all
