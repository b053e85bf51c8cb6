# stable_leader does not hold under the flaw removed_voter_never_campaigns: not satisfied within 2s
# of the last fault: there is no leader among the running nodes [A].
# Shrunk from seed 0 of scenarios/raft/leader_removes_itself.yaml with
# config.flaw=removed_voter_never_campaigns:
#   from 2 faults, 185 requests, 2 nodes, 8.00s, 3,249 events
#   to   2 faults, 3 requests, 2 nodes, 2.20s, 218 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/removed_voter_never_campaigns.yaml --seed 0
about: >-
  Reproduces a known bug: a node that was added and then removed never starts an election, although
  it may still be a voter. This violates the `stable_leader` property.
protocol: raft
nodes:
  - A
  - name: B
    config: { membership: outsider }
config: { flaw: removed_voter_never_campaigns, election_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: add B }
  - { at: 0s, through: A, do: transfer B }
  - { at: 150ms, through: B, do: remove B }
faults:
  - partition: A | B
    at: 150ms
    until: 152ms
  - crash: B
    at: 151ms
    until: 152ms
run: { for: 2200ms, seeds: 0..1 }
expect: { eventually: { stable_leader: 2s }, violated: [stable_leader] }
