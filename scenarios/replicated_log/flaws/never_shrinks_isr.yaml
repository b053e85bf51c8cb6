# reply does not hold under the flaw never_shrinks_isr: c1#1 was not answered: it had been waiting
# for 2100ms when the run ended.
# Shrunk from seed 0 of scenarios/replicated_log/follower_cannot_receive.yaml with
# config.flaw=never_shrinks_isr:
#   from 1 fault, 39 requests, 4 nodes, 5.00s, 1,397 events
#   to   1 fault, 1 request, 3 nodes, 3.10s, 355 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/replicated_log/flaws/never_shrinks_isr.yaml --seed 0
about: >-
  Reproduces a known bug: a follower that stops fetching stays in the in-sync replicas, so no record
  can be committed. This violates the `reply` property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: never_shrinks_isr }
network: { latency: 1ms }
clients: { count: 1, timeout: 4s }
script:
  - { at: 1s, by: c1, do: produce 1 }
faults:
  - cut: rest -> follower
    at: 1ms
run: { for: 3100ms, seeds: 0..1 }
expect: { eventually: { reply: 2s }, violated: [reply] }
