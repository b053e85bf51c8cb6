# one_version_per_write does not hold under the flaw retry_not_deduplicated: c1#1 wrote x twice, as
# versions 1/A and 2/A.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/lossy.yaml with nodes=[A] and
# network={latency: 1ms} and faults=~ and clients={count: 1, retry: 100ms} and script=[{at: 0s, by:
# c1, do: put x 1}] and schedule=[{message: A -> c1 reply#1, drop: true}] and run.for=1s and
# expect={always: [one_version_per_write]} and config.flaw=retry_not_deduplicated:
#   from 0 faults, 1 request, 1 node, 1 decision, 103ms, 9 events
#   to   0 faults, 1 request, 1 node, 1 decision, 101ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a retried write is executed again, and restores a value that had been
  overwritten. This violates the `one_version_per_write` property.
protocol: dynamo
nodes: [A]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: put x 1 }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 101000001ns, seeds: 0..1 }
expect: { violated: [one_version_per_write] }
