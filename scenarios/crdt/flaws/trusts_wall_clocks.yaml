# writes_take_effect does not hold under the flaw trusts_wall_clocks: c2#1 wrote 1 @0/B to the
# register on B, but the register kept the old value 1 @1/A.
# Shrunk from seed 0 of scenarios/crdt/slow_clock.yaml with config.flaw=trusts_wall_clocks:
#   from 1 fault, 3 requests, 2 nodes, 5.10s, 62 events
#   to   0 faults, 2 requests, 2 nodes, 201ms, 10 events
# It fails on every seed.
#   sim replay scenarios/crdt/flaws/trusts_wall_clocks.yaml --seed 0
about: >-
  Reproduces a known bug: a write on a node with a slow clock loses to the value that it was meant
  to replace. This violates the `writes_take_effect` property.
protocol: crdt
nodes:
  - A
  - name: B
    clock: { skew: -3s }
config: { flaw: trusts_wall_clocks }
network: { latency: 1ms }
script:
  - { at: 1ms, through: A, do: write 1 }
  - { at: 201ms, through: B, do: write 1 }
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [writes_take_effect] }
