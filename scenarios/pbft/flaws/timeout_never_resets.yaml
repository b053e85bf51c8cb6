# view_change_timeout_resets does not hold under the flaw timeout_never_resets: after c1#1 was
# executed, C used a view-change timeout of 800ms instead of resetting it to 400ms.
# Shrunk from seed 0 of scenarios/pbft/dead_primary.yaml with config.flaw=timeout_never_resets:
#   from 1 fault, 43 requests, 4 nodes, 1.83s, 1,571 events
#   to   1 fault, 2 requests, 3 nodes, 655ms, 77 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/timeout_never_resets.yaml --seed 0
about: >-
  Reproduces a known bug: a backup doubles its timeout each time it expires, and never resets it.
  This violates the `view_change_timeout_resets` property.
protocol: pbft
nodes: [A, B, C]
config: { flaw: timeout_never_resets }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: delete k3 }
  - { at: 500ms, through: C, do: delete k3 }
faults:
  - crash: A
    at: 0s
run: { for: 660ms, seeds: 0..1 }
expect: { violated: [view_change_timeout_resets] }
