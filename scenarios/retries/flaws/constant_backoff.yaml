# exponential_backoff does not hold under the flaw constant_backoff: Caller retried after 1200ms,
# but should have waited at least 2200ms.
# Shrunk from seed 0 of scenarios/retries/exponential_backoff.yaml with config.flaw=constant_backoff
# and config.jitter=0ms:
#   from 1 fault, 1 request, 2 nodes, 3.40s, 11 events
#   to   1 fault, 1 request, 2 nodes, 2.40s, 18 events
# It fails on every seed.
#   sim replay scenarios/retries/flaws/constant_backoff.yaml --seed 0
about: >-
  Reproduces a known bug: the back-off delay stays constant instead of growing with each retry. This
  violates the `exponential_backoff` property.
protocol: retries
nodes: [Service, Caller]
config: { flaw: constant_backoff, jitter: 0ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: Caller, do: call }
faults:
  - crash: Service
    at: 0s
run: { for: 2500ms, seeds: 0..1 }
expect: { violated: [exponential_backoff] }
