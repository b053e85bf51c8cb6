about: >
  A transaction that writes takes five round trips and no messages between nodes. A read that runs into its lock is
  answered when the lock is released, without a retry.
protocol: percolator
nodes: [A, B, C]
network: { latency: 10ms }
disk: { fsync: 5ms }
clients: { count: 2, timeout: 1s, retry: 1s }
script:
  - { at: 100ms, by: c1, do: read x }
  - { at: 500ms, by: c1, do: "append x,y" }
  - { at: 540ms, by: c2, do: read y }
run: { for: 2s, seeds: 0..10 }
expect:
  always: all
  # Start, read, prewrite, end and commit take 100 ms, and the lock and the outcome take one sync each. The oracle has
  # already reserved its timestamps.
  answered_within: 114ms
  measured: { messages_per_request: 0 }
  sometimes: [read_waited]
