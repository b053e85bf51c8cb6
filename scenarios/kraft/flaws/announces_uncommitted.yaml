# acknowledged_records_durable does not hold under the flaw announces_uncommitted: B became leader
# in epoch 2, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch 1.
# Shrunk (stopped early) from seed 0 of scenarios/kraft/isolated_controller.yaml with
# config.flaw=announces_uncommitted:
#   from 2 faults, 46 requests, 7 nodes, 2.49s, 1,635 events
#   to   1 fault, 1 request, 6 nodes, 4 decisions, 950ms, 301 events
# It fails on every seed.
#   sim replay scenarios/kraft/flaws/announces_uncommitted.yaml --seed 0
about: >-
  Reproduces a known bug: a controller announces changes before they are committed, so an isolated
  controller can appoint a second leader. This violates the `acknowledged_records_durable` property.
protocol: kraft
nodes: [K1, K2, K3, A, B, C]
config: { flaw: announces_uncommitted }
network: { latency: 1ms }
script:
  - { at: 500ms, through: K1, do: produce 1 }
faults:
  - partition: active,B | rest
    at: 500ms
schedule:
  - choice: K1 Quorum(Election)#1
    is: 1s
  - choice: K1 Quorum(Election)#5
    is: 400ms
  - choice: K2 Quorum(Election)#1
    is: 400ms
  - choice: K3 Quorum(Election)#1
    is: 1s
run: { for: 2s, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
