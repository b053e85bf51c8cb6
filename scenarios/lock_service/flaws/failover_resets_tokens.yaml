# monotonic_fencing_tokens does not hold under the flaw failover_resets_tokens: the fencing token
# counter on B went back from #1 to #0.
# Shrunk (stopped early) from seed 0 of scenarios/lock_service/flaws/failover_resets_tokens.yaml:
#   from 1 fault, 1 request, 4 nodes, 2.50s, 143 events
#   to   1 fault, 1 request, 4 nodes, 2.50s, 143 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/lock_service/flaws/failover_resets_tokens.yaml --seed 0
about: >-
  Reproduces a known bug: a new leader resets the fencing token counter, so the store rejects writes
  from valid lock holders. This violates the `monotonic_fencing_tokens` property.
protocol: lock_service
nodes: [S, A, B, C]
config: { flaw: failover_resets_tokens }
network: { latency: 1ms }
script:
  - { at: 1s, through: A, do: acquire x }
faults:
  - crash: leader
    at: 1100ms
run: { for: 2500ms, seeds: 0..1 }
expect: { violated: [monotonic_fencing_tokens] }
