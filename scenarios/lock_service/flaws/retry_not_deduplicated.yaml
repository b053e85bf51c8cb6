# hold_count_correct does not hold under the flaw retry_not_deduplicated: after request c1#2
# (`release x`), the lock's hold count was 1, but should have been at most 0.
# Shrunk (stopped early) from seed 0 of scenarios/lock_service/flaws/retry_not_deduplicated.yaml:
#   from 0 faults, 2 requests, 2 nodes, 3.00s, 84 events
#   to   0 faults, 2 requests, 2 nodes, 2.10s, 60 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/lock_service/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a retried request acquires the lock a second time, so a single release
  does not free it. This violates the `hold_count_correct` property.
protocol: lock_service
nodes: [S, A]
config: { flaw: retry_not_deduplicated }
network: { latency: 50ms }
clients: { timeout: 1s, retry: 60ms }
script:
  - { at: 1s, through: S, do: acquire x }
  - { at: 2s, through: S, do: release x }
run: { for: 2109375us, seeds: 0..1 }
expect: { violated: [hold_count_correct] }
