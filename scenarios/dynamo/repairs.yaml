about: >
  Measures the cost of individual repairs and retries, with heartbeats and anti-entropy turned off. The replicas
  of x are A, B and D. A round trip takes 20 ms and a disk sync 1 ms. Distributing the first ring costs eight
  messages, and a request costs two for each other node that it contacts.
protocol: dynamo
nodes: [A, B, C, D, E]
config: { interval: 1h, timeout: 100ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 300ms }
script:
  - { at: 200ms, through: A, do: put x 1 at one, expect: ok }
matrix:
  case:
    a write at one: { expect.measured: { latency: 1ms..2ms, messages_per_request: 12, still_open: 0% } }
    # B misses the write, which goes to a fallback node. B repairs its own copy when it reads, without an extra
    # round trip.
    the reader is behind:
      faults: &b_misses [{ partition: B | A, at: 100ms, until: 400ms }]
      script:
        - { at: 200ms, through: A, do: put x 1, expect: ok }
        - { at: 600ms, through: B, do: get x, expect: value 1 }
        - { at: 700ms, through: B, do: get x at one, expect: value 1 }
      expect.measured: { latency: 14ms..15ms, messages_per_request: 5.6..5.7, still_open: 0% }
    # The read replies after a second round trip, once B has been repaired.
    another replica is behind:
      faults: *b_misses
      script:
        - { at: 200ms, through: A, do: put x 1, expect: ok }
        - { at: 600ms, through: A, do: get x at all, expect: value 1 }
      expect.measured: { latency: 31ms..33ms, messages_per_request: 9.5, still_open: 0% }
    # A read never uses a fallback node, either after its reply or while it waits. A queries B three times.
    reads while a replica is cut off:
      faults: *b_misses
      script:
        - { at: 110ms, through: A, do: get x, expect: ok }
        - { at: 250ms, through: A, do: get x at all, expect: ok }
      expect.measured: { latency: 119ms..121ms, hinted_handoff: 0%, messages_per_request: 8.5, still_open: 0% }
    # The retry gets the reply that A has stored, with no messages between nodes.
    the reply is lost:
      clients.count: 1
      faults: [{ cut: A -> c1, at: 0s, until: 400ms }]
      script: [{ at: 200ms, by: c1, do: put x 1 }]
      expect.measured: { latency: 320ms..321ms, messages_per_request: 12 }
    # A finds both writes on its disk, and the retries resume them: at `one` without any messages, and at
    # `quorum` with one round trip.
    the coordinator restarts:
      clients.count: 6
      faults: [{ partition: "A | B,C,D,E", at: 100ms, until: 400ms }, { cut: A -> c1, at: 0s, until: 400ms }, { crash: A, at: 250ms, until: 300ms }]
      script:
        - { at: 200ms, by: c1, do: put x 1 at one }
        - { at: 200ms, by: c6, do: put x 2 }
      expect.measured: { latency: 330ms..332ms, answered: 100%, still_open: 0% }
run: { for: 2s, seeds: 0..5 }
expect: { always: all }
