# acknowledged_writes_durable does not hold under the flaw sends_before_sync: A lost writes in a
# crash: its replies reflected the writes [1/A], but it recovered only [].
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/clients_switch_nodes.yaml with
# config.flaw=sends_before_sync and nodes=[A] and clients=~ and network={latency: 10ms} and
# disk={fsync: 1ms} and faults=[{crash: A, at: 1ms, until: 2ms}] and script=[{at: 0s, through: A,
# do: put x 1}] and run.for=1s and expect={always: [acknowledged_writes_durable]}:
#   from 1 fault, 1 request, 1 node, 2.00ms, 6 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/sends_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: a node sends a write before it is durable, loses it in a crash, and reuses
  its ID for the next write. This violates the `acknowledged_writes_durable` property.
protocol: causal_memory
nodes: [A]
config: { flaw: sends_before_sync }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: put x 1 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2000001ns, seeds: 0..1 }
expect: { violated: [acknowledged_writes_durable] }
