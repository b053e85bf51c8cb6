# agreement does not hold under the flaw signs_digest_only: at sequence number 2, B executed batch
# 5a31, but C executed batch 974b.
# Shrunk from seed 0 of scenarios/pbft/replayed_votes.yaml with config.flaw=signs_digest_only:
#   from 2 faults, 20 requests, 4 nodes, 935ms, 1,031 events
#   to   1 fault, 2 requests, 4 nodes, 3 decisions, 202ms, 84 events
# It fails on every seed.
#   sim replay scenarios/pbft/flaws/signs_digest_only.yaml --seed 0
about: >-
  Reproduces a known bug: a signature covers only the digest, so it is valid for any sequence number
  and phase. This violates the `agreement` property.
protocol: pbft
nodes: [A, B, C, D]
config: { flaw: signs_digest_only }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put k3 1 }
  - { at: 50ms, through: A, do: put k3 1 }
faults:
  - byzantine: D
    how: relabels
    at: 0s
schedule:
  - message: A -> B PrePrepare#1
    drop: true
  - message: A -> C PrePrepare#2
    drop: true
  - message: B -> D Prepare#1
    drop: true
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [agreement] }
