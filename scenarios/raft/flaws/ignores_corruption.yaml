# leader_completeness does not hold under the flaw ignores_corruption: A is leader of term 2, but
# its log (ending at term/index 2/1) lacks entries that A committed in term 1, up to index 2.
# Shrunk from seed 0 of scenarios/raft/disk_corruption.yaml with config.flaw=ignores_corruption:
#   from 6 faults, 255 requests, 3 nodes, 4.29s, 2,889 events
#   to   2 faults, 1 request, 1 node, 222ms, 21 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/ignores_corruption.yaml --seed 0
about: >-
  Reproduces a known bug: a node with a corrupt disk carries on with the records that it can still
  read. This violates the `leader_completeness` property.
protocol: raft
nodes: [A]
config: { flaw: ignores_corruption, election_timeout: 100ms }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 50ms, through: A, do: delete k3 }
faults:
  - disk_corruption: A
    place: 90%
    at: 120ms
  - crash: A
    at: 120ms
    until: 121ms
run: { for: 230ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
