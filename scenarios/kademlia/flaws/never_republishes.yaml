# fully_replicated does not hold under the flaw never_republishes: not satisfied within 4s of the
# last fault: B is missing document 1.
# Shrunk from seed 0 of scenarios/kademlia/half_of_nodes_die.yaml with config.flaw=never_republishes
# and config.k=2 and nodes=[A, B, C, D] and faults=[{crash: A, at: 2s}] and clients=~ and
# script=[{at: 500ms, through: A, do: store 1}] and run.for=7s and expect.sometimes=~:
#   from 1 fault, 1 request, 4 nodes, 6.00s, 216 events
#   to   1 fault, 1 request, 3 nodes, 4.10s, 68 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/never_republishes.yaml --seed 0
about: >-
  Reproduces a known bug: documents are never republished, so they are lost when their original
  nodes die. This violates the `fully_replicated` property.
protocol: kademlia
nodes: [A, B, C]
config: { flaw: never_republishes, k: 2, republish: 1s }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: store 1 }
faults:
  - crash: A
    at: 25ms
run: { for: 4100ms, seeds: 0..1 }
expect: { eventually: { fully_replicated: 4s }, violated: [fully_replicated] }
