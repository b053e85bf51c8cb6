# termination does not hold under the flaw coin_ignored: not satisfied within 500ms of the last
# fault: A, B, C have not decided.
# Shrunk from seed 0 of scenarios/ben_or/random_coin.yaml with config.flaw=coin_ignored:
#   from 0 faults, 3 requests, 3 nodes, 500ms, 2,964 events
#   to   0 faults, 2 requests, 3 nodes, 500ms, 4,483 events
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/coin_ignored.yaml --seed 0
about: >-
  Reproduces a known bug: the result of the coin toss is ignored, and every node always picks 1.
  This violates the `termination` property.
protocol: ben_or
nodes: [A, B, C]
config: { flaw: coin_ignored }
network: { latency: 1ms, scheduler: { keep_undecided: 10ms } }
script:
  - { at: 0ms, through: B, do: propose 0 }
  - { at: 0ms, through: C, do: propose 1 }
run: { for: 500ms, seeds: 0..1 }
expect: { eventually: { termination: 500ms }, violated: [termination] }
