about: >
  Measures the cost of a transaction with two participants, with and without faults. A message takes 10 ms and a sync
  takes 1 ms, so every figure can be derived from the algorithm.
protocol: two_phase_commit
nodes: [A, B, C]
config: { vote_timeout: 200ms, retry: 300ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 2s, retry: 2s }
script: [{ at: 100ms, through: A, do: "transaction B,C" }]
matrix:
  case:
    # One round trip, plus syncs for the vote and the decision. Each participant costs a prepare, a vote, a decision
    # and an acknowledgement.
    commit: { expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 8 } }
    # An abort is not acknowledged.
    abort: { config.abort_chance: 100%, expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 6 } }
    # The timeout and a sync. One vote is missing.
    participant down: { faults: [{ crash: C, at: 0s }], expect.measured: { latency: 200.5ms..201.5ms, messages_per_request: 5 } }
    # The commit is resent to C twice, and acknowledged each time.
    two acknowledgements lost:
      faults: [{ cut: C -> A, at: 125ms, until: 500ms }]
      expect.measured: { messages_per_request: 12 }
    # C asks as soon as it is back, and gets the decision before the coordinator resends it.
    restart in doubt:
      nodes: [{ name: A, config: { retry: 1s } }, B, C]
      faults: [{ crash: C, at: 115ms, until: 200ms }]
      expect.measured: { messages_per_request: 10, blocked_in_doubt: 0% }
    # A participant that has committed ignores the duplicate.
    late copy of Prepare:
      faults: [{ copy: 1s, when: { message: Prepare } }]
      expect.measured: { messages_per_request: 8, duplicate_request: 100% }
    # A participant that voted no reads that vote from its disk and repeats it.
    the same after an abort and a restart:
      config.abort_chance: 100%
      faults: [{ copy: 1s, when: { message: Prepare } }, { crash: "B,C", at: 500ms, until: 600ms }]
      expect.measured: { messages_per_request: 8, duplicate_request: 100% }
    # The end of the second transaction was not synced, so its commit is repeated: (8 + 8 + 4) / 2.
    power cut after two commits:
      script: [{ at: 100ms, through: A, do: "transaction B,C" }, { at: 200ms, through: A, do: "transaction B,C" }]
      faults: [{ crash: "A,B,C", at: 500ms, until: 600ms }]
      expect.measured: { messages_per_request: 10, restarted_in_doubt: 0% }
    # The coordinator has forgotten the commit, which everyone acknowledged. The participants ignore its two replies.
    late copy of the votes:
      faults: [{ copy: 1s, when: { message: Vote } }]
      expect.measured: { messages_per_request: 10, abort_presumed: 100% }
    # When the votes arrive again, the coordinator logs the abort that it presumes. So the retry, which B forwards,
    # does not start a transaction.
    coordinator restarts undecided:
      clients.retry: 600ms
      faults: [{ crash: A, at: 115ms, until: 200ms }]
      expect.measured: { latency: 619.5ms..620.5ms, messages_per_request: 8 }
measure: [latency, messages_per_request]
run: { for: 2s, seeds: 0..1 }
expect:
  always: all
