# recovers_log_prefix does not hold under the flaw no_checksum: the state that A recovered did not
# match the result of replaying its log up to entry 1.
# Shrunk from seed 2 of scenarios/write_ahead_log/power_cuts.yaml with config.flaw=no_checksum:
#   from 2 faults, 60 requests, 1 node, 418ms, 267 events
#   to   1 fault, 1 request, 1 node, 1 decision, 4.50ms, 9 events
# It fails on every seed.
#   sim replay scenarios/write_ahead_log/flaws/no_checksum.yaml --seed 0
about: >-
  Reproduces a known bug: recovery does not verify checksums, so it misreads a torn entry. This
  violates the `recovers_log_prefix` property.
protocol: write_ahead_log
nodes: [A]
config: { flaw: no_checksum }
network: { latency: 1ms }
disk: { fsync: 1ms }
script:
  - { at: 0s, through: A, do: delete x }
faults:
  - crash: A
    at: 2ms
    until: 2500us
schedule:
  - left: A#1
    kept: 0
    torn: true
run: { for: 4600us, seeds: 0..1 }
expect: { violated: [recovers_log_prefix] }
