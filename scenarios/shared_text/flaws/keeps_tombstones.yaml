# bounded_tombstones does not hold under the flaw keeps_tombstones: not satisfied within 9s of the
# last fault: A retains more erased letters (2) than visible ones (1).
# Shrunk from seed 1 of scenarios/shared_text/tombstones.yaml with config.flaw=keeps_tombstones:
#   from 2 faults, 133 requests, 3 nodes, 13.5s, 2,719 events
#   to   1 fault, 2 requests, 1 node, 9.10s, 56 events
# It fails on every seed.
#   sim replay scenarios/shared_text/flaws/keeps_tombstones.yaml --seed 0
about: >-
  Reproduces a known bug: erased letters are kept forever, so a text of constant length uses more
  and more memory. This violates the `bounded_tombstones` property.
protocol: shared_text
nodes: [A]
config: { flaw: keeps_tombstones, collect_tombstones: true }
network: { latency: 10ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: type b21 at 4 }
  - { at: 0s, through: A, do: erase 3 at 1 }
faults:
  - crash: A
    at: 3ms
    until: 4ms
run: { for: 9100ms, seeds: 0..1 }
expect: { eventually: { bounded_tombstones: 9s }, violated: [bounded_tombstones] }
