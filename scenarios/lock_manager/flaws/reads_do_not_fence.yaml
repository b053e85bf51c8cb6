# serializable does not hold under the flaw reads_do_not_fence: these 2 transactions violate the
# isolation level (times in ms):
#   c1#1  0.000..255.000   append k3,z  returned k3 [], z []
#   c2#1  20.000..255.000  append k3,z  returned k3 [], z []
# Shrunk from seed 19 of scenarios/lock_manager/pauses_outlast_leases.yaml with
# config.flaw=reads_do_not_fence:
#   from 1 fault, 103 requests, 5 nodes, 12.0s, 4,218 events
#   to   1 fault, 2 requests, 3 nodes, 260ms, 58 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/reads_do_not_fence.yaml --seed 0
about: >-
  Reproduces a known bug: the store records fencing tokens only on writes, so a former lock holder
  can still write after the new holder has read. This violates the `serializable` property.
protocol: lock_manager
nodes: [A, B, C]
config: { flaw: reads_do_not_fence }
network: { latency: 5ms }
script:
  - { at: 0s, through: A, do: 'append k3,z' }
  - { at: 20ms, through: C, do: 'append k3,z' }
faults:
  - pause: B
    at: 10ms
    until: 235ms
run: { for: 260ms, seeds: 0..1 }
expect: { violated: [serializable] }
