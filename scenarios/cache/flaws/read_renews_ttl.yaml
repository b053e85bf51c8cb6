# staleness_within_ttl does not hold under the flaw read_renews_ttl: A served an expired copy of x
# (version 0) 104ms after the database sent it.
# Shrunk from seed 0 of scenarios/cache/flaws/read_renews_ttl.yaml:
#   from 0 faults, 3 requests, 2 nodes, 120ms, 13 events
#   to   0 faults, 3 requests, 2 nodes, 105ms, 13 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/read_renews_ttl.yaml --seed 0
about: >-
  Reproduces a known bug: every read resets the TTL, so a popular entry is served forever. This
  violates the `staleness_within_ttl` property.
protocol: cache
nodes: [database, A]
config: { flaw: read_renews_ttl, ttl: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: get x }
  - { at: 40ms, through: A, do: get x }
  - { at: 105ms, through: A, do: get x }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [staleness_within_ttl] }
