# committed_is_final does not hold under the flaw longest_log_wins: node eu committed `c1#1 x = 1`
# in shard 1, but another replica committed `home asia` at the same log position.
# Shrunk from seed 0 of scenarios/regions/conflicting_async_writes.yaml with
# config.flaw=longest_log_wins:
#   from 2 faults, 270 requests, 3 nodes, 6.69s, 3,079 events
#   to   2 faults, 1 request, 3 nodes, 2.58s, 227 events
# It fails on every seed.
#   sim replay scenarios/regions/flaws/longest_log_wins.yaml --seed 0
about: >-
  Reproduces a known bug: when the logs of regions differ, the longest log wins instead of the most
  recent. This violates the `committed_is_final` property.
protocol: regions
nodes:
  - name: eu
    region: eu
  - name: us
    region: us
  - name: asia
    region: asia
config: { flaw: longest_log_wins }
network: { latency: 1ms, regions: { eu -> us: 40ms, us -> asia: 50ms, eu -> asia: 100ms } }
script:
  - { at: 50ms, through: eu, do: put x 1 }
faults:
  - partition: eu | us,asia
    at: 100ms
    until: 1300ms
  - crash: asia
    at: 1300ms
run: { for: 2600ms, seeds: 0..1 }
expect: { violated: [committed_is_final] }
