# notified_changes_durable does not hold under the flaw notifies_before_sync: the service list on
# Registry was `none`, although a client had already received `x`.
# Shrunk from seed 0 of scenarios/registry/registry_restarts.yaml with
# config.flaw=notifies_before_sync:
#   from 4 faults, 12 requests, 4 nodes, 1.60s, 196 events
#   to   1 fault, 1 request, 2 nodes, 3.00ms, 8 events
# It fails on every seed.
#   sim replay scenarios/registry/flaws/notifies_before_sync.yaml --seed 0
about: >-
  Reproduces a known bug: the registry notifies a client of a change before writing it to disk, and
  then loses the change in a crash. This violates the `notified_changes_durable` property.
protocol: registry
nodes: [Registry, A]
config: { flaw: notifies_before_sync }
network: { latency: 1ms }
script:
  - { at: 1ms, through: Registry, do: watch }
faults:
  - crash: Registry
    at: 2ms
    until: 3ms
run: { for: 3100us, seeds: 0..1 }
expect: { violated: [notified_changes_durable] }
