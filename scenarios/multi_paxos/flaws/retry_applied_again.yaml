# linearizable does not hold under the flaw retry_applied_again: key z is not linearizable: 2
# operations conflict (times in ms):
#   c2#1  0.000..102.000    put z 1    returned done
#   c1#1  110.000..369.000  cas z 1 2  returned differs
# Shrunk from seed 1 of scenarios/multi_paxos/lossy.yaml with config.flaw=retry_applied_again:
#   from 0 faults, 316 requests, 5 nodes, 10.0s, 7,435 events
#   to   0 faults, 2 requests, 1 node, 1 decision, 380ms, 34 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/retry_applied_again.yaml --seed 0
about: >-
  Reproduces a known bug: a retried request is applied again. This violates the `linearizable`
  property.
protocol: multi_paxos
nodes: [A]
config: { flaw: retry_applied_again, election_timeout: 100ms }
network: { latency: 4ms }
disk: { fsync: 1ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: put z 1 }
  - { at: 110ms, by: c1, do: cas z 1 2 }
schedule:
  - message: A -> c1 reply#1
    drop: true
run: { for: 380ms, seeds: 0..1 }
expect: { violated: [linearizable] }
