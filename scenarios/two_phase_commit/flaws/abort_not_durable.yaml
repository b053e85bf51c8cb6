# reply_matches_outcome does not hold under the flaw abort_not_durable: c1#1 was reported to its
# client as committed, but was actually aborted.
# Shrunk (stopped early) from seed 16 of scenarios/two_phase_commit/crash_after_send.yaml with
# config.flaw=abort_not_durable:
#   from 2 faults, 34 requests, 4 nodes, 1.95s, 947 events
#   to   3 faults, 1 request, 3 nodes, 190ms, 22 events
# It fails on every seed.
#   sim replay scenarios/two_phase_commit/flaws/abort_not_durable.yaml --seed 1
about: >-
  Reproduces a known bug: the coordinator does not log aborts, so a retried request can restart an
  aborted transaction. This violates the `reply_matches_outcome` property.
protocol: two_phase_commit
nodes: [A, B, C]
config: { flaw: abort_not_durable }
network: { latency: 40ms }
clients: { count: 1, retry: 50ms }
script:
  - { at: 0s, by: c1, do: transaction C }
faults:
  - crash: A
    at: 48614351ns
    until: 50614351ns
  - crash: C
    at: 111351552ns
    until: 150357574ns
  - crash: A
    at: 128444286ns
    until: 140947768ns
run: { for: 190357575ns, seeds: 1..2 }
expect: { violated: [reply_matches_outcome] }
