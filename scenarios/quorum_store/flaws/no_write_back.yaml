# no_stale_versions_returned does not hold under the flaw no_write_back: c7#1 returned version 0/A
# of x after a client had already seen the newer version 1/C.
# Shrunk from seed 0 of scenarios/quorum_store/partial_write.yaml with config.flaw=no_write_back:
#   from 2 faults, 18 requests, 3 nodes, 156ms, 123 events
#   to   0 faults, 3 requests, 3 nodes, 2 decisions, 7.00ms, 21 events
# It fails on every seed.
#   sim replay scenarios/quorum_store/flaws/no_write_back.yaml --seed 0
about: >-
  Reproduces a known bug: a read returns a version without writing it back to a quorum, so the next
  read may return an older one. This violates the `no_stale_versions_returned` property.
protocol: quorum_store
nodes: [A, B, C]
config: { flaw: no_write_back }
network: { latency: 1ms }
clients: { count: 6 }
script:
  - { at: 0s, through: C, do: put x 1 }
  - { at: 2ms, by: c6, do: get x }
  - { at: 5ms, through: A, do: get x }
schedule:
  - message: C -> A Write#1
    delay: 200ms
  - message: C -> B Write#1
    delay: 200ms
run: { for: 7ms, seeds: 0..1 }
expect: { violated: [no_stale_versions_returned] }
