# agreement does not hold under the flaw ignores_accepted_entries: two entries were chosen in slot
# 1: c2#1 get k3 in ballot 1/B and c1#1 get k3 in ballot 2/A.
# Shrunk from seed 0 of scenarios/multi_paxos/new_leaders_crash.yaml with
# config.flaw=ignores_accepted_entries:
#   from 3 faults, 10 requests, 5 nodes, 446ms, 230 events
#   to   1 fault, 2 requests, 2 nodes, 2 decisions, 280ms, 78 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/ignores_accepted_entries.yaml --seed 0
about: >-
  Reproduces a known bug: a new leader ignores the accepted entries that are reported in the
  promises. This violates the `agreement` property.
protocol: multi_paxos
nodes: [A, B]
config: { flaw: ignores_accepted_entries, election_timeout: 100ms }
network: { latency: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: get k3 }
  - { at: 0s, through: A, do: get k3 }
faults:
  - crash: B
    at: 170ms
    until: 200ms
schedule:
  - choice: A Election#1
    is: 200ms
  - choice: B Election#1
    is: 160ms
run: { for: 290ms, seeds: 0..1 }
expect: { violated: [agreement] }
