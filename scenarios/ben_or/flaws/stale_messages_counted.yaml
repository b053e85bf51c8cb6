# one_value_per_round does not hold under the flaw stale_messages_counted: in round 3, B voted for
# 1, but A voted for 0.
# Shrunk from seed 2 of scenarios/ben_or/first_phase_majority.yaml with
# config.flaw=stale_messages_counted:
#   from 0 faults, 5 requests, 5 nodes, 59.5ms, 366 events
#   to   0 faults, 2 requests, 3 nodes, 3 decisions, 2.00ms, 24 events
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/stale_messages_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a delayed message from an earlier phase is counted in the current phase.
  This violates the `one_value_per_round` property.
protocol: ben_or
nodes: [A, B, C]
config: { flaw: stale_messages_counted }
network: { latency: 1ms }
script:
  - { at: 0ms, through: B, do: propose 1 }
  - { at: 0ms, through: C, do: propose 0 }
schedule:
  - message: C -> B Report#1
    delay: 1ms
    copy: 1ms
  - message: A -> B Report#1
    delay: 1ms
    copy: 1ms
  - choice: A#1
    is: 0
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [one_value_per_round] }
