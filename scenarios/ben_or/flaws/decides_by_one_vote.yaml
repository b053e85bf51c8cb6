# agreement does not hold under the flaw decides_by_one_vote: A decided 1, but B decided 0.
# Shrunk from seed 2 of scenarios/ben_or/first_phase_majority.yaml with
# config.flaw=decides_by_one_vote:
#   from 0 faults, 5 requests, 5 nodes, 68.3ms, 142 events
#   to   0 faults, 2 requests, 3 nodes, 2 decisions, 4.00ms, 21 events
# It fails on every seed.
#   sim replay scenarios/ben_or/flaws/decides_by_one_vote.yaml --seed 0
about: >-
  Reproduces a known bug: a node decides on a single vote, although other nodes may not receive that
  vote. This violates the `agreement` property.
protocol: ben_or
nodes: [A, B, C]
config: { flaw: decides_by_one_vote }
network: { latency: 1ms, links: { 'A -> B,C': { latency: 100ms } } }
script:
  - { at: 0ms, through: B, do: propose 1 }
  - { at: 0ms, through: C, do: propose 0 }
schedule:
  - choice: B#1
    is: 0
  - choice: C#1
    is: 0
run: { for: 4100us, seeds: 0..1 }
expect: { violated: [agreement] }
