# leader_completeness does not hold under the flaw commits_old_terms: C is leader of term 4, but its
# log (ending at term/index 2/1) lacks entries that A committed in term 3, up to index 1.
# Shrunk from seed 0 of scenarios/raft/figure_8.yaml with config.flaw=commits_old_terms:
#   from 3 faults, 2 requests, 3 nodes, 781ms, 85 events
#   to   3 faults, 2 requests, 3 nodes, 509ms, 57 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/commits_old_terms.yaml --seed 0
about: >-
  Reproduces a known bug: a leader commits an entry from an earlier term by counting replicas (Raft
  §5.4.2, Figure 8). This violates the `leader_completeness` property.
protocol: raft
nodes:
  - name: A
    config: { election_timeout: 100ms }
  - B
  - name: C
    config: { election_timeout: 100ms }
config: { flaw: commits_old_terms, noop: false }
network: { latency: 1ms }
script:
  - { at: 150ms, through: A, do: put x 1 }
  - { at: 250ms, through: C, do: put x 1 }
faults:
  - partition: A | B,C
    at: 150ms
    until: 250ms
  - partition: C | A,B
    at: 250ms
    until: 400ms
  - partition: A | B,C
    at: 400ms
run: { for: 510ms, seeds: 0..1 }
expect: { violated: [leader_completeness] }
