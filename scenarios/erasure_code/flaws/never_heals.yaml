# healed does not hold under the flaw never_heals: not satisfied within 2s of the last fault: A
# stores {x: 1/A}; B stores {x: 1/A}; C stores {}.
# Shrunk (stopped early) from seed 0 of scenarios/erasure_code/flaws/never_heals.yaml:
#   from 1 fault, 1 request, 3 nodes, 2.05s, 40 events
#   to   1 fault, 1 request, 3 nodes, 2.04s, 40 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/erasure_code/flaws/never_heals.yaml --seed 0
about: >-
  Reproduces a known bug: lost shards are never rebuilt, so eventually too few are left. This
  violates the `healed` property.
protocol: erasure_code
nodes: [A, B, C]
config: { flaw: never_heals }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
faults:
  - crash: C
    at: 0s
    until: 40ms
run: { for: 2041000001ns, seeds: 0..1 }
expect: { eventually: { healed: 2s }, violated: [healed] }
