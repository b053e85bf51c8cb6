# no_lost_updates does not hold under the flaw last_write_wins: B lost write 1/A to k3,
# although no later write had superseded it.
# Shrunk from seed 0 of scenarios/dynamo/lossy.yaml with config.flaw=last_write_wins:
#   from 2 faults, 22 requests, 5 nodes, 853ms, 507 events
#   to   0 faults, 2 requests, 2 nodes, 1.00ms, 8 events
# It fails on every seed.
#   sim replay scenarios/dynamo/flaws/last_write_wins.yaml --seed 0
about: >-
  Reproduces a known bug: when two writes are concurrent, the one with the lower version is silently
  discarded. This violates the `no_lost_updates` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: last_write_wins }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 at all }
  - { at: 0s, through: B, do: put k3 1 at all }
run: { for: 1100us, seeds: 0..1 }
expect: { violated: [no_lost_updates] }
