about: >
  Shows how different faults look in monitoring. Slow disks raise the latency but lose no requests. Clients that are
  cut off lose requests while the latency stays normal. A follower that is down barely shows in either metric, and
  needs a gauge of its own.
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, rate: 10/s, timeout: 500ms, retry: 200ms, from: 1s, until: 9s, mix: { put: 50%, get: 50% } }
matrix:
  fault:
    none: { expect.measured: { answered: 99%..100%, latency: 15ms..35ms } }
    slow disks: { disk.fsync: 20ms, expect.measured: { answered: 99%..100%, latency: 50ms..100ms } }
    a client cut off:
      faults: [{ partition: "A,B,C,c1,c2 | c3", at: 2s, until: 8s }]
      expect.measured: { answered: 65%..85%, latency: 15ms..35ms }
    a follower down:
      faults: [{ crash: follower, at: 900ms }]
      expect.measured: { answered: 99%..100%, latency: 15ms..35ms }
measure: [answered, latency]
run: { for: 10s, seeds: 0..20 }
expect: { always: all }
