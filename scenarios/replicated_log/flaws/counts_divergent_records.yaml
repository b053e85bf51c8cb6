# acknowledged_records_durable does not hold under the flaw counts_divergent_records: B became
# leader in epoch 3, but was missing records up to offset 0 that had been confirmed to c2#1 in epoch
# 2.
# Found by a search through all runs of scenarios/replicated_log/every_failover.yaml with a request
# at each broker and two Silence timers, then shrunk (not to the end):
#   from 0 faults, 2 requests, 3 nodes, 5 decisions, 11.0ms, 24 events
#   to   0 faults, 2 requests, 3 nodes, 5 decisions, 11.0ms, 25 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/counts_divergent_records.yaml --seed 0
about: >-
  Reproduces a known bug: a leader counts a follower's divergent records, which are about to be
  truncated, as replicated (KAFKA-13141). This violates the `acknowledged_records_durable` property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: counts_divergent_records }
network: { latency: 1ms }
script:
  - { at: 4ms, through: B, do: produce 1 }
  - { at: 10ms, through: C, do: produce 1 }
schedule:
  - message: B -> A Heartbeat#1
    delay: 10ms
  - message: C -> A Heartbeat#1
    drop: true
  - message: A -> B LeaderAndIsr#2
    delay: 4ms
  - choice: A Silence(n1)#1
    is: 2ms
  - choice: A Silence(n2)#1
    is: 2ms
run: { for: 12ms, seeds: 0..1 }
expect: { violated: [acknowledged_records_durable] }
