# grants_only_to_waiters does not hold under the flaw keeps_dead_waiters: a lock was granted to
# c1#1, which was no longer waiting for it.
# Shrunk (stopped early) from seed 0 of scenarios/lock_service/flaws/keeps_dead_waiters.yaml:
#   from 0 faults, 4 requests, 2 nodes, 1.40s, 44 events
#   to   0 faults, 4 requests, 2 nodes, 1.40s, 44 events
# Some choices are random: it fails on each of 100 seeds.
#   sim replay scenarios/lock_service/flaws/keeps_dead_waiters.yaml --seed 0
about: >-
  Reproduces a known bug: a client that has given up stays in the queue and is later granted the
  lock. This violates the `grants_only_to_waiters` property.
protocol: lock_service
nodes: [S, A]
config: { flaw: keeps_dead_waiters }
network: { latency: 1ms }
clients: { timeout: 100ms, retry: 250ms }
script:
  - { at: 1s, through: A, do: acquire x }
  - { at: 1100ms, through: S, do: acquire x }
  - { at: 1300ms, through: S, do: release x }
  - { at: 1400ms, through: A, do: release x }
run: { for: 1400000001ns, seeds: 0..1 }
expect: { violated: [grants_only_to_waiters] }
