# acknowledged_records_durable does not hold under the flaw stale_replica_stays_eligible: B became
# leader in epoch 3, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch
# 1.
# Shrunk (stopped early) from seed 0 of scenarios/kraft/eligible_leader.yaml with
# config.flaw=stale_replica_stays_eligible:
#   from 3 faults, 3 requests, 6 nodes, 8.02s, 2,349 events
#   to   3 faults, 1 request, 6 nodes, 1 decision, 1.15s, 376 events
# It fails on every seed.
#   sim replay scenarios/kraft/flaws/stale_replica_stays_eligible.yaml --seed 0
about: >-
  Reproduces a known bug: a replica that is missing committed records remains eligible for election
  as leader. This violates the `acknowledged_records_durable` property.
protocol: kraft
nodes: [K1, K2, K3, A, B, C]
config: { flaw: stale_replica_stays_eligible }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: produce 1 }
faults:
  - crash: B
    at: 0s
    until: 1s
  - crash: C
    at: 1s
  - crash: A
    at: 1s
schedule:
  - choice: K2 Quorum(Election)#1
    is: 400ms
run: { for: 2400ms, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
