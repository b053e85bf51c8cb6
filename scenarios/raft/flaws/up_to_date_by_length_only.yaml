# leader_completeness does not hold under the flaw up_to_date_by_length_only: A is leader of term 3,
# but its log (ending at term/index 3/3) lacks entries that C committed in term 2, up to index 2.
# Shrunk from seed 2 of scenarios/raft/successive_partitions.yaml with
# config.flaw=up_to_date_by_length_only:
#   from 6 faults, 616 requests, 5 nodes, 3.49s, 14,005 events
#   to   2 faults, 1 request, 3 nodes, 3 decisions, 464ms, 38 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/up_to_date_by_length_only.yaml --seed 0
about: >-
  Reproduces a known bug: a voter compares the lengths of logs, but not their last terms. This
  violates the `leader_completeness` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: up_to_date_by_length_only, election_timeout: 150ms }
network: { latency: 1ms }
script:
  - { at: 310ms, through: A, do: cas x 1 2 }
faults:
  - partition: A | B,C
    at: 200ms
    until: 310ms
  - partition: A,B | C
    at: 310ms
schedule:
  - choice: C Election#1
    is: 200ms
  - choice: B Election#3
    is: 200ms
  - choice: B Election#5
    is: 200ms
run: { for: 470ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
