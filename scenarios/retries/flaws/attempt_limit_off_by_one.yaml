# exact_attempt_limit does not hold under the flaw attempt_limit_off_by_one: Caller made attempt 2
# for c1#1, although the limit was 1.
# Shrunk from seed 0 of scenarios/retries/exponential_backoff.yaml with
# config.flaw=attempt_limit_off_by_one:
#   from 1 fault, 1 request, 2 nodes, 8.90s, 14 events
#   to   1 fault, 1 request, 2 nodes, 1 decision, 1.20s, 15 events
# It fails on every seed.
#   sim replay scenarios/retries/flaws/attempt_limit_off_by_one.yaml --seed 0
about: >-
  Reproduces a known bug: the first call is not counted as an attempt, so a caller makes one call
  too many. This violates the `exact_attempt_limit` property.
protocol: retries
nodes: [Service, Caller]
config: { flaw: attempt_limit_off_by_one, attempts: 1 }
network: { latency: 1ms }
script:
  - { at: 0s, through: Caller, do: call }
faults:
  - crash: Service
    at: 0s
schedule:
  - choice: Caller Pause(c1#1)#1
    is: 1s
run: { for: 1300ms, seeds: 0..1 }
expect: { violated: [exact_attempt_limit] }
