# one_value_per_round does not hold under the flaw duplicates_counted: in round 1, A voted for 1,
# but D voted for 0.
# Shrunk from seed 57 of scenarios/ben_or/first_phase_majority.yaml with
# config.flaw=duplicates_counted:
#   from 0 faults, 5 requests, 5 nodes, 11.1ms, 28 events
#   to   0 faults, 2 requests, 5 nodes, 7 decisions, 5.00ms, 26 events
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/duplicates_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a duplicated message is counted twice, as if two nodes had sent it. This
  violates the `one_value_per_round` property.
protocol: ben_or
nodes: [A, B, C, D, E]
config: { flaw: duplicates_counted }
network: { latency: 1ms }
script:
  - { at: 0ms, through: B, do: propose 1 }
  - { at: 0ms, through: E, do: propose 0 }
schedule:
  - message: B -> A Report#1
    delay: 4ms
    copy: 5ms
  - message: B -> C Report#1
    delay: 20ms
  - message: B -> D Report#1
    delay: 20ms
  - message: E -> A Report#1
    delay: 10ms
  - message: E -> D Report#1
    delay: 5ms
  - message: C -> A Report#1
    delay: 10ms
  - message: C -> D Report#1
    delay: 4ms
run: { for: 5100us, seeds: 0..1 }
expect: { violated: [one_value_per_round] }
