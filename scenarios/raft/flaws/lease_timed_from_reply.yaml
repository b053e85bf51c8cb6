# linearizable does not hold under the flaw lease_timed_from_reply: key x is not linearizable: 2
# operations conflict (times in ms):
#   c2#1  420.000..422.000  put x 1  returned done
#   c1#1  423.000..423.000  get x    returned absent
# Shrunk from seed 3 of scenarios/raft/lease_reads.yaml with config.flaw=lease_timed_from_reply:
#   from 8 faults, 3,181 requests, 3 nodes, 16.0s, 22,168 events
#   to   1 fault, 2 requests, 3 nodes, 2 decisions, 430ms, 41 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/lease_timed_from_reply.yaml --seed 0
about: >-
  Reproduces a known bug: a leader measures its lease from the time it was confirmed instead of the
  time it was requested. This violates the `linearizable` property.
protocol: raft
nodes: [A, B, C]
config: { election_timeout: 150ms, reads: lease, flaw: lease_timed_from_reply }
network: { latency: 1ms, links: { 'B,C -> A': { latency: 100ms } } }
script:
  - { at: 420ms, through: B, do: put x 1 }
  - { at: 423ms, through: A, do: get x }
faults:
  - cut: A -> B,C
    at: 300ms
schedule:
  - choice: C Election#1
    is: 200ms
  - choice: C Election#4
    is: 200ms
run: { for: 430ms, seeds: 0..1 }
expect: { violated: [linearizable] }
