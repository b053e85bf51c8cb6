# recovers_log_prefix does not hold under the flaw replays_past_gap: the state that A recovered did
# not match the result of replaying its log up to entry 1.
# Shrunk from seed 0 of scenarios/write_ahead_log/power_cuts.yaml with
# config.flaw=replays_past_gap:
#   from 2 faults, 61 requests, 1 node, 526ms, 318 events
#   to   1 fault, 2 requests, 1 node, 1 decision, 31.1ms, 12 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/replays_past_gap.yaml --seed 0
about: >-
  Reproduces a known bug: recovery skips a missing entry, and applies the ones after it. This
  violates the `recovers_log_prefix` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: replays_past_gap }
network: { latency: 10ms }
disk: { fsync: 10ms }
clients: { count: 1 }
script:
  - { at: 0s, through: A, do: cas y 1 2 }
  - { at: 0s, by: c1, do: cas y 1 2 }
faults:
  - crash: A
    at: 11ms
    until: 11100us
schedule:
  - left: A#2
    kept: 1
run: { for: 32ms, seeds: 0..1 }
expect: { violated: [recovers_log_prefix] }
