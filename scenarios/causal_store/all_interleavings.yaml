about: >
  Two clients write the same key concurrently and one of them deletes it, with messages arriving in every
  possible order. A node may also crash at any step.
protocol: causal_store
nodes: [A, B]
network: { latency: 1ms..100ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: B, do: put x 2 }
  - { at: 0s, through: B, do: delete x }
explore: { crashes: 1 }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always: [nothing_unseen_is_lost, overwritten_stays_away, one_value_per_dot, written_once, answered_is_kept]
