# served_in_time does not hold under the flaw renews_on_read: A served an expired copy of x (version
# 0) 104ms after the database sent it.
# Shrunk from seed 0 of scenarios/cache/flaws/renews_on_read.yaml:
#   from 0 faults, 3 requests, 2 nodes, 120ms, 13 events
#   to   0 faults, 3 requests, 2 nodes, 105ms, 13 events
# It fails on every seed.
#   sim replay scenarios/cache/flaws/renews_on_read.yaml --seed 0
about: >-
  Reproduces a known bug: every read resets the TTL, so a popular entry is served forever. This
  violates the `served_in_time` property.
protocol: cache
nodes: [database, A]
config: { flaw: renews_on_read, ttl: 100ms }
network: { latency: 1ms }
script:
  - { at: 0s, through: A, do: get x }
  - { at: 40ms, through: A, do: get x }
  - { at: 105ms, through: A, do: get x }
run: { for: 110ms, seeds: 0..1 }
expect: { violated: [served_in_time] }
