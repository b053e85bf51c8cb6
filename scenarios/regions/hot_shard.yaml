about: >
  A table starts as a single shard, so one of three nodes serves all requests. With `overload_threshold: 40%`, a node that serves
  more than 40 % of the requests splits its shards and hands them to the other nodes.
protocol: regions
nodes: [A, B, C]
config: { regions: 1 }
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 20, rate: 500/s, timeout: 3s, retry: 200ms, keys: 100, mix: { put: 20%, get: 80% } }
matrix:
  hot:
    100%: { expect.measured: { busiest_node: 100% } }
    40%: { config.overload_threshold: 40%, expect.measured: { busiest_node: 33%..45% } }
measure: [busiest_node, latency]
run: { for: 30s, seeds: 0..100 }
expect:
  always: all
  eventually: { reply: 3s, fully_replicated: 3s }
