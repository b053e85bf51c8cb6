# monotonic_timestamps does not hold under the flaw reuses_timestamps: c1#1 was assigned timestamp
# @1, although @1 had already been issued.
# Shrunk from seed 0 of scenarios/percolator/crashes.yaml with config.flaw=reuses_timestamps:
#   from 16 faults, 18 requests, 3 nodes, 392ms, 218 events
#   to   1 fault, 2 requests, 1 node, 2.00ms, 10 events
# It fails on every seed.
#   sim replay scenarios/percolator/flaws/reuses_timestamps.yaml --seed 0
about: >-
  Reproduces a known bug: after a crash, the oracle hands out the same timestamps again. This
  violates the `monotonic_timestamps` property.
protocol: percolator
nodes: [A]
config: { flaw: reuses_timestamps }
network: { latency: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: 'read z,k3' }
  - { at: 1ms, by: c1, do: 'read z,k3' }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2100us, seeds: 0..1 }
expect: { violated: [monotonic_timestamps] }
