# linearizable does not hold under the flaw split_drops_sessions: key k3 is not linearizable: 3
# operations conflict (times in ms):
#   c3#1  10.000..10.000      get k3    returned 1
#   c2#1  400.000..420.000    put k3 2  returned done
#   c3#3  1010.000..1010.000  get k3    returned 1
# Shrunk (stopped early) from seed 0 of scenarios/regions/retry_after_split.yaml with
# config.flaw=split_drops_sessions:
#   from 1 fault, 5 requests, 3 nodes, 4.00s, 789 events
#   to   1 fault, 5 requests, 1 node, 1.10s, 31 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/split_drops_sessions.yaml --seed 0
about: >-
  Reproduces a known bug: after a split, the new shard has no record of completed writes, so a
  retried write is executed twice. This violates the `linearizable` property.
protocol: regions
nodes: [eu]
config: { flaw: split_drops_sessions }
network: { latency: 10ms }
clients: { count: 2, timeout: 3s, retry: 1s }
script:
  - { at: 0s, by: c1, do: put k3 1 }
  - { at: 10ms, through: eu, do: get k3 }
  - { at: 10ms, through: eu, do: split k3 }
  - { at: 400ms, by: c2, do: put k3 2 }
  - { at: 1s, through: eu, do: get k3 }
faults:
  - cut: eu -> c1
    at: 0s
run: { for: 1100ms, seeds: 0..1 }
expect: { violated: [linearizable] }
