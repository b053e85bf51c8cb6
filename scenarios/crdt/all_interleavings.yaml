about: >
  Two replicas update a counter and a set, with requests and messages arriving in every possible order. One of
  them may also crash at any point.
protocol: crdt
nodes: [A, B]
network: { latency: 1ms..100ms }
script:
  - { at: 0s, through: A, do: increment 5 }
  - { at: 0s, through: A, do: add x }
  - { at: 0s, through: B, do: add x }
  - { at: 0s, through: B, do: remove x }
explore: { crashes: 1, timers: { AntiEntropy: 2 } }
run: { for: 1s, seeds: 0..1_000 }
expect:
  always:
    - nothing_is_forgotten
    - one_update_per_dot
    - counted_once
    - counts_what_it_knows
    - additions_win
    - same_updates_same_state
