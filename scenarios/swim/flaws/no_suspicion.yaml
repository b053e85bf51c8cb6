# suspected_before_declared_dead does not hold under the flaw no_suspicion: B reported A as `Dead 0`
# after allowing it only 0s to refute the suspicion.
# Shrunk from seed 0 of scenarios/swim/lossy.yaml with config.flaw=no_suspicion:
#   from 1 fault, 0 requests, 10 nodes, 800ms, 249 events
#   to   0 faults, 0 requests, 2 nodes, 1 decision, 400ms, 10 events
# It fails on every seed.
#   sim replay scenarios/swim/flaws/no_suspicion.yaml --seed 0
about: >-
  Reproduces a known bug: a member that misses a single probe is declared dead at once, with no
  chance to show that it is alive. This violates the `suspected_before_declared_dead` property.
protocol: swim
nodes: [A, B]
config: { flaw: no_suspicion }
network: { latency: 1ms }
schedule:
  - message: B -> A Ping#1
    drop: true
run: { for: 400ms, seeds: 0..1 }
expect: { violated: [suspected_before_declared_dead] }
