# serializable does not hold under the flaw retry_not_deduplicated: these 2 transactions violate the
# isolation level (times in ms):
#   c1#1  0.000..301.000    append z,k3  returned z [], k3 []
#   c1#2  400.000..410.000  append z,k3  returned z [c1#1 c1#1], k3 [c1#1 c1#…
# Shrunk from seed 0 of scenarios/lock_manager/pauses_outlast_leases.yaml with
# config.flaw=retry_not_deduplicated:
#   from 1 fault, 119 requests, 5 nodes, 12.0s, 5,906 events
#   to   1 fault, 2 requests, 3 nodes, 450ms, 49 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a transaction that a client retries through another worker is executed
  twice. This violates the `serializable` property.
protocol: lock_manager
nodes: [A, B, C]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: 'append z,k3' }
  - { at: 400ms, through: A, do: 'append z,k3' }
faults:
  - pause: C
    at: 8ms
    until: 300ms
run: { for: 450ms, seeds: 0..1 }
expect: { violated: [serializable] }
