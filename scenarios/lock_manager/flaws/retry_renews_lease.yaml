# reply does not hold under the flaw retry_renews_lease: c1#1 read k13,k9 was not answered (outcome:
# unknown).
# Shrunk from seed 0 of scenarios/lock_manager/worker_cannot_receive.yaml with
# config.flaw=retry_renews_lease:
#   from 1 fault, 67 requests, 5 nodes, 12.3s, 7,964 events
#   to   1 fault, 1 request, 4 nodes, 2 decisions, 6.00s, 72 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/retry_renews_lease.yaml --seed 0
about: >-
  Reproduces a known bug: a retried request renews the lease, so a worker that can send but not
  receive keeps its locks forever. This violates the `reply` property.
protocol: lock_manager
nodes: [A, B, C, D]
config: { flaw: retry_renews_lease }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 5s, by: c1, do: 'read k13,k9' }
faults:
  - cut: A,B,C -> D
    at: 0s
schedule:
  - choice: A#1
    is: 1
  - choice: A#4
    is: 0
run: { for: 6100ms, seeds: 0..1 }
expect: { eventually: { reply: 5s }, violated: [reply] }
