# linearizable does not hold under the flaw retry_not_deduplicated: key x is not linearizable: 3
# operations conflict (times in ms):
#   c2#1  1.000..1.000      get x    returned 1
#   c2#2  1.000..1.000      put x 2  returned done
#   c1#2  102.000..104.000  get x    returned 1
# Shrunk (stopped early) from seed 5 of scenarios/pbft/client_retries.yaml with
# config.flaw=retry_not_deduplicated:
#   from 0 faults, 36 requests, 4 nodes, 3.00s, 2,194 events
#   to   0 faults, 4 requests, 1 node, 1 decision, 210ms, 17 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a request that its client retries is executed again, and overwrites later
  writes. This violates the `linearizable` property.
protocol: pbft
nodes: [A]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: put x 1 }
  - { at: 1ms, through: A, do: get x }
  - { at: 1ms, through: A, do: put x 2 }
  - { at: 1ms, by: c1, do: get x }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [linearizable] }
