# fully_replicated does not hold under the flaw no_handoff_on_join: not satisfied within 1s of the
# last fault: C is missing document 1.
# Shrunk from seed 0 of scenarios/kademlia/nodes_join.yaml with config.flaw=no_handoff_on_join and
# config.k=1 and nodes=[A, B, {name: C, start: later}] and faults=[{start: C, at: 1s}] and clients=~
# and script=[{at: 500ms, through: A, do: store 1}] and run.for=3s and expect.sometimes=~:
#   from 1 fault, 1 request, 3 nodes, 3.00s, 19 events
#   to   1 fault, 1 request, 3 nodes, 1.10s, 42 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/no_handoff_on_join.yaml --seed 0
about: >-
  Reproduces a known bug: documents are not copied to a joining node, even if it is now among the
  nodes closest to them. This violates the `fully_replicated` property.
protocol: kademlia
nodes:
  - A
  - B
  - name: C
    start: later
config: { flaw: no_handoff_on_join }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: store 1 }
faults:
  - start: C
    at: 30ms
run: { for: 1100ms, seeds: 0..1 }
expect: { eventually: { fully_replicated: 1s }, violated: [fully_replicated] }
