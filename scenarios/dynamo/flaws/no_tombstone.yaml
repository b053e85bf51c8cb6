# versions_never_regress does not hold under the flaw no_tombstone: A lost writes when it
# changed its copy of x from `nothing` to `2 (2/A)`.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/lossy.yaml with nodes=[A] and
# network={latency: 1ms} and faults=~ and clients={count: 2} and script=[{at: 0s, by: c1, do: put x
# 1}, {at: 10ms, by: c1, do: delete x},{at: 20ms, by: c2, do: put x 2}] and run.for=2s and
# expect={always: [versions_never_regress]} and config.flaw=no_tombstone:
#   from 0 faults, 3 requests, 1 node, 23.0ms, 13 events
#   to   0 faults, 2 requests, 1 node, 1.00ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/no_tombstone.yaml --seed 0
about: >-
  Reproduces a known bug: a replica keeps no record of deleted keys, so a stale replica brings their
  values back. This violates the `versions_never_regress` property.
protocol: dynamo
nodes: [A]
config: { flaw: no_tombstone }
network: { latency: 1ms }
clients: { count: 2 }
script:
  - { at: 0s, through: A, do: delete x }
  - { at: 0s, by: c2, do: put x 2 }
run: { for: 3000001ns, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
