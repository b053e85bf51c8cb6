# linearizable does not hold under the flaw reads_without_backup: key z is not linearizable: 2
# operations conflict (times in ms):
#   c1#1  240.000..260.000  put z 1  returned done
#   c2#1  265.000..265.000  get z    returned absent
# Shrunk from seed 66 of scenarios/primary_backup/view_service_unreachable.yaml with
# config.flaw=reads_without_backup:
#   from 1 fault, 369 requests, 4 nodes, 10.0s, 3,087 events
#   to   1 fault, 2 requests, 3 nodes, 270ms, 39 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/reads_without_backup.yaml --seed 0
about: >-
  Reproduces a known bug: a primary serves reads from its own state, although it may have been
  deposed. This violates the `linearizable` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: reads_without_backup }
network: { latency: 10ms }
script:
  - { at: 240ms, through: A, do: put z 1 }
  - { at: 265ms, through: B, do: get z }
faults:
  - partition: A | B
    at: 50ms
run: { for: 270ms, seeds: 0..1 }
expect: { violated: [linearizable] }
