# all_or_nothing does not hold under the flaw definition_changes_mid_saga: trip c3#1 was booked, but
# Hotel held no reservation for it.
# Shrunk from seed 0 of scenarios/saga/redefined_while_running.yaml with
# config.flaw=definition_changes_mid_saga:
#   from 2 faults, 8 requests, 4 nodes, 72.1ms, 43 events
#   to   0 faults, 3 requests, 3 nodes, 5.00ms, 15 events
# It fails on every seed.
#   sim replay scenarios/saga/flaws/definition_changes_mid_saga.yaml --seed 0
about: >-
  Reproduces a known bug: when a saga is redefined, bookings in progress switch to the new steps
  instead of keeping their original ones. This violates the `all_or_nothing` property.
protocol: saga
nodes: [Agency, Flight, Hotel]
config: { flaw: definition_changes_mid_saga }
network: { latency: 1ms }
clients: { count: 3 }
script:
  - { at: 0s, through: Agency, do: 'define kind1 Flight,Hotel' }
  - { at: 0s, by: c3, do: book k3 as kind1 }
  - { at: 4ms, through: Agency, do: define kind1 Hotel }
run: { for: 5100us, seeds: 0..1 }
expect: { violated: [all_or_nothing] }
