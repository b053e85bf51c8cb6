# causal_visibility does not hold under the flaw fifo_order_only: C made a write visible before its
# dependencies: the write was `y = 2 (1/B) after 1/A`, but C had applied only the writes [].
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/reply_after_comment.yaml with
# config.flaw=fifo_order_only:
#   from 0 faults, 3 requests, 3 nodes, 1.20s, 23 events
#   to   0 faults, 3 requests, 3 nodes, 2.00ms, 17 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/fifo_order_only.yaml --seed 5
about: >-
  Reproduces a known bug: writes are ordered only per origin node, so a write can become visible
  before its dependencies from other nodes. This violates the `causal_visibility` property.
protocol: causal_memory
nodes: [A, B, C]
config: { flaw: fifo_order_only }
network: { latency: 1ms, links: { A -> C: { latency: 1s } } }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 1ms, through: B, do: get x }
  - { at: 1ms, through: B, do: put y 2 }
run: { for: 4000001ns, seeds: 5..6 }
expect: { violated: [causal_visibility] }
