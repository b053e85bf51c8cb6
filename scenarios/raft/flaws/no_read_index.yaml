# linearizable does not hold under the flaw no_read_index: key z is not linearizable: 2 operations
# conflict (times in ms):
#   c1#1  320.000..322.000  put z 1  returned done
#   c2#1  323.000..323.000  get z    returned absent
# Shrunk from seed 0 of scenarios/raft/stale_leader_reads.yaml with config.flaw=no_read_index:
#   from 6 faults, 1,560 requests, 3 nodes, 16.0s, 13,809 events
#   to   1 fault, 2 requests, 3 nodes, 3 decisions, 330ms, 29 events
# It fails on every seed.
#   sim replay scenarios/raft/flaws/no_read_index.yaml --seed 0
about: >-
  Reproduces a known bug: a leader serves reads without confirming that it is still the leader (Raft
  dissertation §6.4). This violates the `linearizable` property.
protocol: raft
nodes: [A, B, C]
config: { flaw: no_read_index, election_timeout: 150ms, reads: read_index }
network: { latency: 1ms }
script:
  - { at: 320ms, through: A, do: put z 1 }
  - { at: 323ms, through: C, do: get z }
faults:
  - partition: C | A,B
    at: 200ms
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: B Election#1
    is: 200ms
  - choice: B Election#3
    is: 200ms
run: { for: 330ms, seeds: 0..1 }
expect: { violated: [linearizable] }
