# reply_matches_outcome does not hold under the flaw timeout_reported_as_success: Caller replied
# `paid` to c1#1, but that was not the actual outcome. From
# scenarios/circuit_breaker/failure_threshold.yaml with config.flaw=timeout_reported_as_success:
#   from 1 fault, 36 requests, 2 nodes, 5.85s, 266 events
#   to   1 fault, 1 request, 2 nodes, 210ms, 7 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/timeout_reported_as_success.yaml --seed 0
about: >-
  Reproduces a known bug: after its last attempt, a caller confirms the payment even though the
  service has not answered. This violates the `reply_matches_outcome` property.
protocol: circuit_breaker
nodes: [Service, Caller]
config: { flaw: timeout_reported_as_success, attempts: 1 }
network: { latency: 1ms }
script:
  - { at: 10ms, through: Caller, do: pay }
faults:
  - { crash: Service, at: 5ms }
run: { for: 300ms, seeds: 0..1 }
expect: { violated: [reply_matches_outcome] }
