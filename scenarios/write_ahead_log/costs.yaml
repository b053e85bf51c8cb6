about: >
  Measures the latency of a write, with and without faults. The client is a 20 ms round trip away, and a sync takes 5
  ms.
protocol: write_ahead_log
nodes: [A]
network: { latency: 10ms }
disk: { fsync: 5ms }
clients: { count: 2, timeout: 1s, retry: 200ms }
script: [{ at: 100ms, by: c1, do: put x 1 }]
matrix:
  case:
    change: { expect.measured: { latency: 24.5ms..25.5ms } }
    # The second entry is appended while the first is being synced, and does not wait for a retry: at most (25 + 29) /
    # 2.
    two changes:
      script: [{ at: 100ms, by: c1, do: put x 1 }, { at: 101ms, by: c2, do: put y 2 }]
      expect.measured: { latency: 24.5ms..27.5ms }
    # The retry is answered from the session, without a sync.
    reply lost: { faults: [{ cut: A -> c1, at: 0s, until: 200ms }], expect.measured: { latency: 219.5ms..220.5ms } }
    # The entry is written and synced once more.
    sync fails:
      faults: [{ disk_fails: A, at: 105ms, until: 117ms }]
      expect.measured: { latency: 29.5ms..30.5ms, sync_failed: 100% }
measure: [latency]
run: { for: 1s, seeds: 0..1 }
expect:
  always: all
