# no_duplicate_records does not hold under the flaw retry_not_deduplicated: c1#1 was committed
# twice, at offsets 0 and 1.
# Shrunk from seed 0 of scenarios/replicated_log/new_leaders_crash.yaml with
# config.flaw=retry_not_deduplicated:
#   from 2 faults, 15 requests, 4 nodes, 505ms, 353 events
#   to   1 fault, 1 request, 3 nodes, 2 decisions, 109ms, 43 events
# It fails on every seed.
#   sim replay scenarios/replicated_log/flaws/retry_not_deduplicated.yaml --seed 0
about: >-
  Reproduces a known bug: a retried request appends a second record, as with a non-idempotent
  producer (KIP-98). This violates the `no_duplicate_records` property.
protocol: replicated_log
nodes: [A, B, C]
config: { flaw: retry_not_deduplicated }
network: { latency: 1ms }
disk: { fsync: 1ms }
clients: { count: 1, retry: 100ms }
script:
  - { at: 0s, by: c1, do: produce 1 }
faults:
  - crash: B
    at: 20ms
    until: 100ms
schedule:
  - message: B -> C Fetched#1
    delay: 10ms
  - message: C -> B Fetch#2
    delay: 10ms
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [no_duplicate_records] }
