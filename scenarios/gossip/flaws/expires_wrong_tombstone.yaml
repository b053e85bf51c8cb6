# versions_never_regress does not hold under the flaw expires_wrong_tombstone: node A replaced
# version 44/A of z with the older version 43/C.
# Shrunk (stopped early) from seed 0 of scenarios/gossip/deletions.yaml with
# config.flaw=expires_wrong_tombstone:
#   from 1 fault, 144 requests, 5 nodes, 3.06s, 993 events
#   to   0 faults, 199 requests, 5 nodes, 2.40s, 1,122 events
# Some choices are random: other seeds may pass.
#   sim replay scenarios/gossip/flaws/expires_wrong_tombstone.yaml --seed 0
about: >-
  Reproduces a known bug: when a tombstone expires, the tombstone of a later deletion is dropped
  instead. This violates the `versions_never_regress` property.
protocol: gossip
nodes: [A, B, C, D, E]
config: { flaw: expires_wrong_tombstone, fanout: 1, tombstone_ttl: 2s }
network: { latency: 1ms }
clients:
  count: 5
  think: 10ms..100ms
  timeout: 1s
  keys: 3
  mix: { put: 40%, get: 20%, delete: 40% }
run: { for: 3069158754ns, seeds: 0..1 }
expect: { violated: [versions_never_regress] }
