# replicas_on_distinct_servers does not hold under the flaw replicas_share_server: the replicas of
# key_2 are on [server1, server1], but should be on 2 distinct servers.
# Shrunk (stopped early) from seed 6 of scenarios/consistent_hashing/churn.yaml with
# config.flaw=replicas_share_server:
#   from 0 faults, 3 requests, 1 node, 58.3ms, 11 events
#   to   0 faults, 2 requests, 1 node, 0ns, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/consistent_hashing/flaws/replicas_share_server.yaml --seed 23
about: >-
  Reproduces a known bug: a key is replicated on the next virtual nodes on the ring, even if two of
  them belong to the same server. This violates the `replicas_on_distinct_servers` property.
protocol: consistent_hashing
nodes: [Ring]
config: { flaw: replicas_share_server }
network: { latency: 1ms }
script:
  - { at: 0s, through: Ring, do: add server2 weight 1.5 }
  - { at: 0s, through: Ring, do: add server1 weight 2 }
run: { for: 1ns, seeds: 23..24 }
expect: { violated: [replicas_on_distinct_servers] }
