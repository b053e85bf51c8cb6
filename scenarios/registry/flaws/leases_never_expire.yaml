# no_expired_services_listed does not hold under the flaw leases_never_expire: the reply to c1#1
# listed service B, which had been silent for 1100ms.
# Shrunk from seed 0 of scenarios/registry/service_dies.yaml with config.flaw=leases_never_expire:
#   from 1 fault, 3 requests, 4 nodes, 5.00s, 109 events
#   to   1 fault, 1 request, 3 nodes, 1.10s, 17 events
# It fails on every seed.
#   sim replay scenarios/registry/flaws/leases_never_expire.yaml --seed 0
about: >-
  Reproduces a known bug: a service stays listed after its lease expires, so clients may call it
  even though it is down. This violates the `no_expired_services_listed` property.
protocol: registry
nodes: [Registry, B, C]
config: { flaw: leases_never_expire }
network: { latency: 1ms }
script:
  - { at: 1100ms, through: C, do: list }
faults:
  - crash: B
    at: 0s
run: { for: 1200ms, seeds: 0..1 }
expect: { violated: [no_expired_services_listed] }
