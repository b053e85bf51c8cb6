# reply_matches_state does not hold under the flaw read_omits_first_element: A replied with an empty
# result to request c1#2 (`members`), but the replica's state is `z(1/A); of ..1/A`.
# Shrunk from seed 12 of scenarios/crdt/swarm.yaml with config.flaw=read_omits_first_element:
#   from 23 faults, 7 requests, 5 nodes, 225ms, 42 events
#   to   0 faults, 2 requests, 1 node, 0ns, 6 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/read_omits_first_element.yaml --seed 0
about: >-
  Reproduces a known bug: listing the members of a set omits the first element. This violates the
  `reply_matches_state` property.
protocol: crdt
nodes: [A]
config: { flaw: read_omits_first_element }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: add z }
  - { at: 0s, through: A, do: members }
run: { for: 2ns, seeds: 0..1 }
expect: { violated: [reply_matches_state] }
