# agreement does not hold under the flaw first_acceptance_wins: two entries were chosen in slot 1:
# c1#1 delete y in ballot 2/D and c2#1 delete y in ballot 2/E.
# Shrunk (stopped early) from seed 8 of scenarios/multi_paxos/new_leaders_crash.yaml with
# config.flaw=first_acceptance_wins:
#   from 3 faults, 17 requests, 5 nodes, 663ms, 382 events
#   to   2 faults, 2 requests, 5 nodes, 6 decisions, 444ms, 71 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/first_acceptance_wins.yaml --seed 0
about: >-
  Reproduces a known bug: a new leader adopts the first accepted entry that is reported, instead of
  the one with the highest ballot. This violates the `agreement` property.
protocol: multi_paxos
nodes: [A, B, C, D, E]
config: { flaw: first_acceptance_wins, election_timeout: 100ms }
network: { latency: 1ms }
script:
  - { at: 200ms, through: B, do: delete y }
  - { at: 400ms, through: A, do: delete y }
faults:
  - partition: B,E | A,C,D
    at: 200ms
    until: 440ms
  - crash: B
    at: 210ms
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: B Election#1
    is: 160ms
  - choice: C Election#1
    is: 200ms
  - choice: D Election#1
    is: 200ms
  - choice: E Election#1
    is: 200ms
  - choice: E Election#4
    is: 240ms
run: { for: 450ms, seeds: 0..1 }
expect: { violated: [agreement] }
