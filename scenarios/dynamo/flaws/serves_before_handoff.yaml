# no_stale_quorum_reads does not hold under the flaw serves_before_handoff: c1#3 read `nothing` from
# key x, although an earlier quorum operation had already observed `1 (1/A)`.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/node_joins.yaml with nodes=[A, {name: B,
# config: {member: false}}] and config={places: 1, replicas: 1} and clients=~ and script=[{at: 0s,
# through: A, do: put x 1}, {at: 1050ms, through: A, do: add B},{at: 1060ms, through: A, do: get x}]
# and run.for=2s and measure=~ and expect={always: [no_stale_quorum_reads]} and
# config.flaw=serves_before_handoff:
#   from 0 faults, 3 requests, 2 nodes, 2.00s, 140 events
#   to   0 faults, 3 requests, 2 nodes, 75.0ms, 17 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/serves_before_handoff.yaml --seed 0
about: >-
  Reproduces a known bug: a new ring takes effect immediately, so new replicas reply before they
  have received their keys. This violates the `no_stale_quorum_reads` property.
protocol: dynamo
nodes:
  - A
  - name: B
    config: { member: false }
config: { flaw: serves_before_handoff, replicas: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, through: A, do: add B }
  - { at: 10ms, through: A, do: get x }
run: { for: 75ms, seeds: 0..1 }
expect: { violated: [no_stale_quorum_reads] }
