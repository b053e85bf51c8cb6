# no_lost_updates does not hold under the flaw overwrites_unread_values: A discarded write 1/A to x,
# although no client had read and then overwritten it.
# Shrunk (stopped early) from seed 0 of scenarios/causal_memory/conflicting_writes.yaml with
# config.flaw=overwrites_unread_values and faults=~ and run.for=1s and clients={count: 1} and
# script=[{at: 0s, through: A, do: put x 1}, {at: 100ms, by: c1, do: put y 2}, {at: 200ms, by: c1,
# do: put x 3}] and expect={always: [no_lost_updates]}:
#   from 0 faults, 3 requests, 2 nodes, 211ms, 24 events
#   to   0 faults, 3 requests, 1 node, 110ms, 9 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/causal_memory/flaws/overwrites_unread_values.yaml --seed 0
about: >-
  Reproduces a known bug: a write replaces every value in its client's causal past, including values
  of this key that the client never read. This violates the `no_lost_updates` property.
protocol: causal_memory
nodes: [A]
config: { flaw: overwrites_unread_values }
network: { latency: 10ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: put x 1 }
  - { at: 0s, by: c1, do: put y 2 }
  - { at: 100ms, by: c1, do: put x 3 }
run: { for: 111000001ns, seeds: 0..1 }
expect: { violated: [no_lost_updates] }
