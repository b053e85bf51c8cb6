# reply_matches_state does not hold under the flaw grants_before_commit: B replied `#1 held 1` to
# request c1#1 (`acquire x`), but according to the lock table, it should have sent no reply.
# Shrunk from seed 0 of scenarios/lock_service/partition.yaml with config.flaw=grants_before_commit:
#   from 2 faults, 12 requests, 4 nodes, 199ms, 151 events
#   to   0 faults, 1 request, 3 nodes, 1 decision, 123ms, 15 events
# It fails on every seed.
#   sim replay scenarios/lock_service/flaws/grants_before_commit.yaml --seed 0
about: >-
  Reproduces a known bug: a leader grants a lock before the grant is replicated to a majority of the
  managers. This violates the `reply_matches_state` property.
protocol: lock_service
nodes: [A, B, C]
config: { flaw: grants_before_commit }
network: { latency: 1ms }
script:
  - { at: 100ms, through: A, do: update x }
schedule:
  - choice: B Election#1
    is: 100ms
run: { for: 250ms, seeds: 0..1 }
expect: { violated: [reply_matches_state] }
