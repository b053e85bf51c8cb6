about: >
  Up to 20 clients append to the same two lists, and half of them take the lists in the opposite order. After
  its first deadlock, each worker acquires locks in a fixed order, and the locks then pass from one transaction
  to the next without a gap. Compare the throughput for the different numbers of clients.
protocol: lock_manager
nodes: [L, S, A, B, C]
network: { latency: 1ms..5ms }
disk: { fsync: 1ms }
clients: { count: 20, think: 0ms..1ms, timeout: 10s, retry: 5s, keys: 2, mix: { append: 100% } }
matrix:
  clients.count: [1, 5, 20]
run: { for: 10s, seeds: 0..300 }
expect:
  always: all
  eventually: { reply: 3s }
measure: [latency]
