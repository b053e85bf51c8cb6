about: >
  Participant D can still send but no longer receives anything. It never learns of a transaction, so its vote is
  missing and the coordinator aborts. Transactions that do not involve D continue.
# Fails with --set config.flaw=missing_vote_counts_as_yes.
protocol: two_phase_commit
nodes: [A, B, C, D]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, think: 100ms, timeout: 3s }
faults:
  - cut: A,B,C -> D
    at: 1s
run: { for: 4s, seeds: 0..1_000 }
expect:
  always: all
  eventually: { reply: 1s }
  sometimes: [vote_missing]
