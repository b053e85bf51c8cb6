# promises_kept does not hold under the flaw accept_does_not_raise_promise: C promised ballot 1/A
# after it had promised the higher ballot 2/A.
# Shrunk from seed 7 of scenarios/paxos/lost_proposals.yaml with
# config.flaw=accept_does_not_raise_promise:
#   from 1 fault, 24 requests, 3 nodes, 2.35s, 785 events
#   to   0 faults, 1 request, 3 nodes, 3 decisions, 80.0ms, 20 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/accept_does_not_raise_promise.yaml --seed 0
about: >-
  Reproduces a known bug: accepting a ballot does not count as promising it, so an acceptor may
  later accept a lower one. This violates the `promises_kept` property.
protocol: paxos
nodes: [A, B, C]
config: { flaw: accept_does_not_raise_promise, timeout: 50ms, back_off: 50ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: propose 1 }
schedule:
  - message: A -> C Prepare#1
    delay: 80ms
  - message: B -> A Promise#1
    delay: 50ms
  - message: A -> C Prepare#2
    delay: 50ms
run: { for: 81ms, seeds: 0..1 }
expect: { violated: [promises_kept] }
