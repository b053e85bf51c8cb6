about: >
  The cost of a transaction over two participants, without a fault and with one. A message takes 10 ms and a sync 1 ms, so
  each figure follows from the algorithm.
protocol: two_phase_commit
nodes: [A, B, C]
config: { vote_timeout: 200ms, retry: 300ms }
network: { latency: 10ms }
disk: { fsync: 1ms }
clients: { timeout: 2s, retry: 2s }
script: [{ at: 100ms, through: A, do: "transaction B,C" }]
matrix:
  case:
    # A round trip, the sync of the vote and that of the decision. Prepare, vote, decision and acknowledgement for each.
    commit: { expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 8 } }
    # An abort is not acknowledged.
    abort: { config.refuse: 100%, expect.measured: { latency: 21.5ms..22.5ms, messages_per_request: 6 } }
    # The timeout and a sync. One vote is missing.
    participant down: { faults: [{ crash: C, at: 0s }], expect.measured: { latency: 200.5ms..201.5ms, messages_per_request: 5 } }
    # The commit is repeated to C twice, and acknowledged each time.
    two acknowledgements lost:
      faults: [{ cut: C -> A, at: 125ms, until: 500ms }]
      expect.measured: { messages_per_request: 12 }
    # C asks as soon as it is back, and gets the decision before the coordinator repeats it.
    restart in doubt:
      nodes: [{ name: A, config: { retry: 1s } }, B, C]
      faults: [{ crash: C, at: 115ms, until: 200ms }]
      expect.measured: { messages_per_request: 10, blocked_in_doubt: 0% }
    # A participant that has committed ignores the copy.
    late copy of Prepare:
      faults: [{ copy: 1s, when: { message: Prepare } }]
      expect.measured: { messages_per_request: 8, asked_again: 100% }
    # A participant that has refused votes no again, from its disk.
    the same after an abort and a restart:
      config.refuse: 100%
      faults: [{ copy: 1s, when: { message: Prepare } }, { crash: "B,C", at: 500ms, until: 600ms }]
      expect.measured: { messages_per_request: 8, asked_again: 100% }
    # The end of the second transaction was not synced, so its commit is repeated: (8 + 8 + 4) / 2.
    power cut after two commits:
      script: [{ at: 100ms, through: A, do: "transaction B,C" }, { at: 200ms, through: A, do: "transaction B,C" }]
      faults: [{ crash: "A,B,C", at: 500ms, until: 600ms }]
      expect.measured: { messages_per_request: 10, still_in_doubt: 0% }
    # The coordinator has forgotten the commit that all have acknowledged. The participants ignore its two answers.
    late copy of the votes:
      faults: [{ copy: 1s, when: { message: Vote } }]
      expect.measured: { messages_per_request: 10, abort_presumed: 100% }
    # It logs the abort that it presumes when the votes come again. So the retry, which B sends on, begins no transaction.
    coordinator restarts undecided:
      clients.retry: 600ms
      faults: [{ crash: A, at: 115ms, until: 200ms }]
      expect.measured: { latency: 619.5ms..620.5ms, messages_per_request: 8 }
measure: [latency, messages_per_request]
run: { for: 2s, seeds: 0..1 }
expect:
  always: all
