about: >
  Sharding raises the throughput of consensus. With disks that sync fifty times a second, one group of three nodes
  stores 46 writes a second, while three groups, each with one shard of the keys, store 141.
protocol: regions
nodes: 9
config: { pinned: 3, regions: 3 }
network: { latency: 1ms..10ms }
disk: { fsync: 20ms }
clients: { count: 60, think: 1ms, timeout: 10s, retry: 5s, keys: 300, mix: { put: 100% } }
matrix:
  groups:
    one: { config: { regions: 1, pinned: 1 }, nodes: 3, expect.measured: { latency: 1.1s..1.4s } }
    three: { expect.measured: { latency: 380ms..480ms } }
measure: [latency]
run: { for: 10s, seeds: 0..20 }
expect: { always: all }
