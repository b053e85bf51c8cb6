# answered_is_kept does not hold under the flaw tells_before_it_stores: A lost writes in a crash:
# its replies reflected the writes [1/A], but it recovered only [].
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/moving.yaml with
# config.flaw=tells_before_it_stores and nodes=[A] and clients=~ and network={latency: 10ms} and
# disk={fsync: 1ms} and faults=[{crash: A, at: 1ms, until: 2ms}] and script=[{at: 0s, through: A,
# do: put x 1}] and run.for=1s and expect={always: [answered_is_kept]}:
#   from 1 fault, 1 request, 1 node, 2.00ms, 6 events
#   to   1 fault, 1 request, 1 node, 2.00ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/tells_before_it_stores.yaml --seed 0
about: >-
  Reproduces a known bug: a node sends a write before it is durable, loses it in a crash, and reuses
  its ID for the next write. This violates the `answered_is_kept` property.
protocol: causal_memory
nodes: [A]
config: { flaw: tells_before_it_stores }
network: { latency: 10ms }
script:
  - { at: 0s, through: A, do: put x 1 }
faults:
  - crash: A
    at: 1ms
    until: 2ms
run: { for: 2000001ns, seeds: 0..1 }
expect: { violated: [answered_is_kept] }
