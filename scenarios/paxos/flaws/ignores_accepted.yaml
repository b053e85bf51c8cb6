# chosen_value_is_stable does not hold under the flaw ignores_accepted: value 1 was chosen in ballot
# 2/A, but value 2 was proposed in the higher ballot 3/B.
# Shrunk from seed 0 of scenarios/paxos/lossy.yaml with config.flaw=ignores_accepted:
#   from 0 faults, 10 requests, 7 nodes, 987ms, 197 events
#   to   0 faults, 2 requests, 2 nodes, 2 decisions, 52.0ms, 17 events
# It fails on every seed.
#   sim replay scenarios/paxos/flaws/ignores_accepted.yaml --seed 0
about: >-
  Reproduces a known bug: a proposer proposes its own value even though a different value has
  already been accepted. This violates the `chosen_value_is_stable` property.
protocol: paxos
nodes: [A, B]
config: { flaw: ignores_accepted, timeout: 50ms, back_off: 1ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: propose 1 }
  - { at: 0s, through: B, do: propose 2 }
schedule:
  - message: B -> A Prepare#1
    drop: true
  - message: A -> B Accepted#1
    drop: true
run: { for: 53ms, seeds: 0..1 }
expect: { violated: [chosen_value_is_stable] }
