about: >
  The messages and the time of a write, of a read at a node that is behind, and of a comparison. Each message takes 1 ms,
  and the nodes compare only at their start, so no later comparison makes up for a missing message.
protocol: causal_store
nodes: [A, B]
config: { anti_entropy: 1h }
network: { latency: 1ms }
clients: { retry: 100ms }
script:
  - { at: 10ms, through: A, do: put x 1 }
matrix:
  case:
    # Two hashes at the start, and the copy for B.
    write: { expect.measured: { messages_per_request: 3, latency: 0ms } }
    # B missed the write. The retry of the read reaches it. Root, parts, an empty leaf and the copy: (2 + 106) / 2 ms.
    behind:
      clients.count: 1
      script: [{ at: 10ms, by: c1, do: put x 1 }, { at: 50ms, by: c1, do: get x }]
      faults: [{ drop: true, when: { message: Copies, until: 20ms } }, { cut: c1 -> A, at: 40ms, until: 100ms }]
      expect.measured: { latency: 53.9ms..54.1ms, messages_per_request: 3.5 }
    # B restarts and compares. Both have the one key: root, parts, the copy of B, and both values for B.
    both ways:
      script: [{ at: 10ms, through: A, do: put x 1 }, { at: 10ms, through: B, do: put x 2 }]
      faults: [{ partition: A | B, at: 5ms, until: 20ms }, { crash: B, at: 30ms, until: 40ms }]
      expect.measured: { messages_per_request: 4 }
    # B starts empty: after root and parts, each of the four parts is an empty leaf and the copies in it. With the first
    # hash of A and its five writes, these are 16 messages.
    empty:
      nodes: [A, { name: B, start: later }]
      script:
        - { at: 10ms, through: A, do: put k3 1 }
        - { at: 10ms, through: A, do: put k4 1 }
        - { at: 10ms, through: A, do: put k5 1 }
        - { at: 10ms, through: A, do: put k6 1 }
        - { at: 10ms, through: A, do: put k7 1 }
      faults: [{ start: B, at: 400ms }]
      expect.measured: { messages_per_request: 3.2 }
run: { for: 1s, seeds: 0..10 }
expect:
  always: all
  eventually: { same_copies: 500ms }
