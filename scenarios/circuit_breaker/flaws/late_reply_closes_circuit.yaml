# closes_only_after_probe does not hold under the flaw late_reply_closes_circuit: Shop closed its
# circuit without first probing the service.
# Shrunk from seed 0 of scenarios/circuit_breaker/pauses.yaml with
# config.flaw=late_reply_closes_circuit:
#   from 10 faults, 151 requests, 4 nodes, 2.60s, 884 events
#   to   0 faults, 2 requests, 2 nodes, 1 decision, 203ms, 12 events
# It fails on every seed.
#   sim replay scenarios/circuit_breaker/flaws/late_reply_closes_circuit.yaml --seed 0
about: >-
  Reproduces a known bug: a late answer to an earlier call closes the circuit, although no probe has
  succeeded. This violates the `closes_only_after_probe` property.
protocol: circuit_breaker
nodes: [Bank, Shop]
config: { flaw: late_reply_closes_circuit, failure_threshold: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Shop, do: pay }
  - { at: 190ms, through: Bank, do: pay }
schedule:
  - message: Shop -> Bank Pay#1
    drop: true
run: { for: 210ms, seeds: 0..1 }
expect: { violated: [closes_only_after_probe] }
