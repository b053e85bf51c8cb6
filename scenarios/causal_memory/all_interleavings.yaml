about: >
  A question is written at A, answered at B and read at C, with messages arriving in every possible order.
protocol: causal_memory
nodes: [A, B, C]
network: { latency: 1ms..100ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: B, do: get x }
  - { at: 0s, through: B, do: put y 2 }
  - { at: 0s, through: C, do: get y }
  - { at: 0s, through: C, do: get x }
explore: { crashes: 0 }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: [causes_first, nothing_unseen_is_lost, seen_is_replaced, one_write_per_dot, written_once, answered_is_kept]
