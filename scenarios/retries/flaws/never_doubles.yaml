# backs_off does not hold under the flaw never_doubles: Caller retried after 1200ms, but should have
# waited at least 2200ms.
# Shrunk from seed 0 of scenarios/retries/three_attempts.yaml with config.flaw=never_doubles and
# config.jitter=0ms:
#   from 1 fault, 1 request, 2 nodes, 3.40s, 11 events
#   to   1 fault, 1 request, 2 nodes, 2.40s, 18 events
# It fails on every seed.
#   sim replay scenarios/retries/flaws/never_doubles.yaml --seed 0
about: >-
  Reproduces a known bug: the back-off delay stays constant instead of growing with each retry. This
  violates the `backs_off` property.
protocol: retries
nodes: [Service, Caller]
config: { flaw: never_doubles, jitter: 0ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: Caller, do: call }
faults:
  - crash: Service
    at: 0s
run: { for: 2500ms, seeds: 0..1 }
expect: { violated: [backs_off] }
