# promises_kept does not hold under the flaw accepts_against_promise: B accepted a value in ballot
# 2/A after it had promised the higher ballot 3/B.
# Shrunk from seed 0 of scenarios/paxos/lossy.yaml with config.flaw=accepts_against_promise:
#   from 0 faults, 5 requests, 7 nodes, 482ms, 96 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 350ms, 14 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/accepts_against_promise.yaml --seed 0
about: >-
  Reproduces a known bug: an acceptor accepts any ballot, regardless of its promise. This violates
  the `promises_kept` property.
protocol: paxos
nodes: [A, B]
config: { flaw: accepts_against_promise, timeout: 200ms, back_off: 40ms }
network: { latency: 50ms }
script:
  - { at: 0s, through: A, do: propose 1 }
schedule:
  - message: A -> B Accept#1
    drop: true
run: { for: 360ms, seeds: 0..1 }
expect: { violated: [promises_kept] }
