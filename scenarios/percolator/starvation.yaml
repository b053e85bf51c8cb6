about: >
  Eight clients append to two keys on slow disks, with no faults. Conflicts are not resolved fairly, so some
  transactions keep losing them until their clients give up.
protocol: percolator
nodes: [A, B]
network: { latency: 1ms..10ms }
disk: { fsync: 20ms }
clients: { count: 8, think: 5ms, timeout: 2s, retry: 200ms, keys: 2, mix: { append: 100% } }
run: { for: 10s, seeds: 0..100 }
expect:
  eventually: { reply: 2s }
  violated: [reply]
