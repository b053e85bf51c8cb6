# reply does not hold under the flaw unreachable_server_not_replaced: c1#1 was not answered: it had
# been waiting for 3100ms when the run ended.
# Shrunk from seed 0 of scenarios/primary_backup/primary_cannot_receive.yaml with
# config.flaw=unreachable_server_not_replaced:
#   from 1 fault, 67 requests, 4 nodes, 7.00s, 1,911 events
#   to   1 fault, 1 request, 3 nodes, 4.10s, 528 events
# It fails on every seed.
#   sim replay scenarios/primary_backup/flaws/unreachable_server_not_replaced.yaml --seed 0
about: >-
  Reproduces a known bug: a server that receives no messages keeps sending pings, so the view
  service never replaces it. This violates the `reply` property.
protocol: primary_backup
nodes: [A, B, C]
config: { flaw: unreachable_server_not_replaced }
network: { latency: 1ms }
clients: { count: 1, timeout: 4s }
script:
  - { at: 1s, by: c1, do: get k3 }
faults:
  - cut: rest -> primary
    at: 3ms
run: { for: 4100ms, seeds: 0..1 }
expect: { eventually: { reply: 3s }, violated: [reply] }
