# leased does not hold under the flaw waits_for_the_timer: the reply to c1#2 listed service A, which
# had been silent for 219ms.
# Shrunk from seed 0 of scenarios/registry/paused.yaml with config.flaw=waits_for_the_timer:
#   from 2 faults, 2 requests, 3 nodes, 1 decision, 1.00s, 42 events
#   to   2 faults, 2 requests, 3 nodes, 1 decision, 220ms, 19 events
# It fails on every seed.
#   sim replay scenarios/registry/flaws/waits_for_the_timer.yaml --seed 0
about: >-
  Reproduces a known bug: after a pause, the registry announces a new service before it handles its
  overdue timers, so the list includes a service whose lease has expired. This violates the `leased`
  property.
protocol: registry
nodes: [Registry, A, B]
config: { flaw: waits_for_the_timer, lease: 200ms }
network: { latency: 1ms }
script:
  - { at: 1ms, through: Registry, do: watch }
  - { at: 1ms, through: Registry, do: watch }
faults:
  - crash: A
    at: 2ms
  - pause: Registry
    at: 2ms
    until: 220ms
schedule:
  - message: B -> Registry Renew#1
    drop: true
run: { for: 450ms, seeds: 0..1 }
expect: { violated: [leased] }
