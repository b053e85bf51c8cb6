# all_locks_released does not hold under the flaw leases_never_expire: not satisfied within 3222ms
# of the last fault: c1#1 on C still holds lock y.
# Shrunk from seed 0 of scenarios/lock_manager/crashes.yaml with config.flaw=leases_never_expire:
#   from 47 faults, 20 requests, 5 nodes, 11.0s, 5,211 events
#   to   1 fault, 1 request, 3 nodes, 3.30s, 20 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/leases_never_expire.yaml --seed 0
about: >-
  Reproduces a known bug: the locks of a crashed worker never expire, so no other worker can acquire
  them. This violates the `all_locks_released` property.
protocol: lock_manager
nodes: [A, B, C]
config: { flaw: leases_never_expire }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: append y reading z }
faults:
  - crash: A
    at: 5ms
    until: 12ms
run: { for: 3300ms, seeds: 0..1 }
expect: { eventually: { all_locks_released: 3222284949ns }, violated: [all_locks_released] }
