# at_most_once_writes does not hold under the flaw retry_not_deduplicated: A executed write c1#1 a
# second time.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/lossy.yaml with
# config.flaw=retry_not_deduplicated and network={latency: 1ms} and clients={count: 1, retry: 100ms}
# and script=[{at: 0s, by: c1, do: put x 1}] and schedule=[{message: A -> c1 reply#1, drop: true}]
# and run.for=1s and expect={always: [at_most_once_writes]}:
#   from 0 faults, 1 request, 4 nodes, 1 decision, 103ms, 20 events
#   to   0 faults, 1 request, 1 node, 1 decision, 101ms, 5 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a retried write is executed again, and restores a value that had been
  overwritten. This violates the `at_most_once_writes` property.
protocol: causal_memory
nodes: [A]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: put x 1 }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 103000001ns, seeds: 0..1 }
expect: { violated: [at_most_once_writes] }
