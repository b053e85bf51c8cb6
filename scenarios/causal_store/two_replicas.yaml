about: >
  Checks that two replicas exchange only the copies that differ, and store them durably. Each message takes
  1 ms. Unless a case says otherwise, anti-entropy runs only when a node starts, so a later exchange cannot hide
  a mistake.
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
    # B restarts and runs anti-entropy: its root hash is followed by four child hashes, its copy and the merged
    # copy. Each node sends four root hashes, and all but A's first one stand in for one copy. That is 2 copies
    # instead of 7, or (2 × 100 + 12 × 16) / 700 in bytes. B receives its own value again and each node receives
    # a new one, but neither receives an overwritten value.
    concurrent writes:
      config.anti_entropy: 300ms
      expect.measured: { copies_sent: 28%..29%, bytes_sent: 55.9%..56.1%, obsolete_value_received: 0% }
    # Both nodes have x, and B is missing k5, which is in the same quarter of the tree. The comparison therefore
    # goes one level deeper, and x is not sent. The eight root hashes stand in for 0 + 1 + 6 × 2 copies. That is
    # 1 copy instead of 13 or, with two sets of four child hashes, (100 + 16 × 16) / 1,300 in bytes.
    one key against two:
      config.anti_entropy: 300ms
      script: [{ at: 2ms, through: A, do: put x 1 }, { at: 10ms, through: A, do: put k5 2 }]
      expect.measured: { copies_sent: 7%..8%, bytes_sent: 27%..28% }
    # A copy received from another node is synced to disk, so B still has it after a crash without help from A.
    copy after a crash:
      script: [{ at: 10ms, through: A, do: put x 1 }, { at: 50ms, through: B, do: get x, expect: value 1 }]
      faults: [{ partition: A | B, at: 20ms, until: 100ms }, { crash: B, at: 30ms, until: 40ms }]
    # B missed the first write, and a retried read moves the client to B. The client has seen 1, so its second
    # write, made at B, supersedes the first, and A drops that value.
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
  eventually: { replicas_converge: 500ms }
