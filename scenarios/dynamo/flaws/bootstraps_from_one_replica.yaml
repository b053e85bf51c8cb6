# no_stale_quorum_reads does not hold under the flaw bootstraps_from_one_replica: c2#1 read
# `nothing` from key x, although an earlier quorum operation had already observed `1 (1/C)`.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/bootstrap_from_majority.yaml with
# network={latency: 1ms, links: {A -> B: {latency: 1s}, C -> B: {latency: 1s}, A -> D: {loss: 100%},
# C -> D: {loss: 100%}}} and config={} and faults=~ and script=[{at: 100ms, through: C, do: put x
# 1}, {at: 110ms, through: Keeper, do: remove A}, {at: 410ms, through: B, do: get x}] and run.for=1s
# and expect={always: [no_stale_quorum_reads]} and config.flaw=bootstraps_from_one_replica:
#   from 0 faults, 3 requests, 5 nodes, 1.00s, 231 events
#   to   0 faults, 3 requests, 5 nodes, 437ms, 124 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/bootstraps_from_one_replica.yaml --seed 0
about: >-
  Reproduces a known bug: a new replica fetches its keys from a single old replica, which may have
  missed some writes. This violates the `no_stale_quorum_reads` property.
protocol: dynamo
nodes:
  - name: Keeper
    config: { member: false }
  - A
  - B
  - C
  - D
config: { flaw: bootstraps_from_one_replica }
network:
  latency: 1ms
  links:
    A -> B: { latency: 1s }
    C -> B: { latency: 1s }
    A -> D: { loss: 100% }
    C -> D: { loss: 100% }
script:
  - { at: 100ms, through: C, do: put x 1 }
  - { at: 110ms, through: Keeper, do: remove A }
  - { at: 410ms, through: B, do: get x }
run: { for: 437500us, seeds: 0..1 }
expect: { violated: [no_stale_quorum_reads] }
