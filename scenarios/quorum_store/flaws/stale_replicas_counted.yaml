# no_stale_versions_returned does not hold under the flaw stale_replicas_counted: c3#1 returned
# version 0/A of x after a client had already seen the newer version 1/C.
# Shrunk from seed 25 of scenarios/quorum_store/partial_write_five_nodes.yaml with
# config.flaw=stale_replicas_counted:
#   from 2 faults, 38 requests, 5 nodes, 388ms, 476 events
#   to   2 faults, 3 requests, 5 nodes, 302ms, 35 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/stale_replicas_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a read counts replicas that hold an older version towards the quorum for
  the newest version. This violates the `no_stale_versions_returned` property.
protocol: quorum_store
nodes: [A, B, C, D, E]
config: { flaw: stale_replicas_counted, anti_entropy: 1min }
network: { latency: 1ms }
script:
  - { at: 0s, through: C, do: put x 1 }
  - { at: 100ms, through: A, do: get x }
  - { at: 300ms, through: D, do: get x }
faults:
  - drop: true
    when: { message: Write }
  - partition: A,C | B,D,E
    at: 200ms
run: { for: 400ms, seeds: 0..1 }
expect: { violated: [no_stale_versions_returned] }
