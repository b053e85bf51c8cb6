# no_stale_quorum_reads does not hold under the flaw no_read_repair: c3#1 read `nothing` from key x,
# although an earlier quorum operation had already observed `1 (1/A)`.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/partial_write.yaml with nodes=[A,B,C] and
# network={latency: 1ms, links: {B -> C: {latency: 50ms}, C -> A: {latency: 50ms}}} and clients=~
# and script=[{at: 4ms, through: A, do: put x 1}, {at: 10ms, through: B, do: get x},{at: 20ms,
# through: C, do: get x}] and run.for=90ms and faults=[{partition: "A | B,C", at: 4ms, until: 7ms}]
# and expect={always: [no_stale_quorum_reads]} and config.flaw=no_read_repair:
#   from 1 fault, 3 requests, 3 nodes, 90.0ms, 29 events
#   to   1 fault, 3 requests, 3 nodes, 66.1ms, 25 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/no_read_repair.yaml --seed 0
about: >-
  Reproduces a known bug: read repair is disabled, so a value that one read returns can be missing
  from the next read. This violates the `no_stale_quorum_reads` property.
protocol: dynamo
nodes: [A, B, C]
config: { flaw: no_read_repair }
network: { latency: 1ms, links: { B -> C: { latency: 50ms }, C -> A: { latency: 50ms } } }
script:
  - { at: 2ms, through: A, do: put x 1 }
  - { at: 3ms, through: B, do: get x }
  - { at: 13ms, through: C, do: get x }
faults:
  - partition: A | B,C
    at: 2ms
    until: 3ms
run: { for: 66125us, seeds: 0..1 }
expect: { violated: [no_stale_quorum_reads] }
