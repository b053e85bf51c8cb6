# termination does not hold under the flaw waits_for_all: not satisfied within 400ms of the last
# fault: A, B have not decided.
# Shrunk from seed 0 of scenarios/ben_or/one_crash.yaml with config.flaw=waits_for_all:
#   from 1 fault, 2 requests, 3 nodes, 500ms, 16 events
#   to   1 fault, 1 request, 3 nodes, 410ms, 12 events
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/waits_for_all.yaml --seed 0
about: >-
  Reproduces a known bug: each phase waits for all nodes, so a single crash prevents any decision.
  This violates the `termination` property.
protocol: ben_or
nodes: [A, B, C]
config: { flaw: waits_for_all }
network: { latency: 1ms }
script:
  - { at: 0s, through: B, do: propose 1 }
faults:
  - crash: C
    at: 0s
run: { for: 410ms, seeds: 0..1 }
expect: { eventually: { termination: 400ms }, violated: [termination] }
