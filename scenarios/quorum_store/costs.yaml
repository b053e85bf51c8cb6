about: >
  Measures the cost of a request, with and without faults. A message takes 10 ms and a sync takes 1 ms, so every
  figure can be derived from the algorithm. A phase takes one round trip and four messages, and a write takes two
  phases and two syncs.
protocol: quorum_store
nodes: [A, B, C]
config: { anti_entropy: 1min }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 1s, retry: 200ms }
script: [{ at: 100ms, through: A, do: put x 1, expect: ok }]
matrix:
  case:
    write: { expect.measured: { latency: 41.5ms..42.5ms, messages_per_request: 8 } }
    # A quorum has the version, so there is no second phase.
    read:
      script: [{ at: 100ms, through: A, do: get x }]
      expect.measured: { latency: 19.5ms..20.5ms, messages_per_request: 4 }
    # C missed the write. Once it stores the newest version itself, a quorum has it: (42 + 21) / 2, and (7 + 4) / 2.
    read through a stale node:
      script: [{ at: 100ms, through: A, do: put x 1 }, { at: 300ms, through: C, do: get x, expect: value 1 }]
      faults: [{ cut: A -> C, at: 115ms, until: 200ms }]
      expect.measured: { latency: 31.25ms..31.75ms, messages_per_request: 5.5 }
    # The retry after 200 ms repeats only the phase that was lost.
    first phase lost:
      faults: [{ cut: "A -> B,C", at: 0s, until: 200ms }]
      expect.measured: { latency: 241.5ms..242.5ms, messages_per_request: 10 }
    second phase lost:
      faults: [{ cut: "A -> B,C", at: 115ms, until: 200ms }]
      expect.measured: { latency: 220.5ms..221.5ms, messages_per_request: 10 }
    # The coordinator has the version on its disk, and the replicas acknowledge it again without a sync.
    coordinator restarts:
      faults: [{ crash: A, at: 135ms, until: 200ms }]
      expect.measured: { latency: 219.5ms..220.5ms, messages_per_request: 12 }
    # The retry needs a round trip to the coordinator, and no message between nodes.
    reply lost:
      clients.count: 1
      script: [{ at: 100ms, by: c1, do: put x 1 }]
      faults: [{ cut: A -> c1, at: 0s, until: 200ms }]
      expect.measured: { latency: 219.5ms..220.5ms, messages_per_request: 8 }
    # One sync, and the others get the write afterwards.
    weak: { config.consistency: weak, expect.measured: { latency: 0.75ms..1.25ms, messages_per_request: 4 } }
    # A read quorum of one makes the write wait for all three nodes, including the slowest.
    read one, write all:
      config.read_quorum: 1
      network.links: { A -> C: { latency: 50ms } }
      expect.measured: { latency: 61.5ms..62.5ms, messages_per_request: 4 }
    # A quorum is enough in each phase.
    replica down: { faults: [{ crash: C, at: 0s }], expect.measured: { latency: 41.5ms..42.5ms, messages_per_request: 6 } }
measure: [latency, messages_per_request]
run: { for: 1s, seeds: 0..1 }
expect:
  always: all
