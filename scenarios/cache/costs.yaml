about: >
  Measures the messages and latency of cache misses, hits and writes, and checks which entry a full cache
  evicts. Each message takes 1 ms, and all three cache nodes are replicas of every key.
protocol: cache
nodes: [database, A, B, C]
config: { ttl: 1s }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: get x }
  - { at: 100ms, through: A, do: get x }
matrix:
  case:
    # A miss queries the two other replicas and the database, then fills the replicas: 4 + 2 + 4 messages in
    # three round trips. A hit only queries the replicas.
    strong: { expect.measured: { messages_per_request: 7, latency: 3.9ms..4.1ms, hit_rate: 50% } }
    # The coordinator checks only its own copy, and replies before the others have the row: 2 + 4 messages for
    # the miss, and none for the hit.
    eventual: { config.consistency: eventual, expect.measured: { messages_per_request: 3, latency: 0.9ms..1.1ms, hit_rate: 50% } }
    # A write goes to the database first, and then to the other replicas.
    write:
      script: [{ at: 0s, through: A, do: put x 1 }]
      expect.measured: { messages_per_request: 6, latency: 3.9ms..4.1ms }
    # At the eventual level, a write waits only for the database, even when the coordinator is not the key's
    # replica.
    eventual write:
      nodes: [database, A, B]
      config: { consistency: eventual, replicas: 1 }
      script: [{ at: 0s, through: A, do: put x 1 }, { at: 0s, through: B, do: put x 2 }]
      expect.measured: { latency: 1.9ms..2.1ms }
    # A periodic clean-up frees the memory after the TTL has expired.
    expired: { run.for: 2100ms, expect.measured: { keys: 0 } }
    # The cache holds two entries, and z evicts y, the least recently used. So x is a hit twice, and one of the
    # three copies is evicted.
    full:
      nodes: [database, A]
      config.capacity: 2
      script:
        - { at: 0ms, through: A, do: get x }
        - { at: 10ms, through: A, do: get y }
        - { at: 20ms, through: A, do: get x }
        - { at: 30ms, through: A, do: get z }
        - { at: 40ms, through: A, do: get x }
      expect.measured: { hit_rate: 40%, evictions: 33%..34%, memory: 100% }
    # The database redirects the client, which tries the next node after 20 ms. That adds up to a round trip,
    # the wait and a miss.
    at the database:
      script: [{ at: 0s, through: database, do: get x }]
      expect.measured: { latency: 27.9ms..28.1ms }
run: { for: 500ms, seeds: 0..10 }
expect: { always: all }
