# exponential_backoff does not hold under the flaw backoff_timed_from_send: Caller retried after 1s,
# but should have waited at least 1200ms.
# Shrunk from seed 0 of scenarios/retries/exponential_backoff.yaml with
# config.flaw=backoff_timed_from_send and config.jitter=0ms:
#   from 1 fault, 1 request, 2 nodes, 2.00s, 8 events
#   to   1 fault, 1 request, 2 nodes, 1.00s, 14 events
# It fails on every seed.
#   sim replay scenarios/retries/flaws/backoff_timed_from_send.yaml --seed 0
about: >-
  Reproduces a known bug: the back-off delay starts when a call is sent instead of when it times
  out, leaving a slow service no time to recover. This violates the `exponential_backoff` property.
protocol: retries
nodes: [Service, Caller]
config: { flaw: backoff_timed_from_send, jitter: 0ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: Caller, do: call }
faults:
  - crash: Service
    at: 0s
run: { for: 2100ms, seeds: 0..1 }
expect: { violated: [exponential_backoff] }
