# no_stale_acks_counted does not hold under the flaw stale_acks_counted: A counts C as having entry
# 4, but the last entry that C has both written to disk and acknowledged in term 3 is 3. From
# scenarios/raft/late_acknowledgement.yaml with config.flaw=stale_acks_counted:
#   from 3 faults, 6 requests, 5 nodes, 4.80s, 937 events
#   to   2 faults, 4 requests, 5 nodes, 1 decision, 3.83s, 705 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/stale_acks_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a leader counts acknowledgements from an earlier term in which it was also
  leader. This violates the `no_stale_acks_counted` property.
protocol: raft
nodes: [A, B, C, D, E]
config: { flaw: stale_acks_counted, election_timeout: 150ms..300ms }
network: { latency: 1ms }
clients: { timeout: 50ms }
script:
  - { at: 1010ms, through: A, do: put x 1 }
  - { at: 1070ms, through: A, do: put x 2 }
  - { at: 1130ms, through: A, do: put x 3 }
  - { at: 2900ms, through: B, do: transfer A }
faults:
  - { partition: "A,C | B,D,E", at: 1s, until: 1900ms }
  - { copy: 2700ms, when: { message: Appended, from: 1130ms, until: 1250ms } }
schedule:
  - { choice: "A Election#1", is: 100ms }
run: { for: 6s, seeds: 0..1 }
expect: { violated: [no_stale_acks_counted] }
