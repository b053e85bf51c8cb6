# stable_leader does not hold under the flaw elects_only_in_sync: not satisfied within 1s of the
# last fault: there is no leader among the running nodes [B].
# Shrunk from seed 1 of scenarios/kraft/last_in_sync_dies.yaml with config.flaw=elects_only_in_sync:
#   from 2 faults, 49 requests, 6 nodes, 9.00s, 3,197 events
#   to   2 faults, 0 requests, 5 nodes, 1 decision, 2.10s, 411 events
# It fails on every seed.
#   sim replay scenarios/kraft/flaws/elects_only_in_sync.yaml --seed 0
about: >-
  Reproduces a known bug: the partition becomes unavailable when its last in-sync replica dies,
  although another replica has all committed records. This violates the `stable_leader` property.
protocol: kraft
nodes: [K1, K2, K3, A, B]
config: { flaw: elects_only_in_sync }
network: { latency: 1ms }
faults:
  - crash: B
    at: 0s
    until: 1s
  - crash: A
    at: 1s
schedule:
  - choice: K3 Quorum(Election)#1
    is: 400ms
run: { for: 2100ms, seeds: 0..1 }
expect: { eventually: { stable_leader: 1s }, violated: [stable_leader] }
