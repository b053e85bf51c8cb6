# fully_replicated does not hold under the flaw no_self_lookup_on_join: not satisfied within 1s of
# the last fault: B is missing document 1.
# Shrunk from seed 0 of scenarios/kademlia/nodes_join.yaml with config.flaw=no_self_lookup_on_join
# and config.k=1 and nodes=[A, B, C, {name: D, start: later}] and faults=[{start: D, at: 1s}] and
# clients=~ and script=[{at: 500ms, through: A, do: store 5}] and run.for=3s and expect.sometimes=~:
#   from 1 fault, 1 request, 4 nodes, 3.00s, 23 events
#   to   1 fault, 1 request, 3 nodes, 1.10s, 17 events
# It fails on every seed.
#   sim replay scenarios/kademlia/flaws/no_self_lookup_on_join.yaml --seed 0
about: >-
  Reproduces a known bug: a joining node contacts its bootstrap node, but does not look up its own
  identifier. This violates the `fully_replicated` property.
protocol: kademlia
nodes:
  - A
  - B
  - name: C
    start: later
config: { flaw: no_self_lookup_on_join }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: store 1 }
faults:
  - start: C
    at: 0s
run: { for: 1100ms, seeds: 0..1 }
expect: { eventually: { fully_replicated: 1s }, violated: [fully_replicated] }
