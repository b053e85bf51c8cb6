# one_leader_per_term does not hold under the flaw no_joint_consensus: D and C are both leader of
# term 2.
# Shrunk from seed 1 of scenarios/raft/all_members_replaced.yaml with
# config.flaw=no_joint_consensus:
#   from 2 faults, 189 requests, 6 nodes, 4.32s, 3,131 events
#   to   0 faults, 1 request, 6 nodes, 3 decisions, 334ms, 77 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/no_joint_consensus.yaml --seed 0
about: >-
  Reproduces a known bug: several voters are replaced at once without joint consensus, so two
  majorities may be disjoint (Raft §6). This violates the `one_leader_per_term` property.
protocol: raft
nodes:
  - A
  - B
  - C
  - name: D
    config: { membership: outsider }
  - name: E
    config: { membership: outsider }
  - name: F
    config: { membership: outsider }
config: { flaw: no_joint_consensus, election_timeout: 150ms }
network: { latency: 1ms }
script:
  - { at: 150ms, through: A, do: 'members D,E,F' }
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: A Election#4
    is: 200ms
  - choice: C Election#4
    is: 160ms
run: { for: 340ms, seeds: 0..1 }
expect: { violated: [one_leader_per_term] }
