# no_lost_updates does not hold under the flaw resolution_reuses_write_id: A discarded write 1/A to
# x, although no client had read and then overwritten it.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/conflicting_writes.yaml with
# config.flaw=resolution_reuses_write_id and faults=~ and script=[{at: 0s, through: A, do: put x 1},
# {at: 100ms, through: B, do: put x 2}, {at: 200ms, through: B, do: put x 3}] and run.for=1s and
# clients={count: 1} and script=[{at: 0s, through: A, do: put x 1}, {at: 100ms, by: c1, do: put x
# 2}, {at: 200ms, by: c1, do: put x 3}] and expect={always: [no_lost_updates]}:
#   from 0 faults, 2 requests, 2 nodes, 111ms, 14 events
#   to   0 faults, 2 requests, 1 node, 10.0ms, 6 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/resolution_reuses_write_id.yaml --seed 0
about: >-
  Reproduces a known bug: a node that resolves a conflict for a reply also stores the result, under
  the ID of one of the conflicting writes. This violates the `no_lost_updates` property.
protocol: causal_memory
nodes: [A]
config: { flaw: resolution_reuses_write_id }
network: { latency: 10ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, by: c1, do: put x 2 }
run: { for: 11000001ns, seeds: 0..1 }
expect: { violated: [no_lost_updates] }
