# one_ready_value does not hold under the flaw duplicate_echoes_counted: for broadcast D/1, C was
# ready to deliver 0, but B was ready to deliver 1.
# Shrunk from seed 3 of scenarios/bracha/equivocation_and_replay.yaml with
# config.flaw=duplicate_echoes_counted and faults.0.towards=C:
#   from 2 faults, 8 requests, 4 nodes, 550ms, 260 events
#   to   1 fault, 1 request, 4 nodes, 1 decision, 40.0ms, 15 events
# It fails on every seed.
#   sim replay scenarios/bracha/flaws/duplicate_echoes_counted.yaml --seed 0
about: >-
  Reproduces a known bug: a second echo from the same node is counted as if it came from another
  node. This violates the `one_ready_value` property.
protocol: bracha
nodes: [A, B, C, D]
config: { flaw: duplicate_echoes_counted }
network: { latency: 20ms }
script:
  - { at: 0s, through: D, do: broadcast 1 }
faults:
  - towards: C
    byzantine: D
    how: equivocate
    at: 0s
schedule:
  - message: D -> C Echo#1
    delay: 20ms
    copy: 20ms
run: { for: 41ms, seeds: 0..1 }
expect: { violated: [one_ready_value] }
