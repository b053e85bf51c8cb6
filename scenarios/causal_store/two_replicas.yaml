about: >
  Two replicas send each other only the copies that differ, and keep them. Each message takes 1 ms. Unless a case says otherwise, a
  node compares only when it starts, so no later comparison makes up for a mistake.
protocol: causal_store
nodes: [A, B]
config: { anti_entropy: 1h }
network: { latency: 1ms }
clients: { retry: 100ms }
script:
  - { at: 10ms, through: A, do: put x 1 }
  - { at: 10ms, through: B, do: put x 2 }
faults: [{ partition: A | B, at: 5ms, until: 20ms }, { crash: B, at: 30ms, until: 40ms }]
matrix:
  case:
    # B restarts and compares: four parts follow its root, then its copy and the merged one. Each node sends four roots, all
    # but the first of A in place of one copy: 2 copies for 7, and (2 × 100 + 12 × 16) / 700 in bytes. B receives its own
    # value again, and each node a new one, but none that was overwritten.
    concurrent writes:
      config.anti_entropy: 300ms
      expect.measured: { copies_sent: 28%..29%, bytes_sent: 55.9%..56.1%, overwritten_again: 0% }
    # Both have x, and B lacks k5, which is in the same quarter of the tree. So the comparison goes one level further down,
    # and x is not sent. The eight roots stand for 0 + 1 + 6 × 2 copies: 1 copy for 13, and with twice four parts
    # (100 + 16 × 16) / 1,300 in bytes.
    one key against two:
      config.anti_entropy: 300ms
      script: [{ at: 2ms, through: A, do: put x 1 }, { at: 10ms, through: A, do: put k5 2 }]
      expect.measured: { copies_sent: 7%..8%, bytes_sent: 27%..28% }
    # A copy from another node is synced: B has it after a crash, with no help from A.
    copy after a crash:
      script: [{ at: 10ms, through: A, do: put x 1 }, { at: 50ms, through: B, do: get x, expect: value 1 }]
      faults: [{ partition: A | B, at: 20ms, until: 100ms }, { crash: B, at: 30ms, until: 40ms }]
    # B missed the first write, and the retry of a read moves the client to B. The client had seen 1, so the copy that B
    # makes of its second write covers the first, and A drops that value.
    overwritten elsewhere:
      clients.count: 1
      script:
        - { at: 10ms, by: c1, do: put x 1 }
        - { at: 50ms, by: c1, do: get y }
        - { at: 200ms, by: c1, do: put x 2 }
        - { at: 300ms, through: A, do: get x, expect: value 2 }
      faults: [{ drop: true, when: { message: Copies, until: 20ms } }, { cut: c1 -> A, at: 40ms, until: 100ms }]
run: { for: 1s, seeds: 0..1 }
expect:
  always: all
  eventually: { same_copies: 500ms }
