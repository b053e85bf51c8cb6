# monotonic_fencing_tokens does not hold under the flaw grant_not_durable: c1#2 on C was granted
# lock x with fencing token #1, although token #2 had already been issued.
# Shrunk from seed 0 of scenarios/lock_manager/crashes.yaml with config.flaw=grant_not_durable:
#   from 47 faults, 66 requests, 5 nodes, 5.09s, 2,552 events
#   to   1 fault, 2 requests, 3 nodes, 12.0ms, 24 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/grant_not_durable.yaml --seed 0
about: >-
  Reproduces a known bug: grants are not durable, so the manager reuses fencing tokens after a
  crash. This violates the `monotonic_fencing_tokens` property.
protocol: lock_manager
nodes: [A, B, C]
config: { flaw: grant_not_durable }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: 'append x,y' }
  - { at: 10ms, through: B, do: 'append x,y' }
faults:
  - crash: A
    at: 5ms
    until: 10ms
run: { for: 13ms, seeds: 0..1 }
expect: { violated: [monotonic_fencing_tokens] }
