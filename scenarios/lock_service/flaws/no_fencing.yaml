# stale_tokens_rejected does not hold under the flaw no_fencing: c2#2 wrote x with token #1, after
# another lock holder had used token #2.
# Shrunk (stopped early) from seed 0 of scenarios/lock_service/flaws/no_fencing.yaml:
#   from 0 faults, 4 requests, 2 nodes, 1.40s, 48 events
#   to   0 faults, 4 requests, 2 nodes, 1.40s, 48 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/lock_service/flaws/no_fencing.yaml --seed 0
about: >-
  Reproduces a known bug: the store ignores fencing tokens, so it accepts writes from a client whose
  lease has expired. This violates the `stale_tokens_rejected` property.
protocol: lock_service
nodes: [S, A]
config: { flaw: no_fencing, lease: 100ms }
network: { latency: 1ms }
script:
  - { at: 1s, through: A, do: acquire x }
  - { at: 1200ms, through: S, do: acquire x }
  - { at: 1300ms, through: S, do: write x }
  - { at: 1400ms, through: A, do: write x }
run: { for: 1401000001ns, seeds: 0..1 }
expect: { violated: [stale_tokens_rejected] }
