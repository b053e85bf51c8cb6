# serializable does not hold under the flaw no_fencing: these 2 transactions violate the isolation
# level (times in ms):
#   c2#1  0.000..208.000   append k3,y  returned k3 [], y []
#   c1#1  20.000..208.000  append z,y   returned z [], y []
# Shrunk from seed 0 of scenarios/lock_manager/pauses_outlast_leases.yaml with
# config.flaw=no_fencing:
#   from 1 fault, 146 requests, 5 nodes, 12.0s, 5,087 events
#   to   1 fault, 2 requests, 4 nodes, 210ms, 38 events
# It fails on every seed.
#   sim replay scenarios/lock_manager/flaws/no_fencing.yaml --seed 0
about: >-
  Reproduces a known bug: the store ignores fencing tokens, so it accepts writes from a worker whose
  lease has expired. This violates the `serializable` property.
protocol: lock_manager
nodes: [A, B, C, D]
config: { flaw: no_fencing }
network: { latency: 1ms }
script:
  - { at: 0s, through: D, do: 'append k3,y' }
  - { at: 20ms, through: C, do: 'append z,y' }
faults:
  - pause: D
    at: 4ms
    until: 204ms
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [serializable] }
