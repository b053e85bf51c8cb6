# reply does not hold under the flaw retry_resets_timeout: c1#1 was not answered: it had been
# waiting for 587500us when the run ended.
# Shrunk (stopped early) from seed 0 of scenarios/lock_service/flaws/retry_resets_timeout.yaml:
#   from 0 faults, 2 requests, 2 nodes, 2.00s, 72 events
#   to   0 faults, 2 requests, 2 nodes, 1.68s, 54 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/lock_service/flaws/retry_resets_timeout.yaml --seed 0
about: >-
  Reproduces a known bug: a retried request restarts the timeout of a waiting client. This violates
  the `reply` property.
protocol: lock_service
nodes: [S, A]
config: { flaw: retry_resets_timeout }
network: { latency: 1ms }
clients: { timeout: 2s, retry: 100ms }
script:
  - { at: 1s, through: A, do: acquire x }
  - { at: 1100ms, through: S, do: acquire x within 200ms }
run: { for: 1687500us, seeds: 0..1 }
expect: { eventually: { reply: 500ms }, violated: [reply] }
