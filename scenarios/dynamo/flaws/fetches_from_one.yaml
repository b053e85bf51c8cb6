# up_to_date does not hold under the flaw fetches_from_one: c2#1 read `nothing` from key x, although
# an earlier quorum operation had already observed `1 (1/C)`.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/one_source.yaml with network={latency:
# 1ms, links: {A -> B: {latency: 1s}, C -> B: {latency: 1s}, A -> D: {loss: 100%}, C -> D: {loss:
# 100%}}} and config={} and faults=~ and script=[{at: 100ms, through: C, do: put x 1}, {at: 110ms,
# through: Keeper, do: remove A}, {at: 410ms, through: B, do: get x}] and run.for=1s and
# expect={always: [up_to_date]} and config.flaw=fetches_from_one:
#   from 0 faults, 3 requests, 5 nodes, 1.00s, 231 events
#   to   0 faults, 3 requests, 5 nodes, 437ms, 124 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/fetches_from_one.yaml --seed 0
about: >-
  Reproduces a known bug: a new replica fetches its keys from a single old replica, which may have
  missed some writes. This violates the `up_to_date` property.
protocol: dynamo
nodes:
  - name: Keeper
    config: { member: false }
  - A
  - B
  - C
  - D
config: { flaw: fetches_from_one }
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
expect: { violated: [up_to_date] }
