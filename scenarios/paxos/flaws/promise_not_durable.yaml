# promises_kept does not hold under the flaw promise_not_durable: A promised ballot 1/B after it had
# promised the higher ballot 1/C.
# Shrunk from seed 0 of scenarios/paxos/crashes.yaml with config.flaw=promise_not_durable:
#   from 33 faults, 26 requests, 5 nodes, 1.24s, 317 events
#   to   1 fault, 0 requests, 3 nodes, 220ms, 14 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/promise_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: promises are not written to disk, so an acceptor may break its promise
  after a restart. This violates the `promises_kept` property.
protocol: paxos
nodes:
  - A
  - name: B
    config: { roles: [proposer] }
  - C
config: { flaw: promise_not_durable, timeout: 200ms, back_off: 50ms, learner_timeout: 120ms }
network: { latency: 50ms }
faults:
  - crash: A
    at: 200ms
    until: 220ms
run: { for: 230ms, seeds: 0..1 }
expect: { violated: [promises_kept] }
