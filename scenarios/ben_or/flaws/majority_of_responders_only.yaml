# one_value_per_round does not hold under the flaw majority_of_responders_only: in round 1, C voted
# for 1, but A voted for 0.
# Shrunk from seed 0 of scenarios/ben_or/first_phase_majority.yaml with
# config.flaw=majority_of_responders_only:
#   from 0 faults, 5 requests, 5 nodes, 6.22ms, 20 events
#   to   0 faults, 2 requests, 4 nodes, 1 decision, 2.00ms, 14 events
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/majority_of_responders_only.yaml --seed 0
about: >-
  Reproduces a known bug: a node counts a majority of the reports that it has received as a majority
  of all nodes. This violates the `one_value_per_round` property.
protocol: ben_or
nodes: [A, B, C, D]
config: { flaw: majority_of_responders_only }
network: { latency: 1ms }
script:
  - { at: 0ms, through: B, do: propose 1 }
  - { at: 0ms, through: D, do: propose 0 }
schedule:
  - message: B -> A Report#1
    delay: 4ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [one_value_per_round] }
