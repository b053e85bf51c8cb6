# outcome_is_true does not hold under the flaw confirms_the_unanswered: Caller replied `paid` to
# c1#1, but that was not the actual outcome.
# From scenarios/circuit_breaker/five_failures.yaml with config.flaw=confirms_the_unanswered:
#   from 1 fault, 36 requests, 2 nodes, 5.85s, 266 events
#   to   1 fault, 1 request, 2 nodes, 210ms, 7 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/confirms_the_unanswered.yaml --seed 0
about: >-
  Reproduces a known bug: after its last attempt, a caller confirms the payment even though the
  service has not answered. This violates the `outcome_is_true` property.
protocol: circuit_breaker
nodes: [Service, Caller]
config: { flaw: confirms_the_unanswered, attempts: 1 }
network: { latency: 1ms }
script:
  - { at: 10ms, through: Caller, do: pay }
faults:
  - { crash: Service, at: 5ms }
run: { for: 300ms, seeds: 0..1 }
expect: { violated: [outcome_is_true] }
