# committed_is_final does not hold under the flaw accepts_stale_epoch: node eu committed `home eu`
# in shard 1, but another replica committed `home asia` at the same log position.
# Shrunk from seed 301 of scenarios/regions/swarm.yaml with config.flaw=accepts_stale_epoch:
#   from 7 faults, 22 requests, 5 nodes, 1.21s, 600 events
#   to   1 fault, 0 requests, 3 nodes, 1 decision, 402ms, 50 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/accepts_stale_epoch.yaml --seed 0
about: >-
  Reproduces a known bug: a replica accepts writes from an older epoch. This violates the
  `committed_is_final` property.
protocol: regions
nodes: [eu, us, asia]
config: { lease: 300ms, flaw: accepts_stale_epoch }
network: { latency: 1ms }
faults:
  - partition: eu | us,asia
    at: 0s
    until: 400ms
schedule:
  - message: asia -> eu Update#6
    delay: 20ms
run: { for: 410ms, seeds: 0..1 }
expect: { violated: [committed_is_final] }
