# logs_match_to_high_watermark does not hold under the flaw no_leader_epoch_check: B and C committed
# different records at offset 0.
# Shrunk (stopped early) from seed 0 of scenarios/replicated_log/fast_failover.yaml with
# config.flaw=no_leader_epoch_check:
#   from 3 faults, 4 requests, 4 nodes, 3.01s, 379 events
#   to   3 faults, 2 requests, 4 nodes, 454ms, 82 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/no_leader_epoch_check.yaml --seed 0
about: >-
  Reproduces a known bug: a follower keeps records from an epoch that is not in the leader's log, so
  the two logs diverge (KIP-279). This violates the `logs_match_to_high_watermark` property.
protocol: replicated_log
nodes: [K, A, B, C]
config: { flaw: no_leader_epoch_check }
network: { latency: 1ms }
script:
  - { at: 1ms, through: A, do: produce 1 }
  - { at: 202ms, through: B, do: produce 1 }
faults:
  - partition: B | A,C
    at: 0s
    until: 400ms
  - crash: A
    at: 4ms
  - crash: B
    at: 250ms
    until: 400ms
run: { for: 454000001ns, seeds: 0..1 }
expect: { violated: [logs_match_to_high_watermark] }
