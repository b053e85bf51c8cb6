# linearizable does not hold under the flaw obeys_old_primary: key k3 is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  205.000..207.000  delete k3  returned done
#   c2#2  208.000..210.000  get k3     returned 1
# Shrunk from seed 0 of scenarios/primary_backup/view_service_unreachable.yaml with
# config.flaw=obeys_old_primary:
#   from 1 fault, 425 requests, 4 nodes, 10.0s, 4,149 events
#   to   1 fault, 3 requests, 3 nodes, 220ms, 51 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/obeys_old_primary.yaml --seed 0
about: >-
  Reproduces a known bug: a server acknowledges operations from the primary of an earlier view. This
  violates the `linearizable` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: obeys_old_primary }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: put k3 1 }
  - { at: 205ms, through: A, do: delete k3 }
  - { at: 208ms, through: B, do: get k3 }
faults:
  - partition: A | B
    at: 5ms
run: { for: 220ms, seeds: 0..1 }
expect: { violated: [linearizable] }
