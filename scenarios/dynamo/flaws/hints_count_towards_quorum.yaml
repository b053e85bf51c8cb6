# acknowledged_writes_durable does not hold under the flaw hints_count_towards_quorum: c1#1 was
# acknowledged at consistency level `quorum`, but too few replicas stored version 1/A of x.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/partial_write.yaml with nodes=[A, B, C] and
# network={latency: 1ms, links: {A -> B: {latency: 1s}}} and config={replicas: 2} and faults=~ and
# clients=~ and script=[{at: 2ms, through: A, do: put x 1}] and run.for=500ms and expect={always:
# [acknowledged_writes_durable]} and config.flaw=hints_count_towards_quorum:
#   from 0 faults, 1 request, 3 nodes, 106ms, 24 events
#   to   0 faults, 1 request, 2 nodes, 0ns, 4 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/hints_count_towards_quorum.yaml --seed 0
about: >-
  Reproduces a known bug: fallback nodes count towards the write quorum, although later reads do not
  query them. This violates the `acknowledged_writes_durable` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: hints_count_towards_quorum, replicas: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: put x 1 }
run: { for: 1ns, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
