about: >
  The messages and the time of misses, hits and writes, and which entry a full memory drops. Each message takes 1 ms, and
  each of the three cache nodes is a replica of each key.
protocol: cache
nodes: [database, A, B, C]
config: { ttl: 1s }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: get x }
  - { at: 100ms, through: A, do: get x }
matrix:
  case:
    # A miss asks two other replicas and the database, and fills: 4 + 2 + 4 messages in three round trips. A hit only asks.
    strong: { expect.measured: { messages_per_request: 7, latency: 3.9ms..4.1ms, hit_rate: 50% } }
    # The coordinator asks itself alone, and replies before the others have heard of the row: 2 + 4 messages, and none.
    eventual: { config.level: eventual, expect.measured: { messages_per_request: 3, latency: 0.9ms..1.1ms, hit_rate: 50% } }
    # The database, and then the other replicas.
    write:
      script: [{ at: 0s, through: A, do: put x 1 }]
      expect.measured: { messages_per_request: 6, latency: 3.9ms..4.1ms }
    # At the eventual level a write waits for the database alone, also at the node that is not the one replica.
    eventual write:
      nodes: [database, A, B]
      config: { level: eventual, replicas: 1 }
      script: [{ at: 0s, through: A, do: put x 1 }, { at: 0s, through: B, do: put x 2 }]
      expect.measured: { latency: 1.9ms..2.1ms }
    # The sweep after the time to live frees the memory.
    expired: { run.for: 2100ms, expect.measured: { keys: 0 } }
    # Of two entries, z replaces y, which was not used for longest. So x is hit twice, and one of three copies is dropped.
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
    # The database sends its client on, which tries the next node after 20 ms: a round trip, and a miss.
    at the database:
      script: [{ at: 0s, through: database, do: get x }]
      expect.measured: { latency: 27.9ms..28.1ms }
run: { for: 500ms, seeds: 0..10 }
expect: { always: all }
