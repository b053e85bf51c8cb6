# no_expired_services_listed does not hold under the flaw lists_expired_after_pause: the reply to
# c1#2 listed service A, which had been silent for 219ms.
# Shrunk from seed 0 of scenarios/registry/registry_paused.yaml with
# config.flaw=lists_expired_after_pause:
#   from 2 faults, 2 requests, 3 nodes, 1 decision, 1.00s, 42 events
#   to   2 faults, 2 requests, 3 nodes, 1 decision, 220ms, 19 events
# It fails on every seed.
#   sim replay scenarios/registry/flaws/lists_expired_after_pause.yaml --seed 0
about: >-
  Reproduces a known bug: after a pause, the registry announces a new service before it handles its
  overdue timers, so the list includes a service whose lease has expired. This violates the
  `no_expired_services_listed` property.
protocol: registry
nodes: [Registry, A, B]
config: { flaw: lists_expired_after_pause, lease: 200ms }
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
expect: { violated: [no_expired_services_listed] }
