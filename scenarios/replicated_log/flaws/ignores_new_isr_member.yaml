# acknowledged_records_durable does not hold under the flaw ignores_new_isr_member: B became leader
# in epoch 3, but was missing records up to offset 0 that had been confirmed to c1#1 in epoch 2.
# Found by a search through all runs of scenarios/replicated_log/every_failover.yaml with a request
# at each broker and two Silence timers, then shrunk (not to the end):
#   from 0 faults, 1 request, 3 nodes, 5 decisions, 9.00ms, 19 events
#   to   0 faults, 1 request, 3 nodes, 4 decisions, 6.00ms, 19 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/ignores_new_isr_member.yaml --seed 0
about: >-
  Reproduces a known bug: a leader commits a record without waiting for a follower that the
  controller has just added to the in-sync replicas. This violates the
  `acknowledged_records_durable` property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: ignores_new_isr_member }
network: { latency: 1ms }
script:
  - { at: 5ms, through: C, do: produce 1 }
schedule:
  - message: C -> A Heartbeat#1
    drop: true
  - message: A -> C LeaderAndIsr#3
    drop: true
  - choice: A Silence(n1)#1
    is: 1ms
  - choice: A Silence(n2)#1
    is: 5ms
run: { for: 6100us, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
