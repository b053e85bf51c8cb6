# no_missed_notifications does not hold under the flaw watch_misses_changes: client c1 was watching
# for changes, but was not notified of the latest one.
# Shrunk from seed 0 of scenarios/registry/service_dies.yaml with config.flaw=watch_misses_changes:
#   from 1 fault, 5 requests, 4 nodes, 8.00s, 164 events
#   to   1 fault, 2 requests, 3 nodes, 1.00s, 24 events
# It fails on every seed.
#   sim replay scenarios/registry/flaws/watch_misses_changes.yaml --seed 0
about: >-
  Reproduces a known bug: a watch reports only future changes, so a client misses any change that
  happens between two watch requests. This violates the `no_missed_notifications` property.
protocol: registry
nodes: [Registry, B, C]
config: { flaw: watch_misses_changes }
network: { latency: 1ms }
script:
  - { at: 1s, through: C, do: watch }
  - { at: 1002ms, through: C, do: watch }
faults:
  - crash: B
    at: 0s
    until: 1002ms
run: { for: 1100ms, seeds: 0..1 }
expect: { violated: [no_missed_notifications] }
