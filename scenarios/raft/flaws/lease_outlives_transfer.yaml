# lease_is_exclusive does not hold under the flaw lease_outlives_transfer: B told another node to
# take over while it still held a lease.
# Shrunk from seed 0 of scenarios/raft/leadership_transfer.yaml with
# config.flaw=lease_outlives_transfer:
#   from 1 fault, 107 requests, 5 nodes, 2.00s, 2,054 events
#   to   0 faults, 1 request, 2 nodes, 1 decision, 121ms, 14 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/lease_outlives_transfer.yaml --seed 0
about: >-
  Reproduces a known bug: a leader keeps serving reads under its lease while it transfers
  leadership. This violates the `lease_is_exclusive` property.
protocol: raft
nodes: [A, B]
config: { flaw: lease_outlives_transfer, election_timeout: 100ms, reads: lease }
network: { latency: 1ms }
script:
  - { at: 100ms, through: A, do: transfer A }
schedule:
  - choice: A Election#1
    is: 200ms
run: { for: 130ms, seeds: 0..1 }
expect: { violated: [lease_is_exclusive] }
