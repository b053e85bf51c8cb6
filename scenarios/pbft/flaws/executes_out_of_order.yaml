# executes_in_order does not hold under the flaw executes_out_of_order: B executed sequence number 2
# when 1 was next.
# Shrunk from seed 0 of scenarios/pbft/normal.yaml with config.flaw=executes_out_of_order:
#   from 0 faults, 13 requests, 4 nodes, 480ms, 522 events
#   to   0 faults, 2 requests, 2 nodes, 1 decision, 4.00ms, 15 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/executes_out_of_order.yaml --seed 0
about: >-
  Reproduces a known bug: a replica executes a committed batch without waiting for batches with
  lower sequence numbers. This violates the `executes_in_order` property.
protocol: pbft
nodes: [A, B]
config: { flaw: executes_out_of_order }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put y 1 }
  - { at: 0s, through: B, do: put y 1 }
schedule:
  - message: A -> B Commit#1
    delay: 5ms
run: { for: 4100us, seeds: 0..1 }
expect: { violated: [executes_in_order] }
