# reply does not hold under the flaw waits_for_all: c1#2 was not answered: it had been waiting for
# 507343us when the run ended.
# Shrunk (stopped early) from seed 0 of scenarios/erasure_code/flaws/waits_for_all.yaml:
#   from 1 fault, 2 requests, 3 nodes, 3.00s, 53 events
#   to   1 fault, 2 requests, 3 nodes, 527ms, 29 events
# Some choices are random: it fails on 40 of the first 40 seeds.
#   sim replay scenarios/erasure_code/flaws/waits_for_all.yaml --seed 0
about: >-
  Reproduces a known bug: a write waits for every disk, so one dead disk blocks all writes. This
  violates the `reply` property.
protocol: erasure_code
nodes: [A, B, C]
config: { flaw: waits_for_all }
network: { latency: 1ms }
script:
  - { at: 10ms, through: A, do: get x }
  - { at: 20ms, through: A, do: put x 1 }
faults:
  - crash: C
    at: 0s
run: { for: 527343750ns, seeds: 0..1 }
expect: { eventually: { reply: 500ms }, violated: [reply] }
