# acknowledged_writes_durable does not hold under the flaw drops_hint_before_ack: A discarded x = 1
# (1/A) before all replicas had stored it.
# Shrunk (stopped early) from seed 0 of scenarios/dynamo/joins_and_leaves.yaml with nodes=[A, B]
# and network={latency: 50ms} and config={replicas: 1, places: 1} and swarm=~ and clients=~ and
# script=[{at: 80ms, through: A, do: put x 1}] and run={for: 500ms, seeds: 0..10} and
# expect={always: [acknowledged_writes_durable]} and config.flaw=drops_hint_before_ack:
#   from 0 faults, 1 request, 2 nodes, 101ms, 10 events
#   to   0 faults, 1 request, 2 nodes, 100ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/dynamo/flaws/drops_hint_before_ack.yaml --seed 0
about: >-
  Reproduces a known bug: a hinted write is deleted as soon as it is handed off, without waiting for
  an acknowledgement. This violates the `acknowledged_writes_durable` property.
protocol: dynamo
nodes: [A, B]
config: { flaw: drops_hint_before_ack, replicas: 1 }
network: { latency: 50ms }
script:
  - { at: 80ms, through: A, do: put x 1 }
run: { for: 100000001ns, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
