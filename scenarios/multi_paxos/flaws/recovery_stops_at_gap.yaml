# agreement does not hold under the flaw recovery_stops_at_gap: two entries were chosen in slot 2:
# c2#1 put x 1 in ballot 1/A and c3#1 put x 1 in ballot 2/C.
# Shrunk from seed 0 of scenarios/multi_paxos/log_gap.yaml with config.flaw=recovery_stops_at_gap:
#   from 1 fault, 3 requests, 3 nodes, 3 decisions, 902ms, 78 events
#   to   1 fault, 3 requests, 3 nodes, 3 decisions, 565ms, 64 events
# It fails on every seed.
#   sim replay scenarios/multi_paxos/flaws/recovery_stops_at_gap.yaml --seed 0
about: >-
  Reproduces a known bug: a new leader re-proposes accepted entries only up to the first gap in the
  log. This violates the `agreement` property.
protocol: multi_paxos
nodes: [A, B, C]
config: { flaw: recovery_stops_at_gap, election_timeout: 200ms }
network: { latency: 1ms }
script:
  - { at: 310ms, through: A, do: put x 1 }
  - { at: 310ms, through: B, do: put x 1 }
  - { at: 312ms, through: C, do: put x 1 }
faults:
  - crash: A
    at: 312ms
schedule:
  - choice: A Election#1
    is: 150ms
  - message: A -> B Accept#5
    drop: true
  - message: A -> C Accept#5
    drop: true
run: { for: 570ms, seeds: 0..1 }
expect: { violated: [agreement] }
